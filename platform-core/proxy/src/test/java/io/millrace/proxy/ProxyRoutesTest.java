package io.millrace.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.RouteTable;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyRoutesTest {

    private static HttpAnswer send(String method, String parameter) throws Exception {
        RouteTable<String> routes = RouteTable.of(table ->
                new ProxyRoutes<>(table).on(method, "/topics", (_, _, _) -> HttpAnswer.json(200, "[]"), "internal"));
        return routes.dispatch(
                "",
                new HttpCall(
                        method,
                        List.of("topics"),
                        Map.of(parameter, List.of("1")),
                        Map.of(),
                        InputStream.nullInputStream()));
    }

    @Test
    void aReadIgnoresAnUnknownQueryParameterAndNamesIt() throws Exception {
        HttpAnswer response = send("GET", "no\r\ncache");
        assertThat(response.body()).asString().isEqualTo("[]");
        assertThat(response.headers()).containsEntry("Warning", "299 - \"ignored query parameters: no%0D%0Acache\"");
        assertThat(send("GET", "internal").headers()).doesNotContainKey("Warning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "PATCH", "DELETE"})
    void aChangeRejectsAnUnknownQueryParameter(String method) {
        assertThatThrownBy(() -> send(method, "validate_only"))
                .hasMessageContaining("Unrecognized query parameter \"validate_only\"");
    }
}
