package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Handlers by method and path. Immutable once all are added. */
final class Routes {

    /** @param variables the path segments that matched the wildcards */
    record Match(Function<Request, JsonNode> handler, List<String> variables) {}

    private record Route(String method, List<String> template, Function<Request, JsonNode> handler) {

        Optional<Match> match(List<String> path) {
            if (path.size() != template.size()) {
                return Optional.empty();
            }
            List<String> variables = new ArrayList<>();
            for (int i = 0; i < path.size(); i++) {
                String segment = template.get(i);
                if (segment.equals("*")) {
                    variables.add(path.get(i));
                } else if (!segment.equals(path.get(i))) {
                    return Optional.empty();
                }
            }
            return Optional.of(new Match(handler, variables));
        }
    }

    private final List<Route> routes = new ArrayList<>();

    /** @param path {@code *} matches any segment */
    Routes on(String method, String path, Function<Request, JsonNode> handler) {
        routes.add(new Route(method, List.of(path.substring(1).split("/")), handler));
        return this;
    }

    /** @throws HttpError if no route has the path and the method */
    Match match(HttpCall call) {
        Map<String, Match> byMethod = new TreeMap<>();
        routes.forEach(route -> route.match(call.path()).ifPresent(match -> byMethod.put(route.method(), match)));
        if (byMethod.containsKey(call.method())) {
            return byMethod.get(call.method());
        }
        String path = "/" + String.join("/", call.path());
        throw byMethod.isEmpty()
                ? new HttpError(404, "no resource at " + path)
                : new HttpError(
                        405,
                        "method " + call.method() + " is not allowed at " + path + "; use "
                                + String.join(" or ", byMethod.keySet()));
    }
}
