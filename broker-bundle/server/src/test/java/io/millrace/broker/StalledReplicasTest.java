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

    @TempDir
    private Path directory;

    @Test
    void eachStalledMoveHasItsOwnErrorUntilItsCauseIsFixed() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 2, Map.of("balancer.enable", "false"))) {
            for (String topic : BLOCKED) {
                cluster.create(topic, List.of(1), Map.of());
                Files.createFile(cluster.log(2, topic));
                addNode2(cluster, topic);
            }
            cluster.create("corrupt", List.of(1), Map.of());
            cluster.write("corrupt", "r", 1, 10_000);
            DamagedReplicasTest.flipBit(cluster.segments(1, "corrupt").getFirst());
            addNode2(cluster, "corrupt");

            for (String topic : BLOCKED) {
                String obstacle = cluster.log(2, topic).toString();
                await(() -> finding(cluster, 1, topic + "-0 on node 2").contains(obstacle));
                assertThat(finding(cluster, 2, "not started on this node")).contains(obstacle);
            }
            await(() -> finding(cluster, 2, "corrupt-0 from node 1 to node 2").contains("corrupt from offset 0"));

            for (String topic : BLOCKED) {
                Files.delete(cluster.log(2, topic));
                cluster.awaitInSync(topic);
                await(() -> finding(cluster, 1, topic + "-0 on node 2").isEmpty());
            }
            await(() -> finding(cluster, 2, "not started on this node").isEmpty());
        }
    }

    private static void addNode2(RestartableCluster cluster, String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            NewPartitionReassignment target = new NewPartitionReassignment(List.of(1, 2));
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
