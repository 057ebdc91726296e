package io.millrace.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-node cluster on one machine through the command line. */
@Timeout(600)
@SeveralNodes
class ClusterIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String TOPIC = "orders";

    @TempDir
    Path directory;

    @Test
    @Tag(Suite.E2E)
    @Tag(Suite.COMPAT)
    void everyNodeReportsAllNodesAndHasTheSamePlugins() throws Exception {
        Path early = PluginFile.sample("1").writeTo(directory.resolve("early-1.0.0.jar"));
        Path late = PluginFile.sample("1").writeTo(directory.resolve("late-1.0.0.jar"));
        try (Millrace first = Millrace.start(directory.resolve("a"))) {
            assertThat(first.get("/status").has("nodes"))
                    .as("a single node lists no nodes")
                    .isFalse();
            assertSucceeds(
                    "plugin",
                    "install",
                    early.toString(),
                    "--data",
                    directory.resolve("a").toString());
            try (Millrace second = Millrace.start(directory.resolve("b"), "--join", first.bootstrap())) {
                awaitStatus(
                        List.of(first, second), "both nodes", status -> live(status) == 2 && addresses(status) == 2);
                assertThat(second.awaitPlugin("early")).isEqualTo("1.0.0");
                // The command returns once the plugin is on all nodes.
                assertSucceeds(
                        "plugin",
                        "install",
                        late.toString(),
                        "--data",
                        directory.resolve("b").toString());
                assertThat(first.get("/plugins/late").path("state").asText()).isEqualTo("ACTIVE");
                int kafka;
                try (Millrace third = Millrace.start(directory.resolve("c"), "--join", second.bootstrap())) {
                    kafka = third.kafkaPort();
                    assertThat(third.awaitPlugin("early")).isEqualTo("1.0.0");
                    assertThat(third.awaitPlugin("late")).isEqualTo("1.0.0");
                    awaitStatus(
                            List.of(first, second, third),
                            "all nodes",
                            status -> live(status) == 3
                                    && status.path("state").asText().equals("OK"));
                    createTopic(first);
                    third.kill();
                }
                awaitStatus(
                        List.of(first, second),
                        "the killed node to be reported",
                        status -> live(status) == 2
                                && status.path("state").asText().equals("DEGRADED")
                                && status.path("health")
                                        .toString()
                                        .contains("node 3 (127.0.0.1:" + kafka + ") is offline since "));
                second.await(
                        "under-replicated partitions to be reported",
                        TIMEOUT,
                        () -> sum(first, second, "kafka_server_replicamanager_underreplicatedpartitions") > 0);
                assertThat(sum(first, second, "kafka_controller_kafkacontroller_activecontrollercount"))
                        .isEqualTo(1);
                assertThat(sum(first, second, "kafka_controller_kafkacontroller_offlinepartitionscount"))
                        .isZero();
                assertThat(sum(first, second, "kafka_controller_kafkacontroller_fencedbrokercount"))
                        .as("both nodes report the fenced broker")
                        .isEqualTo(2);
                Result reported = Millrace.command(
                        TIMEOUT, "status", "--data", directory.resolve("b").toString());
                assertThat(reported.exitCode()).as(reported.output()).isEqualTo(3);
                assertThat(reported.output())
                        .contains(
                                "nodes:",
                                first.bootstrap(),
                                second.bootstrap(),
                                "restart it with its data directory",
                                "lagging:")
                        .containsPattern(TOPIC + " +0 +\\S+ +\\[[0-9, ]*3");
                assertSucceeds(
                        "plugin",
                        "remove",
                        "early",
                        "--data",
                        directory.resolve("a").toString());
                moveToNode3(first);
                awaitStatus(
                        List.of(first, second),
                        "the stalled move to be reported",
                        status -> status.path("health").toString().contains("it waits for the offline nodes [3]"));
                deleteTopic(first);
                createTopic(first);
                try (Millrace third = Millrace.startOn(kafka, directory.resolve("c"))) {
                    // Plugins start in the order of their names.
                    assertThat(third.awaitPlugin("late")).isEqualTo("1.0.0");
                    third.await("the removed plugin to disappear", TIMEOUT, () -> !third.answers("/plugins/early"));
                    awaitStatus(
                            List.of(first, second, third),
                            "the moved and the recreated topic to have all replicas",
                            status -> live(status) == 3
                                    && status.path("state").asText().equals("OK"));
                }
            }
        }
    }

    private static void createTopic(Millrace node) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(3), Optional.empty())))
                    .all()
                    .get();
        }
    }

    private static void moveToNode3(Millrace node) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of()))) {
            admin.createTopics(List.of(new NewTopic("moved", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            NewPartitionReassignment target = new NewPartitionReassignment(List.of(1, 2, 3));
            admin.alterPartitionReassignments(Map.of(new TopicPartition("moved", 0), Optional.of(target)))
                    .all()
                    .get();
        }
    }

    private static void deleteTopic(Millrace node) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap(), Map.of()))) {
            admin.deleteTopics(List.of(TOPIC)).all().get();
        }
    }

    private static void assertSucceeds(String... command) throws IOException, InterruptedException {
        Result result = Millrace.commandWith(Map.of(), TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static double sum(Millrace one, Millrace other, String metric) {
        return one.meter(metric) + other.meter(metric);
    }

    private static void awaitStatus(List<Millrace> nodes, String description, Predicate<JsonNode> condition) {
        for (Millrace node : nodes) {
            node.await(description, TIMEOUT, () -> {
                try {
                    return condition.test(node.get("/status"));
                } catch (IOException | InterruptedException e) {
                    return false;
                }
            });
        }
    }

    private static int live(JsonNode status) {
        int live = 0;
        for (JsonNode node : status.path("nodes")) {
            live += node.path("live").asBoolean() ? 1 : 0;
        }
        return live;
    }

    private static int addresses(JsonNode status) {
        int reported = 0;
        for (JsonNode node : status.path("nodes")) {
            reported += node.path("http").asText().startsWith("127.0.0.1:") ? 1 : 0;
        }
        return reported;
    }
}
