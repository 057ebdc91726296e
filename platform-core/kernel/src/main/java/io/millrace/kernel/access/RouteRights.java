package io.millrace.kernel.access;

import io.millrace.api.broker.Access.Wish;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The permission that each REST route requires. Unlisted routes are for administrators only. Pure. */
public final class RouteRights {

    /** A permission level, mapped to an ACL operation on the cluster resource. */
    public enum Right {
        /** Needs no authentication. */
        NONE(null),
        /** Any authenticated user. The route acts as that user's Kafka client, so the broker authorizes each request. */
        OWN(null),
        /** Read status and metrics. */
        LOOK("DESCRIBE"),
        /** Read configurations, which may contain passwords, and details of failed records. */
        CONFIGURATIONS("DESCRIBE_CONFIGS"),
        /** Create, change and stop connectors and jobs, which can access all topics. */
        OPERATE("ALTER_CONFIGS"),
        /** Install code and manage users. */
        ADMINISTER("ALTER");

        private final String operation;

        Right(String operation) {
            this.operation = operation;
        }

        /** Returns the operation as Kafka's tools spell it, such as DescribeConfigs. */
        String spelled() {
            return Stream.of(operation.split("_")).map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT)).collect(Collectors.joining());
        }

        /** @return null if no ACL is needed */
        Wish wish() {
            return operation == null ? null : Wish.ofCluster(operation);
        }
    }

    /**
     * @param path  {@code *} matches one segment, {@code **} all remaining segments
     * @param query a {@code name=value} parameter that the request must have; empty to match any query
     */
    public record Route(String method, String path, String query, Right right) {

        private boolean fits(String asked, List<String> segments, Map<String, List<String>> parameters) {
            List<String> template = Stream.of(path.split("/")).filter(segment -> !segment.isEmpty()).toList();
            boolean isOpen = path.endsWith(REST);
            int count = template.size() - (isOpen ? 1 : 0);
            if (!method.equals(asked) || (isOpen ? segments.size() < count : segments.size() != count)) {
                return false;
            }
            for (int i = 0; i < count; i++) {
                if (!template.get(i).equals("*") && !template.get(i).equals(segments.get(i))) {
                    return false;
                }
            }
            return query.isEmpty() || parameters.getOrDefault(query.substring(0, query.indexOf('=')), List.of()).contains(query.substring(query.indexOf('=') + 1));
        }
    }

    private static final String REST = "/**";

    /** The first match wins. */
    private static final List<Route> ROUTES = Stream.of(
            // The console's static files are the same for all users, and include the login page.
            routes(Right.NONE, "GET /health", "GET /session", "POST /session", "DELETE /session", "GET /console/*", "GET /console/lib/**"),
            routes(Right.CONFIGURATIONS, "GET /connectors?expand=info", "GET /connectors/*", "GET /connectors/*/config",
                    "GET /connectors/*/tasks", "GET /connectors/*/errors", "GET /jobs", "GET /jobs/*", "GET /jobs/*/plan",
                    "GET /admin/loggers", "GET /admin/loggers/*"),
            routes(Right.OWN, "GET /status/kafka"),
            routes(Right.LOOK, "GET /console/data/node", "GET /", "GET /status", "GET /metrics", "GET /connectors", "GET /connectors/*/status",
                    "GET /connectors/*/tasks/*/status", "GET /connectors/*/metrics", "GET /connectors/*/health",
                    "GET /connectors/*/details", "GET /connectors/*/topics", "GET /connectors/*/offsets", "GET /connector-plugins",
                    "GET /connector-plugins/*/config", "GET /plugins", "GET /plugins/events", "GET /plugins/leaks", "GET /plugins/*",
                    "GET /plugins/*/history", "GET /plugins/*/versions/*"),
            routes(Right.OPERATE, "POST /connectors", "DELETE /connectors/*", "PUT /connectors/*/config", "PATCH /connectors/*/config",
                    "PUT /connectors/*/config/diff", "POST /connectors/*/restart", "POST /connectors/*/signals", "PUT /connectors/*/pause",
                    "PUT /connectors/*/resume", "PUT /connectors/*/stop", "PUT /connectors/*/topics/reset", "PATCH /connectors/*/offsets",
                    "DELETE /connectors/*/offsets", "POST /connectors/*/tasks", "POST /connectors/*/tasks/*/restart",
                    "PUT /connectors/*/fence", "PUT /connector-plugins/*/config/validate", "PUT /admin/loggers/*", "POST /jobs",
                    "DELETE /jobs/*", "POST /jobs/*/restart", "GET /jobs/*/stores/*"),
            // A copy's status may quote rows.
            routes(Right.CONFIGURATIONS, "GET /copies", "GET /copies/*"),
            routes(Right.OPERATE, "POST /copies", "DELETE /copies/*", "POST /copies/*/verify", "POST /copies/*/repair", "POST /copies/*/cutover"),
            routes(Right.ADMINISTER, "POST /console/data/plugins", "POST /plugins", "PUT /plugins/*", "DELETE /plugins/*", "DELETE /plugins/*/versions/*",
                    "POST /plugins/*/rollback", "POST /plugins/leaks", "GET /plugins/files/*", "POST /plugins/*/follow", "GET /users",
                    "PUT /users/*", "DELETE /users/*"),
            // The console's data and the REST proxy use Kafka clients that act as the caller.
            Stream.of("/console/data/**", "/v3/**", "/topics/**", "/consumers/**", "/brokers/**")
                    .flatMap(path -> Stream.of("GET", "POST", "PUT", "DELETE").map(method -> new Route(method, path, "", Right.OWN))).toList())
            .flatMap(List::stream).toList();

    private RouteRights() {
    }

    private static List<Route> routes(Right right, String... routes) {
        return Stream.of(routes).map(route -> {
            String[] parts = route.split("[ ?]");
            return new Route(parts[0], parts[1], parts.length > 2 ? parts[2] : "", right);
        }).toList();
    }

    /** The whole table. */
    public static List<Route> all() {
        return ROUTES;
    }

    /**
     * @param method GET for HEAD
     * @param path   decoded segments
     */
    static Right of(String method, List<String> path, Map<String, List<String>> query) {
        // OPTIONS needs Describe on every path.
        return method.equals("OPTIONS") ? Right.LOOK
                : ROUTES.stream().filter(route -> route.fits(method, path, query)).map(Route::right).findFirst().orElse(Right.ADMINISTER);
    }
}
