package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.Permission;
import io.millrace.api.http.Route;
import io.millrace.api.http.RouteTable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReleasedRoutesTest {

    /** The console's files and the prefix for schema contexts are not routes of their own. */
    @Test
    void theRoutesAreTheReleasedOnes() throws IOException {
        ReleasedList.of("routes")
                .assertMatches(RouteTables.routes()
                        .map(RouteTables::name)
                        .filter(route -> !route.matches(".*\\*\\*|GET /console(/console)?"))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void noRouteIsHiddenByAnEarlierOne() {
        assertThat(RouteTables.routes()).hasSizeGreaterThan(150);
        for (RouteTable<?> table : RouteTables.all()) {
            for (Route<?> route : table.all()) {
                String[] parameter = route.query().split("=", -1);
                Map<String, List<String>> query = Map.of(parameter[0], List.of(parameter[parameter.length - 1]));
                assertThat(table.find(route.method(), route.segments(), query).map(Route::toString))
                        .contains(route.toString());
            }
        }
        assertThat(RouteTables.routes().map(Route::toString).filter(route -> !route.equals("GET /")))
                .doesNotHaveDuplicates();
    }

    @Test
    void onlyProbesLoginAndTheConsolesFilesNeedNoAuthentication() {
        assertThat(RouteTables.routes()
                        .filter(route -> route.permission() == Permission.NONE)
                        .map(Route::toString))
                .containsExactlyInAnyOrder(
                        "GET /health",
                        "GET /health/live",
                        "GET /health/ready",
                        "GET /session",
                        "POST /session",
                        "DELETE /session",
                        "GET /console",
                        "GET /console/console",
                        "GET /console/**");
    }
}
