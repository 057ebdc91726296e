package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.HealthCheck.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers name the cause of each stalled move, on every node. */
@Timeout(300)
class StalledReplicasTest {

    private static final List<String> BLOCKED = List.of("orders", "payments");
    private static final Map<String, String> SETTINGS =
            Map.of("balancer.enable", "false", "log.scrub.bytes.per.second", "0");

    @TempDir
    private Path directory;

    @Test
    void eachStalledMoveHasItsOwnErrorUntilItsCauseIsFixed() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 2, SETTINGS)) {
            for (String topic : BLOCKED) {
                cluster.create(topic, List.of(1), Map.of());
                Files.createFile(cluster.log(2, topic));
                reassign(cluster, topic, 1, 2);
            }
            cluster.create("corrupt", List.of(1), Map.of());
            cluster.write("corrupt", "r", 1, 10_000);
            DamagedReplicasTest.flipBit(cluster.segments(1, "corrupt").getFirst());
            reassign(cluster, "corrupt", 1, 2);
            cluster.create("truncated", List.of(1), Map.of());
            cluster.write("truncated", "r", 3, 100_000);
            Path truncated = cluster.segments(1, "truncated").getFirst();
            DamagedReplicasTest.halve(truncated);
            reassign(cluster, "truncated", 1, 2);

            for (String topic : BLOCKED) {
                String obstacle = cluster.log(2, topic).toString();
                await(() -> finding(cluster, 1, topic + "-0 on node 2").contains(obstacle));
                assertThat(finding(cluster, 2, "not started on this node")).contains(obstacle);
            }
            await(() -> finding(cluster, 2, "corrupt-0 from node 1 to node 2").contains("corrupt from offset 0"));
            await(() -> finding(cluster, 2, "truncated-0 from node 1 to node 2").contains(truncated.toString()));

            // These share their connection with the two damaged partitions.
            for (String topic : BLOCKED) {
                Files.delete(cluster.log(2, topic));
                cluster.awaitInSync(topic);
                await(() -> finding(cluster, 1, topic + "-0 on node 2").isEmpty());
            }
            await(() -> finding(cluster, 2, "not started on this node").isEmpty());
        }
    }

    @Test
    void aSegmentThatIsTruncatedUnderItsLeaderIsRepairedFromAnotherReplica() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, SETTINGS)) {
            cluster.create("sealed", List.of(1, 3), Map.of("segment.bytes", "1048576"));
            List<String> sealed = cluster.write("sealed", "r", 6, 250_000);
            DamagedReplicasTest.halve(cluster.segments(1, "sealed").getFirst());
            cluster.assertValues("sealed", sealed);

            // The small one is copied into its request, and the large one is sent from the file.
            for (int bytes : List.of(1_000, 100_000)) {
                String topic = "active-" + bytes;
                cluster.create(topic, List.of(1, 3), Map.of());
                List<String> values = cluster.write(topic, "r", 3, bytes);
                DamagedReplicasTest.halve(cluster.segments(1, topic).getFirst());
                reassign(cluster, topic, 1, 3, 2);
                cluster.awaitPartition(topic, partition -> partition.isr().size() == 3);
                cluster.assertValues(topic, values);
                await(() -> finding(cluster, 1, "damaged on this node").isEmpty());
            }
        }
    }

    private static void reassign(RestartableCluster cluster, String topic, Integer... replicas) throws Exception {
        try (Admin admin = cluster.admin()) {
            NewPartitionReassignment target = new NewPartitionReassignment(List.of(replicas));
            admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), Optional.of(target)))
                    .all()
                    .get();
        }
    }

    private static String finding(RestartableCluster cluster, int node, String name) {
        return cluster.node(node).health().findings().stream()
                .filter(finding -> finding.name().equals(name))
                .map(Finding::detail)
                .collect(Collectors.joining());
    }
}
