package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static io.millrace.broker.RestartableCluster.ids;
import static io.millrace.broker.RestartableCluster.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node's disk loses data. The real log, replica and controller code must keep every acknowledged record. */
@Timeout(180)
class DamagedReplicasTest {

    private static final Map<String, String> SMALL_SEGMENTS = Map.of("segment.bytes", "1048576");
    private static final int QUARTER_SEGMENT = 250_000;

    @TempDir
    private Path directory;

    @Test
    void missingShortAndCorruptSegmentsAreRepairedFromAnotherReplica() throws Exception {
        List<String> topics =
                List.of("first-missing", "middle-missing", "middle-short", "last-short", "flipped", "gone");
        try (RestartableCluster cluster = new RestartableCluster(directory, 2, Map.of())) {
            List<String> values = List.of();
            for (String topic : topics) {
                cluster.create(topic, List.of(2, 1), SMALL_SEGMENTS);
                values = cluster.write(topic, "r", 10, QUARTER_SEGMENT);
            }
            cluster.stop(2);
            Files.delete(cluster.segments(2, "first-missing").getFirst());
            Files.delete(cluster.segments(2, "middle-missing").get(1));
            halve(cluster.segments(2, "middle-short").get(1));
            halve(cluster.segments(2, "last-short").getLast());
            flipBit(cluster.segments(2, "flipped").get(1));
            RestartableCluster.delete(cluster.log(2, "gone"));
            cluster.start(2);

            for (String topic : topics) {
                cluster.awaitInSync(topic);
            }
            // Only a read finds the flipped bit, and the consumer must not notice it.
            elect(cluster, ElectionType.PREFERRED, "flipped");
            cluster.assertValues("flipped", values);
            for (String topic : topics) {
                await(() -> content(cluster, 2, topic).equals(content(cluster, 1, topic)));
                await(() -> files(cluster.log(2, topic), ".repairing").isEmpty());
                cluster.assertValues(topic, values);
            }
        }
    }

    /** Segments have four batches, and a response ends with its segment. No later batch in it contradicts the last. */
    @ParameterizedTest
    @CsvSource({"0, 0x80", "3, 0x40"})
    void aLeaderWithACorruptLeaderEpochDoesNotBlockTheRepairOfAFollower(int batch, int highByte) throws Exception {
        // Without the background check, only the follower's requests reveal the damage.
        try (RestartableCluster cluster =
                new RestartableCluster(directory, 3, Map.of("log.scrub.bytes.per.second", "0"))) {
            cluster.create("orders", List.of(2, 1, 3), SMALL_SEGMENTS);
            List<String> values = cluster.write("orders", "r", 10, QUARTER_SEGMENT);
            cluster.stop(2);
            try (RandomAccessFile segment =
                    new RandomAccessFile(cluster.segments(2, "orders").get(1).toFile(), "rw")) {
                long position = segment.length() / 4 * batch;
                segment.seek(position);
                assertThat(segment.readLong()).as("the batch's base offset").isEqualTo(4 + batch);
                segment.seek(position + Records.LOG_OVERHEAD);
                segment.write(highByte);
            }
            cluster.start(2);
            cluster.awaitInSync("orders");
            elect(cluster, ElectionType.PREFERRED, "orders");
            cluster.awaitPartition("orders", partition -> leader(partition) == 2);

            cluster.stop(3);
            RestartableCluster.delete(cluster.log(3, "orders"));
            cluster.start(3);

            String intact = content(cluster, 1, "orders");
            await(() -> content(cluster, 3, "orders").equals(intact));
            await(() -> content(cluster, 2, "orders").equals(intact));
            cluster.awaitInSync("orders");
            cluster.assertValues("orders", values);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Suite.FAULTS)
    void aRestoredNodeWaitsForTheReplicaThatHasMore(boolean copiedWhileRunning) throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(2, 1, 3), Map.of());
            List<String> values = new ArrayList<>(cluster.write("orders", "old", 10, 10));
            if (!copiedWhileRunning) {
                cluster.stop(2);
            }
            Path backup = cluster.backUp(2);
            if (!copiedWhileRunning) {
                cluster.start(2);
                cluster.awaitInSync("orders");
            }
            cluster.stop(3);
            values.addAll(cluster.write("orders", "new", 10, 10));
            cluster.crash(1, 2);
            cluster.restoreRecords(2, backup);

            cluster.start(2, 3);
            cluster.awaitPartition("orders", partition -> ids(partition.elr()).equals(List.of(1)));
            await(() -> cluster.node(3).shared().nodes().stream()
                            .filter(node -> node.live())
                            .count()
                    == 2);
            assertThat(leader(cluster.partition("orders"))).isEqualTo(-1);
            assertThat(cluster.node(3).shared().replication().awaited()).containsExactly(1);

