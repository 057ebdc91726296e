package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.journal.Journal;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Crashes at the moments that the replication simulation has found dangerous. */
class CrashRecoveryTest {

    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long PRODUCER = 7;
    /** Nothing happens in the background. */
    private static final LogStoreConfig CONFIG = new LogStoreConfig(
            Map.of(), Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1), 0, Journal.MIN_BYTES);

    private final CompactedStore.HandClock clock = new CompactedStore.HandClock();
    private final SimulatedDisk disk = new SimulatedDisk(clock::millis);
    private LogStore store = LogStore.open(disk.mount("crash-recovery"), CONFIG, clock);
    private SegmentedLog log = create();

    @AfterEach
    void close() {
        store.close();
    }

    private SegmentedLog create() {
        LogConfig config =
                LogConfig.of(Map.of("segment.ms", Long.toString(10 * DAY), "retention.ms", Long.toString(7 * DAY)));
        return (SegmentedLog) store.create(CompactedStore.TABLE, CompactedStore.ID, config, 0);
    }

    private void kill() {
        disk.unmount();
        store.dirSet().release();
    }

    private void start() {
        store = LogStore.open(disk.mount("crash-recovery"), CONFIG, clock);
    }

    private void restart() {
        kill();
        start();
        log = create();
    }

    private MemoryRecords record(String value) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(clock.millis(), Utils.utf8(value)));
    }

    private void append(String value) {
        log.append(record(value), Origin.CLIENT, 0, false);
    }

    private void appendAfterRoll(String value) {
        clock.step(11 * DAY);
        append(value);
    }

    private void checkpoint() throws IOException {
        log.checkpoint().write();
        log.dir().checkpoint().write(Map.of());
    }

    private void truncateFirstSegment(int bytes) throws IOException {
        try (FileChannel file = FileChannel.open(log.files().folder().log(0), StandardOpenOption.WRITE)) {
            file.truncate(bytes);
        }
    }

    @Test
    void theNodesDefaultRetentionDoesNotApplyBeforeTheTopicIsKnown() {
        append("old");
        appendAfterRoll("new");
        kill();
        start();
        store.applyRetention();
        assertThat(store.log(CompactedStore.TABLE).orElseThrow().startOffset()).isZero();

        log = create();
        store.applyRetention();
        assertThat(log.startOffset()).isOne();
    }

    @Test
    void aSegmentThatOutlivesTheEndOfThePreviousOneIsSetAsideEachTime() throws IOException {
        append("kept");
        int kept = (int) log.size();
        for (int crash = 0; crash < 2; crash++) {
            append("lost");
            appendAfterRoll("after the hole");
            truncateFirstSegment(kept);
            restart();
            assertThat(LogFixture.values(log)).isEqualTo(Map.of(0L, "kept"));
            assertThat(log.endOffset()).isOne();
            clock.step(-11 * DAY);
        }
    }

    @Test
    void aFollowerKeepsItsLastBatchAfterAGapWithinOneFetch() {
        ByteBuffer fetched = ByteBuffer.allocate(1024);
        for (long offset : List.of(0L, 5L)) {
            SimpleRecord record = new SimpleRecord(clock.millis(), Utils.utf8("value"));
            fetched.put(MemoryRecords.withRecords(offset, Compression.NONE, 0, record)
                    .buffer());
        }
        log.appendAsReplica(MemoryRecords.readableRecords(fetched.flip()), false);
        log.flush().sync();
        restart();
        assertThat(LogFixture.values(log)).containsOnlyKeys(0L, 5L);
    }

    @Test
    void aSegmentThatWasRolledAtTheRecoveryPointExpiresByItsLastRecord() throws IOException {
        append("first");
        store.close();
        start();
        log = create();
        clock.step(6 * DAY);
        append("last");
        checkpoint();
        clock.step(5 * DAY);
        append("in the next segment");
        restart();

        store.applyRetention();
        assertThat(LogFixture.values(log)).containsValue("last");
    }

    @Test
    void aProducerSnapshotFromBeforeDeletedSegmentsDoesNotReopenItsTransaction() throws IOException {
        log.append(LogFixture.transactional(PRODUCER, 0, "data"), Origin.CLIENT, 0, false, Verification.NOT_REQUIRED);
        appendAfterRoll("second segment");
        checkpoint();
        log.append(LogFixture.marker(PRODUCER, ControlRecordType.COMMIT), Origin.COORDINATOR, 0, false);
        appendAfterRoll("third segment");
        store.applyRetention();
        restart();

        assertThat(log.startOffset()).isEqualTo(3);
        assertThat(log.lastStableOffset()).isEqualTo(4);
    }

    @Test
    void aProducerOfOldRecordsExpiresByTheTimeOfItsWrite() {
        Supplier<MemoryRecords> batch = () -> MemoryRecords.withIdempotentRecords(
                Compression.NONE, PRODUCER, (short) 0, 0, new SimpleRecord(clock.millis() - 2 * DAY, new byte[1]));
        log.append(batch.get(), Origin.CLIENT, 0, false);
        restart();
        store.applyRetention();
        assertThat(log.append(batch.get(), Origin.CLIENT, 0, false).duplicate()).isTrue();

        clock.step(DAY + 1);
        store.applyRetention();
        assertThat(log.producerCount()).isZero();
    }

    @Test
    void theJournalDoesNotRestoreARemovedReplicaIntoItsSuccessor() throws InterruptedException {
        // The first writes go to the segment, until the journal's file is ready.
        while (log.flush().syncedOffset() == log.endOffset()) {
            log.awaitDurable(
                    log.append(record("removed"), Origin.CLIENT, 0, true).lastOffset() + 1);
        }
        store.delete(CompactedStore.TABLE);
        log = create();
        restart();
        assertThat(log.endOffset()).isZero();
    }

    @Test
    void aFollowerThatHasLostAllSegmentsAcceptsTheLeadersOlderEpochs() throws IOException {
        log.append(record("of epoch 5"), Origin.CLIENT, 5, false);
        checkpoint();
        Files.delete(log.files().folder().log(0));
        restart();

        MemoryRecords older = record("of epoch 2");
        older.batches().forEach(batch -> batch.setPartitionLeaderEpoch(2));
        assertThat(log.appendAsReplica(older, false)).isOne();
    }

    @Test
    void aFollowerWhoseLogIsEmptiedAfterDeleteRecordsAcceptsTheLeadersOlderEpochs() throws IOException {
        for (int epoch : List.of(2, 2, 5)) {
            log.append(record("of epoch " + epoch), Origin.CLIENT, epoch, false);
        }
        checkpoint();
        log.deleteBefore(1);
        truncateFirstSegment(0);
        restart();

        MemoryRecords older = MemoryRecords.withRecords(1, Compression.NONE, 2, new SimpleRecord(new byte[1]));
        assertThat(log.appendAsReplica(older, false)).isEqualTo(2);
        assertThat(log.leaderEpoch()).isEqualTo(2);
    }

    @Test
    void aCrashWhileTheTransactionIndexIsRebuiltLeavesTheOldOneOrTheNewOne() throws IOException {
        for (int changes = 1; changes < 8; changes++) {
            SimulatedDisk other = new SimulatedDisk(clock::millis);
            Path file = other.mount("index").resolve("0.txnindex");
            List<AbortedTransactions.Entry> entries = List.of(new AbortedTransactions.Entry(PRODUCER, 0, 1, 2));
            AbortedTransactions index = new AbortedTransactions(file);
            index.add(entries.getFirst());
            index.flush();
            index.suspect(new AbortedTransactions.Witness() {
                @Override
                public boolean confirms(List<AbortedTransactions.Entry> stored) {
                    return false;
                }

                @Override
                public List<AbortedTransactions.Entry> replay() {
                    return entries;
                }
            });
            other.failAfter(changes, () -> {});
            assertThat(index.isEmpty()).isFalse();

            assertThat(new AbortedTransactions(other.mount("index").resolve("0.txnindex")).isEmpty())
                    .as("after %d changes", changes)
                    .isFalse();
        }
    }
}
