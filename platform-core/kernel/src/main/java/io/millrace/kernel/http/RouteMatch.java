package io.millrace.kernel.http;

import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Permission;
import io.millrace.api.http.Route;
import io.millrace.api.http.Route.Body;

/**
 * What the route table says about a request, before any of its body is read.
 *
 * @param resource null if none serves the path
 * @param isRouted whether the resource may be called; if not, the response is a 404, a 405 or the list of methods
 */
record RouteMatch(HttpResource resource, boolean isRouted, Permission permission, Body body) {

    static final int LOGIN_BYTES = 16 << 10;

    /** @param method GET for HEAD */
    static RouteMatch of(HttpResource resource, String method, Target target) {
        boolean isOptions = method.equals("OPTIONS");
        if (resource != null && resource.routes() == null) {
            return new RouteMatch(resource, true, isOptions ? Permission.VIEW : Permission.ADMINISTER, Body.JSON);
        }
        Route<?> route = resource == null
                ? null
                : resource.routes().find(method, target.path(), target.query()).orElse(null);
        return route == null
                ? new RouteMatch(resource, false, isOptions ? Permission.VIEW : Permission.AUTHENTICATED, Body.NONE)
                : new RouteMatch(resource, true, route.permission(), route.body());
    }

    /** @param configured {@code http.body.max.bytes} */
    long maxBodyBytes(long configured) {
        return switch (body) {
            case LOGIN -> Math.min(configured, LOGIN_BYTES);
            case FILE -> resource instanceof Upload upload ? upload.largestBody() : configured;
            case NONE, JSON -> configured;
        };
    }
}
