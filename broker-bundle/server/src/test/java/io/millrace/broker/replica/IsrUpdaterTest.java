package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose followers are live but do not fetch. */
@Timeout(30)
class IsrUpdaterTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final long MAX_LAG_MS = 300;

    @TempDir
    private Path directory;

    private final Set<LeaderReplica> active = ConcurrentHashMap.newKeySet();

    private static ClusterImage threeNodes() {
        List<MetadataRecord> records = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            records.add(new MetadataRecord.NodeRegistered(
                    node, node, new Uuid(2, node), List.of(), null, List.of(), Map.of()));
            records.add(new MetadataRecord.NodeFenced(node, false));
        }
        records.add(new MetadataRecord.TopicCreated(TOPIC, "orders", 1, 0, Map.of()));
        records.add(new MetadataRecord.PartitionSet(TOPIC, 0, PartitionState.created(List.of(1, 2, 3))));
        return ClusterImage.EMPTY.with(records);
    }

    @Test
    void anIdlePartitionIsNotCheckedUntilItChanges() {
        ClusterImage image = threeNodes()
                .with(List.of(new MetadataRecord.PartitionSet(
                        TOPIC,
                        0,
                        new PartitionState(
                                List.of(1, 2, 3), List.of(), List.of(), List.of(1, 2), List.of(), 1, 0, 1))));
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), TOPIC, LogConfig.defaults(), 0);
            log.append(
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])),
                    Origin.CLIENT,
                    0,
                    false);
            LeaderReplica leader = LeaderReplica.begin(
                    1,
                    new PartitionId(TOPIC, 0),
                    PartitionAssignment.of(image, image.topic("orders").orElseThrow(), 0),
                    log,
                    0,
                    MAX_LAG_MS,
                    () -> 0,
                    active);
            assertThat(leader.proposeIsrChange()).isEmpty();
            assertThat(active).as("node 2 may time out").containsExactly(leader);

            leader.fetched(new FollowerFetch(2, 2, 1, 1), 0);
            assertThat(leader.proposeIsrChange()).isEmpty();
            assertThat(active).as("node 3 cannot join without a fetch").isEmpty();

            leader.fetched(new FollowerFetch(3, 3, 1, 1), 0);
            assertThat(active).containsExactly(leader);
            assertThat(leader.proposeIsrChange().orElseThrow().isr()).containsOnlyKeys(1, 2, 3);
            leader.end();
            assertThat(active).isEmpty();
        }
    }

    @Test
    void followersThatDoNotFetchLeaveTheIsr() throws Exception {
        ClusterImage image = threeNodes();
        BlockingQueue<List<MetadataRecord>> committed = new LinkedBlockingQueue<>();
        Images images = new Images() {
            @Override
            public ClusterImage image() {
                return image;
            }

            @Override
            public void commit(ClusterImage decidedBy, List<MetadataRecord> records) {
                committed.add(records);
            }

            @Override
            public void close() {
                // Nothing to close.
            }
        };
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), TOPIC, LogConfig.defaults(), 0);
            LeaderReplica leader = LeaderReplica.begin(
                    1,
                    new PartitionId(TOPIC, 0),
                    PartitionAssignment.of(image, image.topic("orders").orElseThrow(), 0),
                    log,
                    0,
                    MAX_LAG_MS,
                    () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                    active);
            log.append(
                    MemoryRecords.withRecords(
                            Compression.NONE, new SimpleRecord("value".getBytes(StandardCharsets.UTF_8))),
                    Origin.CLIENT,
                    0,
                    true);
            try (IsrUpdater updater = new IsrUpdater(1, images, () -> active)) {
                assertThat(updater).isNotNull();
                MetadataRecord.PartitionSet set =
                        (MetadataRecord.PartitionSet) committed.take().getFirst();
                assertThat(set.state().isr()).containsExactly(1);
                assertThat(set.state().leader()).isEqualTo(1);
                assertThat(IsrUpdater.describeShrinks(image, List.of(set)))
                        .contains("Shrinking ISR of orders-0 from [1, 2, 3] to [1], because followers lag");
                assertThat(IsrUpdater.describeShrinks(
                                image.with(List.of(set)),
                                List.of(new MetadataRecord.PartitionSet(
                                        TOPIC, 0, PartitionState.created(List.of(1, 2, 3))))))
                        .as("an expansion")
                        .isEmpty();
            }
            leader.end();
        }
    }
}
