package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks docs/reference/rest-api.md against the released routes. A route is documented by a table row whose first cell has its
 * method and path as code, with a placeholder in braces for each variable segment.
 */
class RestApiPageTest {

    private static final Path PAGE = Path.of("../../../docs/reference/rest-api.md");
    private static final Pattern ROUTE = Pattern.compile("`((?:GET|POST|PUT|PATCH|DELETE) /[^`?]*)`");
    /** Routes that only the console, Millrace's own commands and other nodes call. */
    private static final Pattern PRIVATE =
            Pattern.compile("[A-Z]+ (/console/data/|/connect-tasks|/share-partitions|/backups|/imports"
                    + "|/plugins/files/|/plugins/\\*/follow$|/connectors/\\*/fence$).*|POST /connectors/\\*/tasks");

    private static final Map<Permission, String> PERMISSION_NAMES = Map.of(
            Permission.NONE, "none",
            Permission.AUTHENTICATED, "any user",
            Permission.VIEW, "`Describe`",
            Permission.VIEW_DETAILS, "`Describe`",
            Permission.VIEW_CONFIGS, "`DescribeConfigs`",
            Permission.OPERATE, "`AlterConfigs`",
            Permission.ADMINISTER, "`Alter`");

    @Test
    void thePageListsExactlyThePublicRoutes() throws IOException {
        Set<String> routes = ReleasedList.of("routes").lines();
        routes.removeIf(PRIVATE.asMatchPredicate());
        assertThat(routes).contains("GET /status", "GET /connectors/*/tasks", "GET /backup-pins");
        assertThat(rows(PAGE).keySet())
                .as("routes with a row such as | `GET /jobs/{name}` | in rest-api.md")
                .containsExactlyInAnyOrderElementsOf(routes);
    }

    /** Routes that act as the caller's Kafka client are authorized by the broker, and have no entry of their own. */
    @Test
    void thePageNamesThePermissionsThatTheNodeChecks() throws IOException {
        Map<String, String> rows = rows(PAGE);
        assertThat(RouteTables.routes())
                .filteredOn(route -> route.permission() != Permission.AUTHENTICATED
                        && route.query().isEmpty()
                        && rows.containsKey(RouteTables.name(route)))
                .hasSizeGreaterThan(60)
                .allSatisfy(route -> assertThat(rows.get(RouteTables.name(route)))
                        .as("last column of %s", RouteTables.name(route))
                        .startsWith(PERMISSION_NAMES.get(route.permission())));
    }

    @Test
    void onlyTheFirstCellOfARowCounts(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("page.md"), """
            `GET /prose`
            | `GET /a/{name}`, `PUT /a/{name}/b/{id}` | unlike `GET /description` | none |
            """);
        assertThat(rows(page)).containsOnlyKeys("GET /a/*", "PUT /a/*/b/*");
    }

    /** Returns the last cell of each route's row, by the route as released-routes.txt spells it. */
    private static Map<String, String> rows(Path page) throws IOException {
        Map<String, String> rows = new TreeMap<>();
        for (String line : Files.readAllLines(page)) {
            if (line.startsWith("| `")) {
                String[] cells = line.split("\\|");
                ROUTE.matcher(cells[1])
                        .results()
                        .map(route -> route.group(1).replaceAll("\\{[^}]+}", "*"))
                        .forEach(route -> rows.put(route, cells[cells.length - 1].strip()));
            }
        }
        return rows;
    }
}
