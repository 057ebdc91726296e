package io.millrace.proxy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.Routes;
import io.millrace.caller.Routes.Handler;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The proxy's routes. Each rejects a body that it does not read. An undeclared query parameter is rejected, because it
 * may be meant to limit a change; a GET only names it in a {@code Warning} header.
 */
final class ProxyRoutes {

    private final Routes routes = new Routes();

    /** Adds a route without a body. */
    void on(String method, String path, Handler handler, String... parameters) {
        withBody(
                method,
                path,
                (call, variables) -> {
                    Fields.of(call);
                    return handler.handle(call, variables);
                },
                parameters);
    }

    /** Adds a route whose handler reads the body through {@link Fields}. */
    void withBody(String method, String path, Handler handler, String... parameters) {
        routes.on(method, path, (call, variables) -> {
            checkParameters(call, List.of(parameters));
            return withWarning(handler.handle(call, variables), call, List.of(parameters));
        });
    }

    HttpAnswer dispatch(HttpCall call) throws Exception {
        return routes.dispatch(call);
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