            cluster.start(1);
            cluster.awaitInSync("orders");
            cluster.assertValues("orders", values);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void afterAFullOutageTwoNodesServeWithTheLongerLogAndCachedTopicsWaitForAll() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(1, 2, 3), Map.of());
            cluster.create("cached", List.of(1, 2, 3), Map.of("write.caching", "true"));
            List<String> values = new ArrayList<>(cluster.write("orders", "old", 10, 10));
            Path snapshot = cluster.backUp(1);
            values.addAll(cluster.write("orders", "new", 10, 10));
            List<String> cached = cluster.write("cached", "r", 10, 10);
            cluster.crash(1, 2, 3);
            cluster.restoreRecords(1, snapshot);

            cluster.start(1, 3);
            cluster.assertValues("orders", values);
            assertThat(leader(cluster.partition("cached"))).isEqualTo(-1);
            cluster.start(2);
            cluster.assertValues("cached", cached);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesThatLostTheirJournalWaitForTheIntactReplica(boolean firstStartFails) throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(1, 2, 3), Map.of());
            List<String> values = new ArrayList<>(cluster.write("orders", "old", 10, 10));
            Map<Integer, Path> snapshots = new HashMap<>();
            for (int node : List.of(2, 3)) {
                Path marker = cluster.data(node).resolve("logs/.journal-10000000001.expected");
                await(() -> Files.exists(marker));
                snapshots.put(node, cluster.backUp(node));
            }
            values.addAll(cluster.write("orders", "new", 10, 10));
            cluster.crash(1, 2, 3);
            for (int node : List.of(2, 3)) {
                cluster.restoreRecords(node, snapshots.get(node));
                Files.delete(cluster.data(node).resolve("logs/journal-10000000001"));
                if (firstStartFails) {
                    failAfterLogRecovery(cluster, node);
                }
            }

            cluster.start(2, 3);
            await(() -> leader(cluster.partition("orders")) == -1);
            cluster.start(1);
            cluster.assertValues("orders", values);
        }
    }

    /** The start history is the first file that a node reads once its logs are open. */
    private static void failAfterLogRecovery(RestartableCluster cluster, int node) throws IOException {
        Path history = cluster.data(node).resolve("incarnations");
        Path aside = Files.move(history, history.resolveSibling("aside"));
        Files.createDirectory(history);
        assertThatThrownBy(() -> cluster.start(node)).hasStackTraceContaining("cannot read the start history");
        Files.delete(history);
        Files.move(aside, history);
        assertThat(cluster.data(node).resolve("unreported-unclean-shutdown")).exists();
    }

    @Test
    @Tag(Suite.FAULTS)
    void whenTheLastCompleteReplicaLosesRecordsOnlyTheUserElectsAndTheLongestLogWins() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(2, 3), Map.of());
            cluster.create("intact", List.of(2, 3), Map.of());
            List<String> values = cluster.write("orders", "old", 10, 100);
            cluster.stop(3);
            cluster.write("orders", "new", 2, 100);
            List<String> intact = cluster.write("intact", "r", 2, 100);
            cluster.start(3);
            cluster.awaitInSync("orders");
            values = Stream.concat(values.stream(), Stream.of("new0", "new1")).toList();
            cluster.stop(3);
            cluster.write("orders", "lost", 1, 100);
            cluster.stop(2);
            halve(cluster.segments(2, "orders").getLast());
            cluster.start(2, 3);

            cluster.assertValues("intact", intact);
            assertThat(leader(cluster.partition("orders"))).isEqualTo(-1);
            assertThat(cluster.node(1).health().findings())
                    .extracting(Finding::toString)
                    .singleElement()
                    .asString()
                    .contains("orders-0", "millrace cluster elect --unclean");
            await(() -> cluster.node(1).shared().nodes().stream().allMatch(node -> node.live()));
            elect(cluster, ElectionType.UNCLEAN, "orders");
            cluster.assertValues("orders", values);
            String elections = "kafka_controller_controllerstats_uncleanleaderelections_total";
            assertThat(Stream.of(1, 2, 3).map(id -> Measured.of(cluster.node(id), elections)))
                    .containsExactlyInAnyOrder(0.0, 0.0, 1.0);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void committedRecordsThatAnUncleanElectionTruncatesAreKeptInAFile() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(2, 3), Map.of("unclean.leader.election.enable", "true"));
            List<String> values = cluster.write("orders", "old", 3, 10);
            cluster.stop(3);
            cluster.write("orders", "given-up", 3, 10);
            cluster.stop(2);
            cluster.start(3);
            cluster.assertValues("orders", values);
            cluster.start(2);
            cluster.awaitInSync("orders");

            assertThat(files(cluster.log(2, "orders"), ".truncated"))
                    .singleElement()
                    .satisfies(copy -> assertThat(Files.readString(copy, StandardCharsets.ISO_8859_1))
                            .contains("given-up0", "given-up2"));
        }
    }

    @Test
    void aRestartedLeaderServesWhatWasCommittedAndATombstoneWaitsForTheAbsentReplica() throws Exception {
        Map<String, String> compacted = Map.of(
                "cleanup.policy",
                "compact",
                "delete.retention.ms",
                "0",
                "segment.ms",
                "1",
                "min.cleanable.dirty.ratio",
                "0");
        try (RestartableCluster cluster = new RestartableCluster(directory, 2, Map.of())) {
            cluster.create("orders", List.of(1, 2), Map.of("min.insync.replicas", "2"));
            cluster.create("table", List.of(1, 2), compacted);
            List<String> values = cluster.write("orders", "r", 3, 10);
            cluster.write("table", "erased", "private");
            cluster.stop(2);
            Path backup = cluster.backUp(2);
            cluster.write("table", "erased", null);
            cluster.stop(1);
            cluster.start(1);
            cluster.assertValues("orders", values);

            await(() -> !compact(cluster).contains("private"));
            for (int round = 0; round < 3; round++) {
                assertThat(compact(cluster)).as("the tombstone").contains("erased");
            }
            cluster.start(2);
            await(() -> !compact(cluster).contains("erased"));

            // This backup's replica was in the ISR when the tombstone was removed.
            cluster.stop(2);
            cluster.restore(2, backup);
            try (Admin admin = cluster.admin()) {
                // The settings no longer show that a tombstone can have expired.
                AlterConfigOp raise = new AlterConfigOp(new ConfigEntry("delete.retention.ms", "86400000"), OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "table"), List.of(raise)))
                        .all()
                        .get();
            }
            cluster.start(2);
            cluster.awaitInSync("table");
            assertThat(content(cluster, 2, "table")).doesNotContain("private").contains("other");
        }
    }

    @Test
    void aNewReplicaStopsAtAMissingSegmentUntilItIsPutBack() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 2, Map.of())) {
            cluster.create("orders", List.of(2), SMALL_SEGMENTS);
            List<String> values = cluster.write("orders", "r", 10, QUARTER_SEGMENT);
            cluster.stop(2);
            Path segment = cluster.segments(2, "orders").get(1);
            Path copy = Files.move(segment, directory.resolve("segment"));
            cluster.start(2);
            try (Admin admin = cluster.admin();
                    CapturedLog leader = CapturedLog.of("io.millrace.broker.replica.FollowerSession")) {
                admin.alterPartitionReassignments(Map.of(
                                new TopicPartition("orders", 0), Optional.of(new NewPartitionReassignment(List.of(1)))))
                        .all()
                        .get();
                await(() -> leader.contains("orders-0: cannot replicate to node 1, will retry: its segment from"));
            }
            await(() -> content(cluster, 1, "orders").contains("r3 "));

            cluster.stop(2);
            assertThat(content(cluster, 1, "orders")).doesNotContain("r8 ");
            Files.move(copy, segment);
            cluster.start(2);
            cluster.awaitPartition(
                    "orders", partition -> ids(partition.replicas()).equals(List.of(1)));
            cluster.assertValues("orders", values);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void theDiskOfAnUnregisteredNodeIsRejectedOnceItsIdIsReusedAndTheReplicaIsRestored() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of())) {
            cluster.create("orders", List.of(1, 2, 3), Map.of());
            List<String> values = cluster.write("orders", "r", 3, 10);
            cluster.stop(3);
            Path oldDisk = cluster.backUp(3);
            try (Admin admin = cluster.admin()) {
                admin.unregisterBroker(3).all().get();
            }
            assertThat(ids(cluster.partition("orders").replicas())).containsExactly(1, 2, 3);
            await(() -> cluster.node(1).health().findings().toString().contains("below the replication factor"));

            RestartableCluster.delete(cluster.data(3));
            cluster.join(3);
            cluster.awaitInSync("orders");
            cluster.assertValues("orders", values);
            cluster.stop(3);
            cluster.restore(3, oldDisk);
            assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("empty data directory and --join");
        }
    }

    /** Rolls the segment, compacts the leader's log and returns its content. */
    private static String compact(RestartableCluster cluster) throws Exception {
        cluster.write("table", "other", "value");
        cluster.node(1).cleaner().orElseThrow().cleanNow();
        return content(cluster, 1, "table");
    }

    private static void elect(RestartableCluster cluster, ElectionType type, String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.electLeaders(type, Set.of(new TopicPartition(topic, 0)))
                    .partitions()
                    .get();
        }
    }

    /** Starts over if a segment is replaced meanwhile. */
    private static String content(RestartableCluster cluster, int node, String topic) throws IOException {
        while (true) {
            try {
                StringBuilder content = new StringBuilder();
                for (Path segment : cluster.segments(node, topic)) {
                    content.append(Files.readString(segment, StandardCharsets.ISO_8859_1));
                }
                return content.toString();
            } catch (NoSuchFileException e) {
                if (Files.notExists(cluster.log(node, topic))) {
                    throw e;
                }
            }
        }
    }

    private static List<Path> files(Path log, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    static void halve(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(file.length() / 2);
        }
    }

    static void flipBit(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(file.length() / 3);
            int value = file.read();
            file.seek(file.length() / 3);
            file.write(value ^ 1);
        }
    }
}
