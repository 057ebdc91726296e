package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.broker.log.PartitionLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class LostRecordsFindingTest {

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 2})
    void theLossOfTheOnlyCopyIsReportedUntilTheTopicIsDeletedOrTheNodeRestartsCleanly(int node) throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, node, Map.of())) {
            for (String topic : List.of("emptied", "gone", "intact")) {
                cluster.create(topic, List.of(node), Map.of());
                cluster.write(topic, "r", 3, 100);
            }
            cluster.create("replicated", node == 1 ? List.of(1) : List.of(2, 1), Map.of());
            cluster.write("replicated", "r", 3, 100);
            cluster.stop(node);
            Files.write(cluster.segments(node, "emptied").getFirst(), new byte[0]);
            RestartableCluster.delete(cluster.log(node, "gone"));
            if (node > 1) {
                RestartableCluster.delete(cluster.log(node, "replicated"));
            }
            cluster.start(node);
            // Nobody has seen the finding yet.
            cluster.stop(node);
            cluster.start(node);

            await(() -> lost(cluster, node).equals(List.of("emptied-0, gone-0")));
            try (Admin admin = cluster.admin()) {
                admin.deleteTopics(List.of("gone")).all().get();
            }
            cluster.create("gone", List.of(node), Map.of());
            await(() -> lost(cluster, node).equals(List.of("emptied-0")));
            cluster.write("gone", "r", 1, 100);

            cluster.crash(node);
            cluster.start(node);
            assertThat(lost(cluster, node)).containsExactly("emptied-0");

            cluster.stop(node);
            cluster.start(node);
            cluster.write("emptied", "r", 1, 100);
            assertThat(lost(cluster, node)).isEmpty();
        }
    }

    @Test
    void aStandaloneNodeReportsACorruptBatchThatAReadFinds() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 1, Map.of())) {
            cluster.create("orders", List.of(1), Map.of());
            cluster.write("orders", "r", 3, 100);
            cluster.stop(1);
            cluster.start(1);
            Path segment = cluster.segments(1, "orders").getFirst();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[100] ^= 1;
            Files.write(segment, bytes);
            PartitionLog log = cluster.node(1)
                    .metadata()
                    .store()
                    .log(new TopicPartition("orders", 0))
                    .orElseThrow();

            assertThatThrownBy(() -> log.read(0, bytes.length, log.endOffset(), true))
                    .isInstanceOf(CorruptRecordException.class);

            assertThat(cluster.node(1).health().findings())
                    .extracting(Finding::name)
                    .contains("damaged on this node");
        }
    }

    private static List<String> lost(RestartableCluster cluster, int node) {
        return cluster.node(node).health().findings().stream()
                .filter(finding -> finding.name().equals("with lost records"))
                .map(Finding::detail)
                .map(detail -> detail.substring(0, detail.indexOf(':')))
                .toList();
    }
}
