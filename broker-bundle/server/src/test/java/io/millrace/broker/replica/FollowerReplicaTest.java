package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowerReplicaTest {

    private static final PartitionId ID = new PartitionId(new Uuid(1, 1), 0);

    @TempDir
    private Path directory;

    @Test
    void aCompactedLogIsCopiedAgainOnlyIfItIsTruncatedBelowTheHighWatermark() {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(
                    new TopicPartition("table", 0),
                    ID.topic(),
                    LogConfig.of(Map.of("cleanup.policy", "compact", "segment.bytes", "100")),
                    0);
            for (int i = 0; i < 5; i++) {
                log.append(
                        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1], new byte[1])),
                        Origin.CLIENT,
                        0,
                        false);
            }
            log.follow(4);
            FollowerReplica follower = new FollowerReplica(ID, log, 1, 4, new Bootstrap(ID, 1, null, () -> {}));

            diverge(follower, 4);
            assertThat(log.replica().damagedFrom()).isEmpty();

            diverge(follower, 3);
            assertThat(log.replica().damagedFrom()).isPresent();

            apply(follower, new FetchResult(2, 3, 0, null));
            assertThat(log.startOffset()).isEqualTo(2);
            assertThat(log.replica().damagedFrom()).isPresent();
            log.replica().truncateDamage();
            assertThat(log.size()).isZero();
        }
    }

    @Test
    void aCopyOfACompactedLogIsCopiedAgainEvenIfItHasOneSegment() {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(
                    new TopicPartition("table", 0), ID.topic(), LogConfig.of(Map.of("cleanup.policy", "compact")), 0);
            log.follow(0);
            SimpleRecord record = new SimpleRecord(new byte[1], new byte[1]);
            for (long offset = 1; offset <= 2; offset++) {
                log.appendAsReplica(MemoryRecords.withRecords(offset, Compression.NONE, 0, record), false);
            }
            log.follow(3);

            diverge(new FollowerReplica(ID, log, 1, 3, new Bootstrap(ID, 1, null, () -> {})), 2);
            log.replica().truncateDamage();
            assertThat(log.endOffset()).isZero();
        }
    }

    @Test
    void aDivergedLogIsReplacedIfTheLeadersLogStartsInsideABatch() {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), ID.topic(), LogConfig.of(Map.of()), 0);
            SimpleRecord record = new SimpleRecord(new byte[1]);
            for (int i = 0; i < 3; i++) {
                log.append(MemoryRecords.withRecords(Compression.NONE, record), Origin.CLIENT, 0, false);
            }
            log.follow(0);
            FollowerReplica follower = new FollowerReplica(ID, log, 1, 0, new Bootstrap(ID, 1, null, () -> {}));
            diverge(follower, 2);

            MemoryRecords offsets1To3 = MemoryRecords.withRecords(1, Compression.NONE, 1, record, record, record);
            FetchResult result = new FetchResult(2, 4, 0, null);
            follower.apply(
                    new ReplicateRequest.Part(ID, follower.progress().position(), result, offsets1To3.sizeInBytes()),
                    offsets1To3.buffer());

            assertThat(log.startOffset()).isEqualTo(2);
            assertThat(follower.progress().position()).isEqualTo(new FetchPosition(1, 4, 1));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void aReplicaThatKeepsNoCommittedRecordCopiesTheLeadersLogFromItsStart(long divergesAt) {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), ID.topic(), LogConfig.of(Map.of()), 0);
            SimpleRecord record = new SimpleRecord(new byte[1]);
            for (int i = 0; i < 5; i++) {
                log.append(MemoryRecords.withRecords(Compression.NONE, record), Origin.CLIENT, 0, false);
            }
            log.follow(5);
            log.deleteBefore(3);
            FollowerReplica follower = new FollowerReplica(ID, log, 1, 5, new Bootstrap(ID, 1, null, () -> {}));

            apply(follower, new FetchResult(1, 4, 0, new EpochEnd(0, divergesAt)));
            apply(follower, new FetchResult(1, 4, 0, null));

            assertThat(log.startOffset()).isOne();
            assertThat(log.endOffset()).isOne();
        }
    }

    /** The batch is corrupt, or was read from a deposed leader's log after that had been truncated. */
    @ParameterizedTest
    @ValueSource(ints = {2, 1 << 30})
    void aBatchFromALaterLeaderEpochThanTheLeadersIsRejected(int epoch) {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC())) {
            PartitionLog log = store.create(new TopicPartition("orders", 0), ID.topic(), LogConfig.of(Map.of()), 0);
            log.follow(0);
            FollowerReplica follower = new FollowerReplica(ID, log, 1, 0, new Bootstrap(ID, 1, null, () -> {}));
            replicate(follower, 1);

            assertThatThrownBy(() -> replicate(follower, epoch))
                    .isInstanceOf(KafkaException.class)
                    .hasMessageContaining("offset 1 with leader epoch " + epoch);
            assertThat(follower.progress().position()).isEqualTo(new FetchPosition(1, 1, 1));

            replicate(follower, 1);
            assertThat(follower.progress().position()).isEqualTo(new FetchPosition(1, 2, 1));
        }
    }

    private static void replicate(FollowerReplica follower, int epoch) {
        FetchPosition position = follower.progress().position();
        MemoryRecords batch =
                MemoryRecords.withRecords(position.offset(), Compression.NONE, epoch, new SimpleRecord(new byte[1]));
        follower.apply(
                new ReplicateRequest.Part(ID, position, new FetchResult(0, 0, 0, null), batch.sizeInBytes()),
                batch.buffer());
    }

    private static void apply(FollowerReplica follower, FetchResult result) {
        follower.apply(
                new ReplicateRequest.Part(ID, follower.progress().position(), result, 0), ByteBuffer.allocate(0));
    }

    private static void diverge(FollowerReplica follower, long offset) {
        apply(follower, new FetchResult(0, 0, 0, new EpochEnd(0, offset)));
        assertThat(follower.log().endOffset()).isEqualTo(offset);
    }
}
