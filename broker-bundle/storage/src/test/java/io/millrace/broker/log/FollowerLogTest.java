package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.CompactedStore.HandClock;
import io.millrace.broker.log.PartitionLog.EpochEnd;
import io.millrace.broker.log.PartitionLog.Origin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower's log copies its leader's log byte for byte. */
@Timeout(60)
class FollowerLogTest {

    @TempDir
    private Path directory;

    private CompactedStore leaderStore;
    private PartitionLog leader;
    private LogStore store;

    @BeforeEach
    void open() {
        leaderStore = new CompactedStore(directory.resolve("leader"), new HandClock());
        leader = leaderStore.table();
        store = LogFixture.open(directory.resolve("follower"));
    }

    @AfterEach
    void close() {
        leaderStore.close();
        store.close();
    }

    /** Uses one large segment, so that the gaps from compaction are in the active segment. */
    private PartitionLog follower() {
        return store.create(
                CompactedStore.TABLE,
                CompactedStore.ID,
                LogConfig.of(Map.of("cleanup.policy", "compact", "index.interval.bytes", "100")),
                0);
    }

    /** Creates a log without compaction, for either side. */
    private static PartitionLog plain(LogStore store, String... config) {
        Map<String, String> settings = CompactedStore.small(config);
        settings.put("cleanup.policy", "delete");
        return store.create(new TopicPartition("plain", 0), LogFixture.ID, LogConfig.of(settings), 0);
    }

    private void compactLeader() throws InterruptedException {
        leaderStore.write(leader, 60, i -> "key-" + i % 7);
        leaderStore.put(leader, 9, 0, "seven", "in a transaction");
        leaderStore.end(leader, 9, ControlRecordType.ABORT);
        leaderStore.write(leader, 40, i -> "key-" + i % 3);
        leaderStore.clean();
        assertThat(CompactedStore.records(leader)).hasSizeLessThan(60);
    }

    /** Returns the records that a fetch would return. */
    private static MemoryRecords fetch(PartitionLog from, long offset, int maxBytes) throws IOException {
        FileRecords slice = (FileRecords) from.read(offset, maxBytes, from.endOffset(), true);
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        slice.readInto(bytes, 0);
        return MemoryRecords.readableRecords(bytes);
    }

