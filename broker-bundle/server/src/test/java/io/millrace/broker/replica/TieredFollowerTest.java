package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 3 follows a tiered partition whose leader has deleted its local segments before offset 100. */
class TieredFollowerTest {

    private static final PartitionId ID = new PartitionId(new Uuid(1, 1), 0);
    private static final LogConfig TIERED = LogConfig.of(Map.of("remote.storage.enable", "true"));
    private static final LogState STATE = new LogState(100, null, Map.of(0, 0L, 2, 60L));

    private final List<CompletableFuture<LogState>> loads = new ArrayList<>();
    private final RemoteStates remote = (_, _, _, _) -> {
        loads.add(new CompletableFuture<>());
        return loads.getLast();
    };
    private final HostedReplicas replicas =
            (HostedReplicas) new SteppedReplicas(3, 1, 1, remote, Clock.systemUTC()).roles();

    @TempDir
    private Path directory;

    private LogStore store;
    private PartitionLog log;
    private int leaderEpoch = 2;

    @BeforeEach
    void open() {
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        log = store.create(new TopicPartition("events", 0), ID.topic(), TIERED, 0);
        followNextLeader();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void itWaitsForTheStoreWithoutProgressAndSaysWhy() {
        receive(100, null);
        receive(100, null);
        assertThat(loads).hasSize(1);

        loads.getLast().completeExceptionally(new IOException("connection refused"));
        receive(100, null);
        assertThat(follower().waitingFor())
                .hasValue("it waits for the producer state at offset 100 from remote storage: connection refused");
        assertThat(follower().progress().position()).isEqualTo(new FetchPosition(leaderEpoch, 0, -1));

        loads.getLast().complete(STATE);
        receive(100, null);
        assertThat(follower().waitingFor()).isEmpty();
        assertThat(follower().progress().position()).isEqualTo(new FetchPosition(leaderEpoch, 100, 2));
    }

    @Test
    void itNeitherRestartsNorDeletesBeforeItsMetadataSaysThatTheTopicIsTiered() {
        log.reconfigure(LogConfig.defaults());
        log.appendAsReplica(recordAt(0), false);

        receive(1, null);
        assertThatThrownBy(() -> receive(100, null)).hasMessageContaining("metadata");
        assertThat(List.of(log.startOffset(), log.endOffset())).containsExactly(0L, 1L);

        log.reconfigure(TIERED);
        receive(1, null);
        assertThat(log.startOffset()).isEqualTo(1);
    }

    @Test
    void itStartsOverIfItDivergesBelowItsLocalStart() {
        log.replica().restartWith(STATE);

        receive(50, new EpochEnd(2, 80));

        assertThat(log.endOffset()).isZero();
    }

    @Test
    void aRepairOfItsFirstSegmentKeepsTheState() {
        log.replica().restartWith(STATE);
        log.appendAsReplica(recordAt(100), false);
        log.replica().markDamaged(100);

        followNextLeader();

        assertThat(follower().progress().position()).isEqualTo(new FetchPosition(leaderEpoch, 100, 2));
        assertThat(log.replica().lacksState()).isFalse();
    }

    @Test
    void itStartsOverIfItWasEmptiedWithoutItsState() {
        log.restartAt(100);

        followNextLeader();

        assertThat(log.endOffset()).isZero();
    }

    @Test
    void onlyTheValueOfAFlagTellsOtherNodesThatThePartitionIsTiered() {
        ByteBuffer tiered = header(true);

        assertThat(ReplicateRequest.read(tiered.duplicate())
                        .parts()
                        .getFirst()
                        .result()
                        .tiered())
                .isTrue();
        assertThat(ReplicateRequest.read(header(false))
                        .parts()
                        .getFirst()
                        .result()
                        .tiered())
                .isFalse();
        // Earlier releases compare that byte with zero.
        int flag = tiered.mismatch(header(false));
        assertThat(tiered.get(flag)).isNotZero();
        assertThat(tiered.put(flag, (byte) 1)).isEqualTo(header(false));
    }

    private static ByteBuffer header(boolean tiered) {
        FetchResult result = new FetchResult(1, 2, 3, null, tiered);
        return new ReplicateRequest(1, List.of(new ReplicateRequest.Part(ID, new FetchPosition(1, 2, 1), result, 0)))
                .header();
    }

    private static MemoryRecords recordAt(long offset) {
        return MemoryRecords.withRecords(offset, Compression.NONE, 2, new SimpleRecord(1, new byte[1]));
    }

    private FollowerReplica follower() {
        return replicas.follower(ID);
    }

    private void followNextLeader() {
        PartitionState state = PartitionState.created(List.of(1, 2, 3))
                .withLeader(1, List.of(1, 2), List.of())
                .withLeaderEpoch(++leaderEpoch);
        ClusterImage image = ClusterImage.EMPTY
                .with(new MetadataRecord.TopicCreated(ID.topic(), "events", 1, 0, Map.of()))
                .with(new MetadataRecord.PartitionSet(ID.topic(), 0, state));
        replicas.becomeFollower(log, image, image.topic(ID.topic()).orElseThrow());
    }

    private void receive(long leaderStart, EpochEnd diverging) {
        FetchResult result = new FetchResult(leaderStart, 200, 0, diverging, true);
        follower()
                .apply(
                        new ReplicateRequest.Part(ID, follower().progress().position(), result, 0),
                        ByteBuffer.allocate(0));
    }
}
