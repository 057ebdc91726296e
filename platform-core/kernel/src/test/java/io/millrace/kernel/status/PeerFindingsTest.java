package io.millrace.kernel.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.http.HttpAnswer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerFindingsTest {

    private final ObjectMapper json = new ObjectMapper();

    @Test
    void keepsProblemsAndWarnings() throws IOException {
        byte[] status = """
            {"health": [
              {"kind": "connector", "name": "orders", "state": "OK", "detail": ""},
              {"kind": "warning", "name": "orders-0", "state": "OK", "detail": "a TRUNCATE was skipped"},
              {"kind": "task", "name": "orders-0", "state": "FAILED", "detail": ""}]}
            """.getBytes(StandardCharsets.UTF_8);

        JsonNode rows = new PeerFindings(json).merge(List.of(2), Map.of(2, HttpAnswer.json(200, status)));

        assertThat(rows).isEqualTo(json.readTree("""
            [{"node": 2, "kind": "warning", "name": "orders-0", "state": "OK", "detail": "a TRUNCATE was skipped"},
             {"node": 2, "kind": "task", "name": "orders-0", "state": "FAILED", "detail": ""}]
            """));
    }

    @Test
    void aNodeWithoutAStatusIsNotHealthy() throws IOException {
        JsonNode rows = new PeerFindings(json).merge(List.of(2, 3), Map.of(3, HttpAnswer.json(403, new byte[0])));

        assertThat(rows.findValuesAsText("state")).containsExactly("DEGRADED", "DEGRADED");
        assertThat(rows.at("/0/detail").asText()).contains("did not respond");
        assertThat(rows.at("/1/detail").asText()).contains("HTTP 403");
    }
}
