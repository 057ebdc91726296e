package io.millrace.proxy;

import static io.millrace.api.http.Permission.AUTHENTICATED;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.Route.Handler;
import io.millrace.api.http.RouteTable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Adds the proxy's routes to its table. They need only authentication, because their Kafka clients act as the caller.
 * Each rejects a body that it does not read. An undeclared query parameter is rejected, because it may be meant to
 * limit a change; a GET only names it in a {@code Warning} header.
 */
record ProxyRoutes<T>(RouteTable.Builder<T> table) {

    /** Adds a route without a body. */
    void on(String method, String path, Handler<T> handler, String... parameters) {
        add(method + " " + path, Body.NONE, handler, List.of(parameters));
    }

    /** Adds a route whose handler reads the body through {@link Fields}. */
    void withBody(String method, String path, Handler<T> handler, String... parameters) {
        add(method + " " + path, Body.JSON, handler, List.of(parameters));
    }

    private void add(String route, Body body, Handler<T> handler, List<String> parameters) {
        table.on(route, AUTHENTICATED, body, (self, call, variables) -> {
            checkParameters(call, parameters);
            if (body == Body.NONE) {
                Fields.of(call);
            }
            return withWarning(handler.handle(self, call, variables), call, parameters);
        });
    }

    private static void checkParameters(HttpCall call, List<String> known) {
        call.query().forEach((name, values) -> {
            if (!known.contains(name) && !call.method().equals("GET")) {
                throw new ProxyError(
                        ProxyError.BAD_REQUEST,
                        "Unrecognized query parameter " + Fields.quoted(name) + "; this request takes "
                                + (known.isEmpty() ? "none" : String.join(", ", known)));
            }
            if (known.contains(name) && values.size() > 1) {
                throw new ProxyError(ProxyError.BAD_REQUEST, "the query parameter " + name + " occurs twice");
            }
        });
    }

    private static HttpAnswer withWarning(HttpAnswer response, HttpCall call, List<String> known) {
        String ignored = call.query().keySet().stream()
                .filter(name -> !known.contains(name))
                .sorted()
                .map(name -> URLEncoder.encode(name, StandardCharsets.UTF_8))
                .collect(Collectors.joining(", "));
        if (ignored.isEmpty()) {
            return response;
        }
        Map<String, String> headers = new HashMap<>(response.headers());
        headers.put("Warning", "299 - " + Fields.quoted("ignored query parameters: " + ignored));
        return new HttpAnswer(response.status(), headers, response.body());
    }

    /** Parses a boolean query parameter, which defaults to false. */
    static boolean flag(HttpCall call, String name) {
        String text = call.parameter(name).orElse("false");
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new ProxyError(ProxyError.BAD_REQUEST, name + " must be true or false, not " + Fields.quoted(text));
        }
        return Boolean.parseBoolean(text);
    }

    /** Parses a path segment as a partition number. */
    static int partition(String segment) {
        if (!segment.matches("0*\\d{1,9}")) {
            throw new ProxyError(ProxyError.NO_PARTITION, Fields.quoted(segment) + " is not a partition number");
        }
        return Integer.parseInt(segment);
    }
}
