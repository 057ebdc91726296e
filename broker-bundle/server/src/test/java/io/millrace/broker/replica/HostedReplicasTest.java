package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 3 copies a compacted log whose records are by default older than {@code delete.retention.ms}. */
class HostedReplicasTest {

    private static final PartitionId ID = new PartitionId(new Uuid(1, 1), 0);
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final List<Integer> OTHERS = List.of(1, 2);

    private final HostedReplicas replicas =
            (HostedReplicas) new SteppedReplicas(3, 1, 1, null, Clock.systemUTC()).roles();

    @TempDir
    private Path directory;

    private LogStore store;
    private PartitionLog log;
    private PartitionState state = PartitionState.created(ALL);
    private long timestamp = 1;

    @BeforeEach
    void open() {
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        log = store.create(
                new TopicPartition("table", 0), ID.topic(), LogConfig.of(Map.of("cleanup.policy", "compact")), 0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aCopyContinuesInTheNextEpochOfTheSameLeader() {
        follow(1, OTHERS);
        receive(0);
        follow(1, OTHERS);
        receive(5);
        assertThat(log.endOffset()).isEqualTo(6);
    }

    @Test
    void aReplicaThatIsInSyncContinuesWithAnyLeader() {
        follow(1, ALL);
        receive(0);
        follow(2, ALL);
        receive(5);
        assertThat(log.endOffset()).isEqualTo(6);
    }

    @Test
    void aReplicaThatHasLeftTheIsrStartsOverIfTheNewLeaderHasCompactedWhatItLacks() {
        follow(1, ALL);
        receive(0);
        follow(2, OTHERS);
        receive(1);
        assertThatThrownBy(() -> receive(5)).hasMessageContaining("copied again from the start");
    }

    @Test
    void aReplicaThatHasMissedItsRemovalStartsOverWhenItIsAddedAgain() {
        follow(1, ALL);
        receive(0);
        state = new PartitionState(ALL, List.of(3), List.of(), OTHERS, List.of(), 1, state.leaderEpoch() + 1, 9);
        follow(1, OTHERS);
        assertThatThrownBy(() -> receive(5)).hasMessageContaining("copied again from the start");
    }

    @Test
    void aRepairStartsOverIfAnotherLeaderMayHaveRemovedItsTombstones() {
        follow(1, ALL);
        receive(0);
        log.replica().markDamaged(0);
        follow(1, OTHERS);
        receive(0);

        follow(2, OTHERS);
        assertThatThrownBy(() -> receive(5)).hasMessageContaining("copied again from the start");

        follow(2, OTHERS);
        assertThat(log.endOffset()).isZero();
        receive(5);
        receive(9);
        assertThat(log.endOffset()).isEqualTo(10);
    }

    @ParameterizedTest(name = "{0}: {1}, newest record {2} minutes old, restored: {3}")
    @CsvSource({
        "compact, 86400000, 0, false, false",
        "compact, 86400000, 0, true, true",
        "delete, 86400000, 0, true, true",
        "delete, 86400000, 2000, false, false",
        "compact, 1000, -30, false, true",
        "compact, 86400000, 1410, false, true"
    })
    void startsOverUnlessItsTombstonesAreKnownToBeKept(
            String policy, String deleteRetentionMs, int ageMinutes, boolean restored, boolean startsOver) {
        log.reconfigure(LogConfig.of(Map.of("cleanup.policy", policy, "delete.retention.ms", deleteRetentionMs)));
        timestamp = System.currentTimeMillis() - ageMinutes * 60_000L;
        follow(1, ALL);
        receive(0);
        replicas.markRestored(restored ? Set.of(log.topicPartition()) : Set.of());
        follow(2, OTHERS);

        assertThat(catchThrowable(() -> receive(5)) != null).isEqualTo(startsOver);
        assertThat(log.replica().damagedFrom().isPresent()).isEqualTo(startsOver);
    }

    /** Starts a new leader epoch. */
    private void follow(int leader, List<Integer> isr) {
        state = state.withLeader(leader, isr, List.of()).withLeaderEpoch(state.leaderEpoch() + 1);
        ClusterImage image = ClusterImage.EMPTY
                .with(new MetadataRecord.NodeRegistered(3, 3, new Uuid(3, 3), List.of(), null, List.of(), Map.of()))
                .with(new MetadataRecord.TopicCreated(ID.topic(), "table", 1, 0, Map.of()))
                .with(new MetadataRecord.PartitionSet(ID.topic(), 0, state));
        replicas.becomeFollower(log, image, image.topic(ID.topic()).orElseThrow());
    }

    private void receive(long offset) {
        MemoryRecords records = MemoryRecords.withRecords(
                offset, Compression.NONE, 0, new SimpleRecord(timestamp, new byte[1], new byte[1]));
        FollowerReplica follower = replicas.follower(ID);
        FetchResult result = new FetchResult(0, 0, 0, null);
        follower.apply(
                new ReplicateRequest.Part(ID, follower.progress().position(), result, records.sizeInBytes()),
                records.buffer());
    }
}
