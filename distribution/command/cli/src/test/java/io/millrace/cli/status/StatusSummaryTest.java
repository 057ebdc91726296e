package io.millrace.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusSummaryTest {

    private final List<Map<String, String>> health = new ArrayList<>();

    private void addCheck(String kind, String name, String state, String detail) {
        health.add(Map.of("kind", kind, "name", name, "state", state, "detail", detail));
    }

    private List<String> summary(String state) {
        List<String> duties = IntStream.range(0, 30).mapToObj(i -> "duty-" + i).toList();
        List<?> nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> Map.of(
                        "id",
                        id,
                        "kafka",
                        "node" + id + ".example.org:9092",
                        "live",
                        true,
                        "leads",
                        40,
                        "duties",
                        duties))
                .toList();
        return StatusSummary.of(
                Map.of(
                        "version",
                        "1.0.0",
                        "pid",
                        4711,
                        "uptime_ms",
                        90_000_000,
                        "listen",
                        Map.of("http", "127.0.0.1:8083", "kafka", "127.0.0.1:9092"),
                        "state",
                        state,
                        "health",
                        health,
                        "nodes",
                        nodes,
                        "partitions",
                        Map.of("all", 120, "lacking_replicas", 0, "without_leader", 0)),
                "/var/lib/millrace");
    }

    @Test
    void everyWarningOfATaskIsShown() {
        addCheck("job", "totals", "STARTING", "");
        IntStream.range(0, 30).forEach(i -> addCheck("warning", "shop-" + i, "OK", "a TRUNCATE was skipped"));
        assertThat(summary("OK")).filteredOn(line -> line.contains("TRUNCATE")).hasSize(30);
    }

    @Test
    void aHealthyClusterFitsOneScreenHoweverMuchItRuns() {
        for (int i = 0; i < 200; i++) {
            addCheck("connector", "orders-" + i, "OK", "a remark");
            addCheck("task", "orders-" + i + "-0", "OK", "");
            addCheck("job", "totals-" + i, "OK", "");
            addCheck("plugin", "plugin-" + i, "OK", "");
        }
        assertThat(summary("OK"))
                .hasSizeLessThan(24)
                .allMatch(line -> line.length() <= 100)
                .startsWith("state: OK")
                .contains("nodes: 3 of 3 live", "  connector orders-0: a remark")
                .anyMatch(line -> line.startsWith("connectors (200): orders-0, "))
                .last()
                .asString()
                .contains("more", "--all");
    }

    @Test
    void withoutAQuorumNoNodeIsShownAsLive() {
        addCheck("cluster", "quorum", "DEGRADED", "the metadata quorum has no leader");

        assertThat(summary("DEGRADED"))
                .contains(
                        "nodes: 3; the state of nodes and partitions is unknown without a quorum",
                        "  2  node2.example.org:9092")
                .noneMatch(line -> line.contains("live") || line.contains("0 offline"));
    }

    @Test
    void listsLaggingUserPartitionsBeforeInternalOnes() {
        List<?> lagging = IntStream.range(0, 9)
                .mapToObj(i -> Map.of(
                        "topic",
                        i < 8 ? "__consumer_offsets" : "orders",
                        "partition",
                        i % 8,
                        "leader",
                        1,
                        "not_in_sync",
                        List.of(3)))
                .toList();
        assertThat(StatusSummary.of(Map.of("state", "DEGRADED", "lagging", lagging), null))
                .containsSequence("lagging:", "  orders 0  leader=1  [3] not in the ISR");
    }

    @Test
    void problemsComeFirstTheWorstOnTopAndAreNeverShortened() {
        String advice = "it waits for a replica; ".repeat(20) + "run 'some command --with options'";
        addCheck("connector", "fine", "OK", "");
        IntStream.range(0, 40).forEach(i -> addCheck("partition", "orders-" + i, "DEGRADED", advice));
        addCheck("task", "sink-0", "FAILED", "no \u001b[2J table");
        addCheck("job", "totals", "STARTING", "waits for a topic");
        assertThat(summary("FAILED"))
                .startsWith(
                        "state: FAILED",
                        "  FAILED task sink-0: no \\x1b[2J table",
                        "  DEGRADED partition orders-0: " + advice)
                .contains("  DEGRADED partition orders-39: " + advice, "  STARTING job totals: waits for a topic");
    }
}
