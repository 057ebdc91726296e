package io.millrace.api.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A row of a {@link RouteTable}.
 *
 * @param segments of the path; {@code *} matches one segment, and a final {@code **} all remaining ones
 * @param query a {@code name=value} parameter that the request must have; empty to match any query
 * @param <T> the object that serves the route
 */
public record Route<T>(
        String method, List<String> segments, String query, Permission permission, Body body, Handler<T> handler) {

    /** What a route reads. The server derives the size limit from it, and also bounds the size once parsed. */
    public enum Body {
        /** None is required. One that is sent has the limits of {@link #JSON}. */
        NONE,
        /** A few kilobytes, for a route that needs no authentication. */
        LOGIN,
        /** Up to {@code http.body.max.bytes}. */
        JSON,
        /** Up to {@code plugin.max.bytes}. The handler must stream it. */
        FILE
    }

    /** Called on virtual threads, concurrently; may block. */
    public interface Handler<T> {

        /** @param variables the path segments that matched the wildcards */
        HttpAnswer handle(T target, HttpCall call, List<String> variables) throws Exception;
    }

    public Route {
        if (permission == Permission.NONE && (body == Body.JSON || body == Body.FILE)) {
            throw new IllegalArgumentException(method + " " + segments + " would read a large body of anonymous users");
        }
    }

    public String path() {
        return "/" + String.join("/", segments);
    }

    boolean matches(List<String> path) {
        boolean isPrefix = !segments.isEmpty() && segments.getLast().equals("**");
        int count = segments.size() - (isPrefix ? 1 : 0);
        if (isPrefix ? path.size() < count : path.size() != count) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            if (!segments.get(i).equals("*") && !segments.get(i).equals(path.get(i))) {
                return false;
            }
        }
        return true;
    }

    boolean matches(Map<String, List<String>> parameters) {
        int equals = query.indexOf('=');
        return equals < 0
                || parameters
                        .getOrDefault(query.substring(0, equals), List.of())
                        .contains(query.substring(equals + 1));
    }

    List<String> variables(List<String> path) {
        List<String> variables = new ArrayList<>();
        for (int i = 0; i < path.size(); i++) {
            if (i >= segments.size() || segments.get(i).startsWith("*")) {
                variables.add(path.get(i));
            }
        }
        return variables;
    }

    @Override
    public String toString() {
        return method + " " + path() + (query.isEmpty() ? "" : "?" + query);
    }
}
