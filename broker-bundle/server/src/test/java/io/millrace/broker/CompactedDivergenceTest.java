package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static io.millrace.broker.RestartableCluster.leader;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A former leader returns after an unclean election, and compaction has changed its log or its successor's. */
@Timeout(180)
class CompactedDivergenceTest {

    private static final TopicPartition TABLE = new TopicPartition("table", 0);
    /** Holds one of the large records, so that each of them rolls the segment. */
    private static final int SEGMENT_BYTES = 1 << 20;

    private static final Map<String, String> CONFIG = Map.of(
            "cleanup.policy", "compact",
            "segment.bytes", Integer.toString(SEGMENT_BYTES),
            "min.cleanable.dirty.ratio", "0",
            "unclean.leader.election.enable", "true");

    @TempDir
    private Path directory;

    @Test
    void aLeaderThatHasCopiedTheCompactedLogStillFindsWhereItDiverges() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("table", List.of(1, 2), CONFIG);
            cluster.write("table", "a", "common");
            cluster.stop(2);
            cluster.write("table", "b", "diverged");
            cluster.stop(1);

            cluster.start(2);
            // One producer, because compaction keeps the last batch of each.
            try (KafkaProducer<String, String> producer = new TestClients(cluster.node(2)).producer()) {
                for (String value : List.of("overwritten", "latest")) {
                    producer.send(new ProducerRecord<>("table", "c", value)).get();
                }
            }
            cluster.write("table", "large", 2, SEGMENT_BYTES * 2 / 3);
            await(() -> {
                cluster.node(2).cleaner().orElseThrow().cleanNow();
                return !values(cluster, 3).contains("overwritten");
            });

            makeLeader(cluster, List.of(3, 2, 1));
            cluster.start(1);
            makeLeader(cluster, List.of(1, 2, 3));
            assertThat(values(cluster, 4)).containsExactly("common", "latest", "large0", "large1");
        }
    }

    @Test
    void aLeaderThatCrashedAfterCompactionGetsBackWhatItRemovedForTheLostRecords() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("table", List.of(1, 2), CONFIG);
            cluster.write("table", "a", "common");
            cluster.write("table", "b", "unchanged");
            cluster.stop(2);
            cluster.write("table", "a", "lost");
            cluster.write("table", "large", 2, SEGMENT_BYTES * 2 / 3);
            await(() -> {
                cluster.node(1).cleaner().orElseThrow().cleanNow();
                return !values(cluster, 4).contains("common");
            });
            cluster.crash(1);

            cluster.start(2);
            cluster.write("table", "c", "new");
            cluster.start(1);
            makeLeader(cluster, List.of(1, 2));
            assertThat(values(cluster, 2)).startsWith("common", "unchanged").doesNotContain("lost");
        }
    }

    /** Assigns the replicas, and waits until the first one leads. */
    private static void makeLeader(RestartableCluster cluster, List<Integer> replicas) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.alterPartitionReassignments(Map.of(TABLE, Optional.of(new NewPartitionReassignment(replicas))))
                    .all()
                    .get();
            await(() -> {
                admin.electLeaders(ElectionType.PREFERRED, Set.of(TABLE))
                        .partitions()
                        .get();
                return leader(cluster.partition("table")) == replicas.getFirst();
            });
        }
    }

    private static List<String> values(RestartableCluster cluster, int atLeast) {
        return new TestClients(cluster.node(3))
                .read(TABLE, 0, atLeast).stream()
                        .map(record -> record.value().strip())
                        .toList();
    }
}
