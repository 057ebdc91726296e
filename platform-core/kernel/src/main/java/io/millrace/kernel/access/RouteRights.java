package io.millrace.kernel.access;

import io.millrace.api.broker.Access.Wish;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The right that each route of the REST interface takes. What is not in the table is for administrators. Pure. */
public final class RouteRights {

    /** By what access rules say of the cluster. */
    public enum Right {
        /** For everybody, without a login. */
        NONE(null),
        /** To do what each may do as a Kafka client: the broker looks at every request. */
        OWN(null),
        /** To see how everything is. */
        LOOK("DESCRIBE"),
        /** To see configurations, in which there may be passwords, and what records were about that failed. */
        CONFIGURATIONS("DESCRIBE_CONFIGS"),
        /** To make, change and stop connectors and jobs, which may work with all topics. */
        OPERATE("ALTER_CONFIGS"),
        /** To bring code, to make users. */
        ADMINISTER("ALTER");

        private final String operation;

        Right(String operation) {
            this.operation = operation;
        }

        /** As Kafka's tools spell it, such as DescribeConfigs. */
        String spelled() {
            return Stream.of(operation.split("_")).map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT)).collect(Collectors.joining());
        }

        /** @return null if there is nothing to ask for */
        Wish wish() {
            return operation == null ? null : Wish.ofCluster(operation);
        }
    }

    /**
     * @param path  with a star for any segment, and two for all that follow
     * @param query {@code name=value} that has to be among the parameters; empty for any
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

    /** The first that fits counts. */
    private static final List<Route> ROUTES = Stream.of(
            // The console's page is the same for everybody, and has the one by which people log in.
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
            // What the console shows, and records over HTTP, come by clients that work as whoever asks.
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
        // Options of a path are told to those who may look.
        return method.equals("OPTIONS") ? Right.LOOK
                : ROUTES.stream().filter(route -> route.fits(method, path, query)).map(Route::right).findFirst().orElse(Right.ADMINISTER);
    }
}
