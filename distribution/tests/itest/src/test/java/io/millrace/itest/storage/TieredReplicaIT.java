package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.FaultyS3;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.S3Server;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.LiveFiles;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes at least the 20 seconds after which a stalled replica is reported. */
@Timeout(600)
@SeveralNodes
@Tag(Suite.FAULTS)
class TieredReplicaIT {

    private static final int BATCHES = 50;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aNewReplicaWaitsForTheStoreAloneAndThenCopiesOnlyTheLocalLog() throws Exception {
        try (S3Server minio = S3Server.minio(directory);
                FaultyS3 store = new FaultyS3(minio);
                DisturbedNodes nodes =
                        new DisturbedNodes(directory, 3, 1, S3Server.nodeOptions(store.port(), "replicas"), false);
                Admin admin = WorkloadClients.admin(nodes.bootstrap());
                PartitionClient tiered = new PartitionClient("tiered", nodes.ports());
                PartitionClient local = new PartitionClient("local", nodes.ports())) {
            nodes.start();
            int first = nodes.id(admin, 0);
            int second = nodes.id(admin, 1);
            Map<Integer, List<Integer>> onFirst = Map.of(0, List.of(first));
            Map<String, String> config = Map.of(
                    "remote.storage.enable", "true", "local.retention.bytes", "0", "internal.segment.bytes", "5000");
            admin.createTopics(List.of(
                            new NewTopic(tiered.topic, onFirst).configs(config), new NewTopic(local.topic, onFirst)))
                    .all()
                    .get();
            tiered.produce(batch(1, 0));
            for (int sequence = 0; sequence < BATCHES; sequence++) {
                tiered.produce(batch(2, sequence));
            }
            TopicCheck.eventually(() -> assertThat(localStart(tiered)).isGreaterThan(BATCHES - 5));

            store.set(FaultyS3.Fault.SLOW);
            reassign(admin, tiered.topic, List.of(first, second));
            reassign(admin, local.topic, List.of(first, second));
            TopicCheck.eventually(() -> assertThat(status(nodes)).contains("waits for the producer state"));
            assertThat(local.produce(batch(1, 0))).isZero();
            assertThat(tiered.produce(batch(2, BATCHES))).isEqualTo(BATCHES + 1);
            assertThat(state(admin, local.topic).isr()).hasSize(2);
            assertThat(state(admin, tiered.topic).isr()).hasSize(1);

            store.set(FaultyS3.Fault.NONE);
            reassign(admin, tiered.topic, List.of(second));
            TopicCheck.eventually(() -> assertThat(state(admin, tiered.topic).replicas())
                    .extracting(Node::id)
                    .containsExactly(second));
            assertThat(LiveFiles.under(nodes.data(1)).stream()
                            .filter(file -> file.getParent().endsWith("tiered-0")))
                    .isNotEmpty()
                    .noneMatch(file -> file.getFileName().toString().startsWith("%020d".formatted(0)));
            assertThat(tiered.produce(batch(1, 0)))
                    .as("the offset of a duplicate")
                    .isZero();
        }
    }

    private static MemoryRecords batch(long producerId, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                producerId,
                (short) 0,
                sequence,
                new SimpleRecord(RecordGenerator.RECENT, new byte[1_000]));
    }

    private static long localStart(PartitionClient client) {
        return client.listOffset(ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED)
                .offset();
    }

    private static String status(DisturbedNodes nodes) throws Exception {
        return Millrace.command(
                        Duration.ofSeconds(90),
                        "status",
                        "--data",
                        nodes.data(0).toString())
                .output();
    }

    private static void reassign(Admin admin, String topic, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    private static TopicPartitionInfo state(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .getFirst();
    }
}
