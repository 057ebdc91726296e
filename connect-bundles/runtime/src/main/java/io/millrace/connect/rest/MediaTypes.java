package io.millrace.connect.rest;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Content negotiation as in Kafka Connect. */
final class MediaTypes {

    private static final String JSON = "application/json";
    private static final Set<String> JSON_RANGES = Set.of(JSON, "application/*", "*/*", "*");

    private MediaTypes() {}

    /** @throws HttpError if the body is not declared as JSON (415), or else if the client accepts none (406) */
    static void check(RouteTable<?> routes, HttpCall call) {
        routes.find(call.method(), call.path(), call.query()).ifPresent(route -> {
            if (route.body() == Body.JSON
                    && hasBody(call)
                    && !type(call.headers().getOrDefault("content-type", "")).equals(JSON)) {
                throw new HttpError(415, "HTTP 415 Unsupported Media Type; send the header Content-Type: " + JSON);
            }
            String accept = call.headers().getOrDefault("accept", "");
            if (!accept.isBlank()
                    && Stream.of(accept.split(",")).map(MediaTypes::type).noneMatch(JSON_RANGES::contains)) {
                throw new HttpError(406, "HTTP 406 Not Acceptable");
            }
        });
    }

    static boolean hasBody(HttpCall call) {
        return call.headers().containsKey("transfer-encoding")
                || !call.headers().getOrDefault("content-length", "0").equals("0");
    }

    private static String type(String withParameters) {
        return withParameters.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
    }
}
