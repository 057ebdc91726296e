package io.millrace.api.http;

import io.millrace.api.http.Route.Body;
import io.millrace.api.http.Route.Handler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The routes of an {@link HttpResource}: path, permission, body limit and handler. The server authorizes a request by
 * the same row that then serves it. The first path that matches decides, so a literal must precede a wildcard.
 *
 * <p>A table is a constant, and its handlers take the serving object as an argument. So it can be read before that
 * object exists. Its rows are created on first use. Thread-safe.
 */
public final class RouteTable<T> {

    /** Adds rows. A route is written as {@code GET /jobs/*}, or as {@code GET /connectors?expand=info}. */
    public interface Builder<T> {

        Builder<T> on(String route, Permission permission, Body body, Handler<T> handler);

        /** Adds a route that requires no body. */
        default Builder<T> on(String route, Permission permission, Handler<T> handler) {
            return on(route, permission, Body.NONE, handler);
        }

        /** Returns a builder for the routes that a part of the object serves. */
        default <P> Builder<P> within(Function<T, P> part) {
            return new Builder<>() {
                @Override
                public Builder<P> on(String route, Permission permission, Body body, Handler<P> handler) {
                    Builder.this.on(
                            route,
                            permission,
                            body,
                            (whole, call, path) -> handler.handle(part.apply(whole), call, path));
                    return this;
                }
            };
        }
    }

    private final Consumer<Builder<T>> declaration;
    private final boolean hasJaxRsErrors;
    private volatile List<Route<T>> routes;

    private RouteTable(Consumer<Builder<T>> declaration, boolean hasJaxRsErrors) {
        this.declaration = declaration;
        this.hasJaxRsErrors = hasJaxRsErrors;
    }

    public static <T> RouteTable<T> of(Consumer<Builder<T>> declaration) {
        return new RouteTable<>(declaration, false);
    }

    /** Returns a table that rejects unknown paths and methods with the messages of Kafka Connect. */
    public RouteTable<T> withJaxRsErrors() {
        return new RouteTable<>(declaration, true);
    }

    public List<Route<T>> all() {
        if (routes == null) {
            List<Route<T>> rows = new ArrayList<>();
            declaration.accept(new Builder<>() {
                @Override
                public Builder<T> on(String route, Permission permission, Body body, Handler<T> handler) {
                    String[] parts = route.split("[ ?]", -1);
                    List<String> path = parts[1].equals("/")
                            ? List.of()
                            : List.of(parts[1].substring(1).split("/", -1));
                    rows.add(new Route<>(parts[0], path, parts.length > 2 ? parts[2] : "", permission, body, handler));
                    return this;
                }
            });
            routes = List.copyOf(rows);
        }
        return routes;
    }

    public boolean hasPath(List<String> path) {
        return at(path).findAny().isPresent();
    }

    public Optional<Route<T>> find(String method, List<String> path, Map<String, List<String>> query) {
        return at(path).filter(route -> route.method().equals(method) && route.matches(query))
                .findFirst();
    }

    /** Calls the handler of the request's route, or {@link #unrouted} if it has none. */
    public HttpAnswer dispatch(T target, HttpCall call) throws Exception {
        Route<T> route = find(call.method(), call.path(), call.query()).orElse(null);
        return route == null
                ? unrouted(call.method(), call.path())
                : route.handler().handle(target, call, route.variables(call.path()));
    }

    /**
     * Responds to a request without a route: OPTIONS gets the methods of its path.
     *
     * @throws HttpError with status 404 or 405 for any other
     */
    public HttpAnswer unrouted(String method, List<String> path) {
        List<String> methods =
                new ArrayList<>(at(path).map(Route::method).distinct().toList());
        String text = "/" + String.join("/", path);
        if (methods.isEmpty()) {
            throw new HttpError(404, hasJaxRsErrors ? "HTTP 404 Not Found" : "no resource at " + text);
        }
        if (!method.equals("OPTIONS")) {
            throw new HttpError(
                    405,
                    hasJaxRsErrors
                            ? "HTTP 405 Method Not Allowed"
                            : "method " + method + " is not allowed at " + text + "; use "
                                    + String.join(" or ", methods));
        }
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        String allowed = String.join(", ", methods) + ", OPTIONS";
        return new HttpAnswer(
                200, Map.of("Allow", allowed, "Content-Type", "text/plain"), allowed.getBytes(StandardCharsets.UTF_8));
    }

    private Stream<Route<T>> at(List<String> path) {
        return all().stream()
                .filter(route -> route.matches(path))
                .limit(1)
                .flatMap(
                        first -> all().stream().filter(route -> route.segments().equals(first.segments())));
    }
}
