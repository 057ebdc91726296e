package io.millrace.api.http;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One HTTP request.
 *
 * @param method  upper case
 * @param path    decoded segments without empty ones: {@code /connectors/a%2Fb/status} is {@code [connectors, a/b, status]}
 * @param query   decoded parameters in order
 * @param headers names in lower case
 * @param body    to be read at most once; bounded by the server
 */
public record HttpCall(String method, List<String> path, Map<String, List<String>> query, Map<String, String> headers, InputStream body) {

    /** Headers that the server sets itself, and nobody else. */
    public static final String CALLER = "millrace-caller";
    public static final String CLIENT = "millrace-client";
    public static final String BASE_URL = "millrace-base-url";
    public static final String EXTERNAL = "millrace-external";
    public static final String RESTRICTED = "millrace-restricted";

    /** Whether the response must not quote records or rows; see {@link Permission#VIEW_DETAILS}. */
    public boolean isRestricted() {
        return headers.containsKey(RESTRICTED);
    }

    /** Whether a client sent the request, to this node or to one that forwarded it, and not the platform itself. */
    public boolean isExternal() {
        return headers.containsKey(EXTERNAL);
    }

    /** Who asks, as access rules have it, such as {@code User:ann}; empty where nobody has to log in, and for the platform itself. */
    public Optional<String> caller() {
        return Optional.ofNullable(headers.get(CALLER));
    }

    /** The client's address. */
    public String client() {
        return headers.getOrDefault(CLIENT, "");
    }

    /** What links in responses begin with, such as {@code https://example.org/millrace}; no trailing slash. */
    public String baseUrl() {
        return headers.getOrDefault(BASE_URL, "http://" + headers.getOrDefault("host", "localhost"));
    }

    public Optional<String> parameter(String name) {
        List<String> values = query.get(name);
        return values == null || values.isEmpty() ? Optional.empty() : Optional.of(values.getFirst());
    }
}
