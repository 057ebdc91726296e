package io.millrace.schemas.rest;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.util.List;
import java.util.Locale;

/** Content negotiation. All media types of the API stand for the same JSON. */
final class MediaTypes {

    /** The preferred one comes first. */
    private static final List<String> SUPPORTED = List.of(
            "application/vnd.schemaregistry.v1+json", "application/vnd.schemaregistry+json", "application/json");

    private MediaTypes() {}

    /** @throws HttpError if the request's body is declared as something other than JSON */
    static void checkContentType(HttpCall call) {
        String type = withoutParameters(call.headers().getOrDefault("content-type", ""));
        boolean hasBody = call.method().equals("POST") || call.method().equals("PUT");
        if (hasBody && !type.isEmpty() && !SUPPORTED.contains(type) && !type.equals("application/octet-stream")) {
            throw new HttpError(
                    415,
                    "Content-Type " + type + " is not supported; use " + SUPPORTED.getFirst() + " or application/json");
        }
    }

    /**
     * Returns the first supported type that the client names. Weights are ignored, because the body is the same.
     *
     * @throws HttpError if the client accepts none
     */
    static String negotiate(HttpCall call) {
        String accepted = call.headers().getOrDefault("accept", "");
        for (String range : accepted.split(",")) {
            String type = withoutParameters(range);
            if (SUPPORTED.contains(type)) {
                return type;
            }
            if (type.isEmpty() || type.startsWith("*") || type.equals("application/*")) {
                return SUPPORTED.getFirst();
            }
        }
        throw new HttpError(
                406,
                "Accept " + accepted + " names no supported type; use " + SUPPORTED.getFirst()
                        + " or application/json");
    }

    private static String withoutParameters(String type) {
        return type.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
    }
}
