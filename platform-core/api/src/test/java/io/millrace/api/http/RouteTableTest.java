package io.millrace.api.http;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.NONE;
import static io.millrace.api.http.Permission.VIEW;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.Route.Body;
import io.millrace.api.http.Route.Handler;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouteTableTest {

    private static final Handler<String> ECHO = (target, _, variables) -> HttpAnswer.json(200, target + variables);

    private final RouteTable<String> table = RouteTable.of(routes -> routes.on("GET /", VIEW, ECHO)
            .on("GET /a?expand=info", VIEW_CONFIGS, ECHO)
            .on("GET /a", VIEW, ECHO)
            .on("GET /a/events", VIEW, ECHO)
            .on("GET /a/*", VIEW, ECHO)
            .on("DELETE /a/*", ADMINISTER, ECHO)
            .within(whole -> whole + ".part")
            .on("GET /b/*/c/**", VIEW, ECHO));

    private static HttpAnswer send(RouteTable<String> routes, String method, String... path) throws Exception {
        return routes.dispatch(
                "target", new HttpCall(method, List.of(path), Map.of(), Map.of(), InputStream.nullInputStream()));
    }

    @Test
    void aHandlerGetsItsTargetAndTheSegmentsThatMatchedWildcards() throws Exception {
        assertThat(send(table, "GET").body()).asString(UTF_8).isEqualTo("target[]");
        assertThat(send(table, "GET", "a", "x/y").body()).asString(UTF_8).isEqualTo("target[x/y]");
        assertThat(send(table, "GET", "b", "1", "c", "2", "3").body())
                .asString(UTF_8)
                .isEqualTo("target.part[1, 2, 3]");
    }

    @Test
    void aQueryParameterSelectsTheStricterRowWhereverItStands() {
        assertThat(table.find("GET", List.of("a"), Map.of("expand", List.of("status", "info")))
                        .map(Route::permission))
                .contains(VIEW_CONFIGS);
        assertThat(table.find("GET", List.of("a"), Map.of("expand", List.of("status")))
                        .map(Route::permission))
                .contains(VIEW);
    }

    @Test
    void aLiteralSegmentIsNeverTakenForAName() {
        assertThatThrownBy(() -> send(table, "DELETE", "a", "events"))
                .hasMessage("method DELETE is not allowed at /a/events; use GET");
    }

    @Test
    void requestsWithoutARouteReachNoHandler() throws Exception {
        assertThat(send(table, "OPTIONS", "a", "x").headers()).containsEntry("Allow", "GET, DELETE, HEAD, OPTIONS");
        assertThatThrownBy(() -> send(table, "GET", "b")).hasMessage("no resource at /b");
        assertThatThrownBy(() -> send(table.withJaxRsErrors(), "GET", "b")).hasMessage("HTTP 404 Not Found");
    }

    @Test
    void aRouteWithoutAuthenticationCannotTakeALargeBody() {
        assertThatThrownBy(RouteTable.<String>of(routes -> routes.on("POST /a", NONE, Body.JSON, ECHO))::all)
                .isInstanceOf(IllegalArgumentException.class);
    }
}
