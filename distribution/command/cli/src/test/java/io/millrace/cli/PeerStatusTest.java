package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.status.StatusSummary;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerStatusTest {

    private static List<String> summary(String status) throws IOException {
        return StatusSummary.of((Map<?, ?>) Json.read(status), null);
    }

    @Test
    void eachProblemIsShownOnceWithTheNodesThatReportIt() throws IOException {
        List<String> lines = summary("""
            {"state": "DEGRADED",
             "health": [{"kind": "node", "name": "4", "state": "DEGRADED", "detail": "offline"},
                        {"kind": "job", "name": "totals", "state": "OK", "detail": ""}],
             "peer_health": [
              {"node": 2, "kind": "node", "name": "4", "state": "DEGRADED", "detail": "offline since noon"},
              {"node": 2, "kind": "disk", "name": "/data", "state": "DEGRADED", "detail": "full"},
              {"node": 3, "kind": "disk", "name": "/data", "state": "DEGRADED", "detail": "full"},
              {"node": 3, "kind": "job", "name": "totals", "state": "FAILED", "detail": "no memory"}]}
            """);

        assertThat(lines)
                .startsWith(
                        "state: DEGRADED",
                        "  DEGRADED node 4: offline",
                        "problems on nodes 2, 3:",
                        "  DEGRADED disk /data: full",
                        "problems on node 3:",
                        "  FAILED job totals: no memory",
                        "");
    }

    @Test
    void aTaskIsOneInTheClusterButEachNodeHasItsOwnBundles() throws IOException {
        List<String> lines = summary("""
            {"state": "DEGRADED",
             "health": [{"kind": "bundle", "name": "sql", "state": "DEGRADED", "detail": "port 1 is taken"}],
             "peer_health": [
              {"node": 2, "kind": "task", "name": "sink-0", "state": "DEGRADED", "detail": "restarts in 743 ms"},
              {"node": 3, "kind": "task", "name": "sink-0", "state": "DEGRADED", "detail": "restarts in 721 ms"},
              {"node": 3, "kind": "bundle", "name": "sql", "state": "DEGRADED", "detail": "port 3 is taken"}]}
            """);

        assertThat(lines)
                .containsSequence(
                        "problems on nodes 2, 3:",
                        "  DEGRADED task sink-0: restarts in 743 ms",
                        "problems on node 3:",
                        "  DEGRADED bundle sql: port 3 is taken",
                        "");
    }

    @Test
    void lostRecordsOnThisNodeDoNotHideThoseOfAnother() throws IOException {
        List<String> lines = summary("""
            {"state": "DEGRADED",
             "health": [{"kind": "partitions", "name": "with lost records", "state": "DEGRADED", "detail": "pay-0"}],
             "peer_health": [
              {"node": 2, "kind": "partitions", "name": "with lost records", "state": "DEGRADED", "detail": "pay-1"}]}
            """);

        assertThat(lines).containsSequence("problems on node 2:", "  DEGRADED partitions with lost records: pay-1");
    }

    @Test
    void theWarningsOfConnectorsAreNotesOnEveryNode() throws IOException {
        List<String> lines = summary("""
            {"state": "OK", "peer_health": [
              {"node": 2, "kind": "warning", "name": "shop-0", "state": "OK", "detail": "a TRUNCATE was skipped"},
              {"node": 2, "kind": "warning", "name": "shop-0", "state": "OK", "detail": "a table was dropped"},
              {"node": 3, "kind": "connect", "name": "runtime", "state": "OK", "detail": "node 2 is the leader"}]}
            """);

        assertThat(lines)
                .startsWith("state: OK", "")
                .endsWith(
                        "notes:",
                        "  warning shop-0: a TRUNCATE was skipped",
                        "  warning shop-0: a table was dropped",
                        "For details: millrace status --all");
    }

    @Test
    void aFailedRequestIsNotTakenForHealthyNodes() throws IOException {
        List<String> lines = summary("{\"state\": \"OK\", \"peer_health_error\": \"read timed out\"}");

        assertThat(lines).startsWith("state: OK", "  the problems of other nodes are unknown: read timed out");
    }
}
