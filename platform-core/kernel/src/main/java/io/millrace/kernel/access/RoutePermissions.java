package io.millrace.kernel.access;

import io.millrace.api.broker.Access.Wish;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The permission that each REST route requires. Unlisted routes are for administrators only. Pure. */
public final class RoutePermissions {

    /** A permission level, mapped to an ACL operation on the cluster resource. */
    public enum Permission {
        /** Needs no authentication. */
        NONE(null),
        /** Any authenticated user. The route applies that user's ACLs on topics and groups. */
        AUTHENTICATED(null),
        /** Read status and metrics. */
        VIEW("DESCRIBE"),
        /** Read configurations, which may contain passwords, and details of failed records. */
        VIEW_CONFIGS("DESCRIBE_CONFIGS"),
        /** Create, change and stop connectors and jobs, which can access all topics. */
        OPERATE("ALTER_CONFIGS"),
        /** Install code and manage users. */
        ADMINISTER("ALTER");

        private final String operation;

        Permission(String operation) {
            this.operation = operation;
        }

        /** Returns the operation as Kafka's tools spell it, such as DescribeConfigs. */
        String displayName() {
            return Stream.of(operation.split("_"))
                    .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining());
        }

        /** @return null if no ACL is needed */
        Wish action() {
            return operation == null ? null : Wish.ofCluster(operation);
        }
    }

    /**
     * @param path  {@code *} matches one segment, {@code **} all remaining segments
     * @param query a {@code name=value} parameter that the request must have; empty to match any query
     */
    public record Route(String method, String path, String query, Permission permission) {

        private boolean matches(String requestMethod, List<String> segments, Map<String, List<String>> parameters) {
            List<String> template = Stream.of(path.split("/"))
                    .filter(segment -> !segment.isEmpty())
                    .toList();
            boolean isPrefix = path.endsWith(ANY_SUFFIX);
            int count = template.size() - (isPrefix ? 1 : 0);
            if (!method.equals(requestMethod) || (isPrefix ? segments.size() < count : segments.size() != count)) {
                return false;
            }
            for (int i = 0; i < count; i++) {
                if (!template.get(i).equals("*") && !template.get(i).equals(segments.get(i))) {
                    return false;
                }
            }
            return query.isEmpty()
                    || parameters
                            .getOrDefault(query.substring(0, query.indexOf('=')), List.of())
                            .contains(query.substring(query.indexOf('=') + 1));
        }
    }

    private static final String ANY_SUFFIX = "/**";

    /** The first match wins. */
    private static final List<Route> ROUTES = Stream.of(
                    // The console's static files are the same for all users, and include the login page.
                    routes(
                            Permission.NONE,
                            "GET /health",
                            "GET /health/live",
                            "GET /health/ready",
                            "GET /session",
                            "POST /session",
                            "DELETE /session",
                            "GET /console/*",
                            "GET /console/lib/**"),
                    routes(
                            Permission.VIEW_CONFIGS,
                            "GET /connectors?expand=info",
                            "GET /connectors/*",
                            "GET /connectors/*/config",
                            "GET /connectors/*/tasks",
                            "GET /connectors/*/errors",
                            "GET /connect-tasks",
                            "GET /jobs",
                            "GET /jobs/*",
                            "GET /jobs/*/plan",
                            "GET /jobs/*/stores",
                            "GET /admin/loggers",
                            "GET /admin/loggers/*"),
                    routes(Permission.AUTHENTICATED, "GET /status/kafka", "POST /sql"),
                    routes(
                            Permission.VIEW,
                            "GET /console/data/node",
                            "GET /",
                            "GET /status",
                            "GET /health/safe-to-stop",
                            "GET /metrics",
                            "GET /cluster/nodes",
                            "GET /cluster/moves",
                            "GET /connectors",
                            "GET /connectors/*/status",
                            "GET /connectors/*/tasks/*/status",
                            "GET /connectors/*/metrics",
                            "GET /connectors/*/health",
                            "GET /connectors/*/details",
                            "GET /connectors/*/topics",
                            "GET /connectors/*/offsets",
                            "GET /connector-plugins",
                            "GET /connector-plugins/*/config",
                            "GET /plugins",
                            "GET /plugins/events",
                            "GET /plugins/leaks",
                            "GET /plugins/*",
                            "GET /plugins/*/history",
                            "GET /plugins/*/versions/*"),
                    routes(
                            Permission.OPERATE,
                            "POST /connectors",
                            "DELETE /connectors/*",
                            "PUT /connectors/*/config",
                            "PATCH /connectors/*/config",
                            "PUT /connectors/*/config/diff",
                            "POST /connectors/*/restart",
                            "POST /connectors/*/signals",
                            "POST /connect-tasks/calls",
                            "PUT /connectors/*/pause",
                            "PUT /connectors/*/resume",
                            "PUT /connectors/*/stop",
                            "PUT /connectors/*/topics/reset",
                            "PATCH /connectors/*/offsets",
                            "DELETE /connectors/*/offsets",
                            "POST /connectors/*/tasks",
                            "POST /connectors/*/tasks/*/restart",
                            "PUT /connectors/*/fence",
                            "PUT /connector-plugins/*/config/validate",
                            "PUT /admin/loggers/*",
                            "POST /jobs",
                            "DELETE /jobs/*",
                            "POST /jobs/*/restart",
                            "GET /jobs/*/stores/*",
                            "GET /jobs/*/stores/*/entries",
                            "GET /jobs/*/stores/*/count"),
                    // A copy's status may quote rows.
                    routes(Permission.VIEW_CONFIGS, "GET /copies", "GET /copies/*"),
                    routes(
                            Permission.OPERATE,
                            "POST /copies",
                            "DELETE /copies/*",
                            "POST /copies/*/verify",
                            "POST /copies/*/repair",
                            "POST /copies/*/cancel",
                            "POST /copies/*/cutover"),
                    routes(
                            Permission.ADMINISTER,
                            "POST /console/data/plugins",
                            "PUT /cluster/nodes/*/decommission",
                            "DELETE /cluster/nodes/*/decommission",
                            "PUT /cluster/nodes/*/maintenance",
                            "DELETE /cluster/nodes/*/maintenance",
                            "POST /cluster/rebalance",
                            "DELETE /cluster/rebalance",
                            "POST /jobs/*/run",
                            // A backup has all records and credentials.
                            "POST /backups",
                            "POST /backups/*/*",
                            "GET /backups/*/*",
                            "POST /plugins",
                            "PUT /plugins/*",
                            "DELETE /plugins/*",
                            "DELETE /plugins/*/versions/*",
                            "POST /plugins/*/rollback",
                            "POST /plugins/leaks",
                            "GET /plugins/files/*",
                            "POST /plugins/*/follow",
                            "GET /users",
                            "PUT /users/*",
                            "DELETE /users/*"),
                    // The console's data and the REST proxy use Kafka clients that act as the caller. The schema
                    // registry checks the ACLs of each subject's topic.
                    Stream.of(
                                    "/console/data/**",
                                    "/v3/**",
                                    "/topics/**",
                                    "/consumers/**",
                                    "/brokers/**",
                                    "/subjects/**",
                                    "/schemas/**",
                                    "/compatibility/**",
                                    "/config/**",
                                    "/mode/**",
                                    "/contexts/**",
                                    "/associations/**")
                            .flatMap(path -> Stream.of("GET", "POST", "PUT", "DELETE")
                                    .map(method -> new Route(method, path, "", Permission.AUTHENTICATED)))
                            .toList())
            .flatMap(List::stream)
            .toList();

    private RoutePermissions() {}

    private static List<Route> routes(Permission permission, String... routes) {
        return Stream.of(routes)
                .map(route -> {
                    String[] parts = route.split("[ ?]");
                    return new Route(parts[0], parts[1], parts.length > 2 ? parts[2] : "", permission);
                })
                .toList();
    }

    /** The whole table. */
    public static List<Route> all() {
        return ROUTES;
    }

    /**
     * @param method GET for HEAD
     * @param path   decoded segments
     */
    static Permission of(String method, List<String> path, Map<String, List<String>> query) {
        // OPTIONS needs Describe on every path.
        return method.equals("OPTIONS")
                ? Permission.VIEW
                : ROUTES.stream()
                        .filter(route -> route.matches(method, path, query))
                        .map(Route::permission)
                        .findFirst()
                        .orElse(Permission.ADMINISTER);
    }
}