    private static byte[] bytes(PartitionLog log) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Segment segment : ((SegmentedLog) log).files().segments().all()) {
            all.writeBytes(Files.readAllBytes(segment.logFile()));
        }
        return all.toByteArray();
    }

    @Test
    void aCompactedLogIsTheSameOnBothSidesAfterEveryKill() throws Exception {
        compactLeader();
        PartitionLog follower = follower();
        int kills = 0;
        while (follower.endOffset() < leader.endOffset()) {
            long end = follower.appendAsReplica(fetch(leader, follower.endOffset(), 1), false);
            Path killed = directory.resolve("killed-" + kills++);
            LogFixture.copy(directory.resolve("follower"), killed);
            try (LogStore reopened = LogFixture.open(killed)) {
                PartitionLog recovered = reopened.log(CompactedStore.TABLE).orElseThrow();
                assertThat(recovered.endOffset()).isEqualTo(end);
                assertThat(bytes(recovered)).isEqualTo(bytes(follower));
            }
        }
        assertThat(kills).isGreaterThan(10);
        assertThat(bytes(follower)).isEqualTo(bytes(leader));
        assertThat(CompactedStore.records(follower)).isEqualTo(CompactedStore.records(leader));
        assertThat(follower.abortedTransactions(0, follower.endOffset()))
                .isEqualTo(leader.abortedTransactions(0, leader.endOffset()));
    }

    /** For example a partition directory from a Kafka cluster, or a backup. */
    @Test
    void aRestoredCompactedLogIsUnchangedAfterAKill() throws Exception {
        compactLeader();
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        long next = 0;
        for (boolean afterGap = false; !afterGap; ) {
            MemoryRecords batch = fetch(leader, next, 1);
            afterGap = batch.firstBatch().baseOffset() > next;
            next = batch.lastBatch().orElseThrow().nextOffset();
            backup.writeBytes(Utils.toArray(batch.buffer()));
        }
        Path file = ((SegmentedLog) follower()).files().segments().active().logFile();
        store.close();
        Files.write(file, backup.toByteArray());
        store = LogFixture.open(directory.resolve("follower"));
        assertThat(bytes(store.log(CompactedStore.TABLE).orElseThrow())).isEqualTo(backup.toByteArray());
        Path killed = directory.resolve("killed");
        LogFixture.copy(directory.resolve("follower"), killed);
        try (LogStore reopened = LogFixture.open(killed)) {
            assertThat(bytes(reopened.log(CompactedStore.TABLE).orElseThrow())).isEqualTo(backup.toByteArray());
        }
    }

    /** The journal has the records, and the log's own segment has lost them. */
    @Test
    void acknowledgedRecordsOfACompactedLogSurviveAPowerFailure() throws Exception {
        compactLeader();
        SegmentedLog follower = (SegmentedLog) follower();
        Path ownFile = follower.files().segments().active().logFile();
        // A power failure takes the whole segment only if none of it is synced.
        while (follower.endOffset() == 0 || follower.flush().syncedOffset() > 0) {
            follower.restartAt(0);
            while (follower.endOffset() < leader.endOffset()) {
                follower.appendAsReplica(fetch(leader, follower.endOffset(), 300), true);
                follower.awaitDurable(follower.endOffset());
            }
        }
        Path copy = directory.resolve("power");
        LogFixture.copy(directory.resolve("follower"), copy);
        Files.write(copy.resolve(directory.resolve("follower").relativize(ownFile)), new byte[0]);
        try (LogStore reopened = LogFixture.open(copy)) {
            PartitionLog recovered = reopened.log(CompactedStore.TABLE).orElseThrow();
            assertThat(recovered.endOffset()).isEqualTo(leader.endOffset());
            assertThat(bytes(recovered)).isEqualTo(bytes(leader));
        }
    }

    @Test
    void epochsTimestampsAndOversizedBatchesAreCopiedUnchanged() throws Exception {
        PartitionLog origin = plain(leaderStore.store, "segment.bytes", "100000");
        origin.append(Batches.at(1000, "of epoch 3", "too"), Origin.CLIENT, 3, false);
        origin.append(Batches.at(2000, "x".repeat(5000)), Origin.CLIENT, 3, false);
        origin.append(Batches.at(500, "of epoch 7"), Origin.CLIENT, 7, false);
        PartitionLog follower = plain(
                store,
                "max.message.bytes",
                "100",
                "message.timestamp.type",
                "LogAppendTime",
                "compression.type",
                "lz4");
        follower.appendAsReplica(fetch(origin, 0, 1 << 20), false);
        assertThat(bytes(follower)).isEqualTo(bytes(origin));
        assertThat(follower.segments()).isEqualTo(3);
        assertThat(follower.endOfEpoch(3)).isEqualTo(new EpochEnd(3, 3));
        assertThat(follower.leaderEpoch()).isEqualTo(7);
        assertThat(follower.maxTimestamp()).isEqualTo(origin.maxTimestamp());
    }

    @Test
    void batchesThatDoNotFollowTheLogAreRejectedWithoutChangingIt() throws Exception {
        PartitionLog origin = plain(leaderStore.store);
        for (String value : List.of("0", "1", "2")) {
            origin.append(Batches.of(value), Origin.CLIENT, 3, false);
        }
        PartitionLog follower = plain(store);
        follower.appendAsReplica(fetch(origin, 0, 1 << 20), false);
        assertThatThrownBy(() -> follower.appendAsReplica(fetch(origin, 1, 1 << 20), false))
                .isInstanceOf(InvalidRecordException.class)
                .hasMessageContaining("from 3 on");
        follower.lead(5);
        origin.append(Batches.of("3"), Origin.CLIENT, 4, false);
        assertThatThrownBy(() -> follower.appendAsReplica(fetch(origin, 3, 1 << 20), false))
                .isInstanceOf(InvalidRecordException.class)
                .hasMessageContaining("must be truncated");
        assertThat(follower.truncateTo(3)).isEqualTo(3);
        MemoryRecords damaged = fetch(origin, 3, 1 << 20);
        damaged.buffer().put(damaged.sizeInBytes() - 1, (byte) 'x');
        assertThatThrownBy(() -> follower.appendAsReplica(damaged, false)).isInstanceOf(CorruptRecordException.class);
        assertThat(follower.endOffset()).isEqualTo(3);
        follower.appendAsReplica(fetch(origin, 3, 1 << 20), false);
        assertThat(bytes(follower)).isEqualTo(bytes(origin));
    }

    /** DeleteRecords has moved the log start offset into a batch. A follower that starts there gets the whole batch. */
    @Test
    void aLogCanBeginWithinABatchOfItsLeader() throws Exception {
        PartitionLog origin = plain(leaderStore.store);
        origin.append(Batches.of("0", "1", "2", "3"), Origin.CLIENT, 0, false);
        origin.append(Batches.of("4"), Origin.CLIENT, 0, false);
        origin.deleteBefore(2);
        PartitionLog follower = plain(store);
        follower.restartAt(2);
        assertThat(follower.startOffset()).isEqualTo(follower.endOffset()).isEqualTo(2);
        follower.appendAsReplica(fetch(origin, 2, 1 << 20), true);
        follower.awaitDurable(5);
        follower.deleteBefore(2);
        assertThat(bytes(follower)).isEqualTo(bytes(origin));
        assertThat(Batches.values(follower)).containsExactly("2", "3", "4");
    }

    @Test
    void anEpochIsKnownBeforeItHasRecords() {
        PartitionLog log = plain(store);
        log.append(Batches.of("0", "1"), Origin.CLIENT, 1, false);
        log.lead(2);
        assertThat(log.leaderEpoch()).isEqualTo(2);
        assertThat(log.endOfEpoch(1)).isEqualTo(new EpochEnd(1, 2));
        log.lead(4);
        log.lead(5);
        assertThat(log.leaderEpoch()).isEqualTo(5);
        assertThat(log.endOfEpoch(1)).isEqualTo(new EpochEnd(1, 2));
        assertThat(log.endOfEpoch(4)).as("epoch 4 never had a record").isEqualTo(new EpochEnd(1, 2));
        assertThat(log.endOfEpoch(5)).isEqualTo(new EpochEnd(5, 2));
        assertThatThrownBy(() -> log.lead(4)).isInstanceOf(FencedLeaderEpochException.class);
        for (RecordBatch batch : log.read(0, 1 << 20, 2, true).batches()) {
            assertThat(batch.partitionLeaderEpoch()).isEqualTo(1);
        }
    }
}
