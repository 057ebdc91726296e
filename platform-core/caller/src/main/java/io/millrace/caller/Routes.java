package io.millrace.caller;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Handlers by method and path. Immutable once all are added. */
public final class Routes {

    public interface Handler {

        /** @param variables the path segments that matched the wildcards */
        HttpAnswer handle(HttpCall call, List<String> variables) throws Exception;
    }

    private record Route(String method, List<String> path, Handler handler) {

        boolean matches(List<String> requestPath) {
            if (requestPath.size() != path.size()) {
                return false;
            }
            for (int i = 0; i < path.size(); i++) {
                if (!path.get(i).equals("*") && !path.get(i).equals(requestPath.get(i))) {
                    return false;
                }
            }
            return true;
        }

        List<String> variables(List<String> requestPath) {
            List<String> variables = new ArrayList<>();
            for (int i = 0; i < path.size(); i++) {
                if (path.get(i).equals("*")) {
                    variables.add(requestPath.get(i));
                }
            }
            return variables;
        }
    }

    private final List<Route> routes = new ArrayList<>();

    /** @param path {@code *} matches any segment; the first matching route wins */
    public Routes on(String method, String path, Handler handler) {
        routes.add(new Route(method, List.of(path.substring(1).split("/")), handler));
        return this;
    }

    public HttpAnswer dispatch(HttpCall call) throws Exception {
        TreeSet<String> methods = new TreeSet<>();
        for (Route route : routes) {
            if (route.matches(call.path())) {
                if (route.method().equals(call.method())) {
                    return route.handler().handle(call, route.variables(call.path()));
                }
                methods.add(route.method());
            }
        }
        String path = "/" + String.join("/", call.path());
        throw methods.isEmpty()
                ? new HttpError(404, "no resource at " + path)
                : new HttpError(
                        405,
                        "method " + call.method() + " is not allowed at " + path + "; use "
                                + String.join(" or ", methods));
    }
}
