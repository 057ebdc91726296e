package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Appended;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.journal.JournalReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Truncation of a log whose last records the new leader does not have. */
@Timeout(60)
class LogTruncationTest {

    @TempDir
    private Path directory;

    private LogStore store;
    private SegmentedLog log;

    @BeforeEach
    void open() {
        store = LogFixture.open(directory.resolve("store"));
        log = (SegmentedLog) store.create(LogFixture.PARTITION, LogFixture.ID, LogFixture.config(), 0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private long append(int epoch, String... values) {
        return log.append(Batches.of(values), Origin.CLIENT, epoch, false).lastOffset();
    }

    /** Appends until the journal holds records that the log's own segments could lose. */
    private void awaitJournal() throws InterruptedException {
        do {
            log.append(Batches.of("first"), Origin.CLIENT, 0, true);
            log.awaitDurable(log.endOffset());
        } while (log.flush().syncedOffset() == log.flush().durableOffset());
    }

    private PartitionLog reopen() {
        store.close();
        store = LogFixture.open(directory.resolve("store"));
        log = (SegmentedLog) store.log(LogFixture.PARTITION).orElseThrow();
        log.reconfigure(LogFixture.config());
        return log;
    }

    @Test
    void theLogIsReadableAndWritableAfterTruncationAtAnyOffset() {
        for (int offset = 0; offset <= 30; offset++) {
            log.restartAt(0);
            for (int i = 0; i < 30; i++) {
                append(0, "a long value, so that there are several segments " + i);
            }
            assertThat(log.segments()).isGreaterThan(3);
            assertThat(log.truncateTo(offset)).isEqualTo(offset);
            assertThat(log.flush().durableOffset())
                    .isEqualTo(log.highWatermark())
                    .isEqualTo(offset);
            append(1, "new");
            List<String> values = Batches.values(log);
            assertThat(values).hasSize(offset + 1).endsWith("new");
            assertThat(Batches.values(reopen())).isEqualTo(values);
        }
    }

    @Test
    void aBatchThatSpansTheTruncationOffsetIsRemovedEntirely() {
        append(0, "0", "1");
        append(0, "2", "3", "4");
        assertThat(log.truncateTo(4)).isEqualTo(2);
        assertThat(Batches.values(log)).containsExactly("0", "1");
        assertThatThrownBy(() -> log.read(3, 100, 10, true)).isInstanceOf(OffsetOutOfRangeException.class);
    }

    @Test
    void aLogCanRestartBelowAndAboveItsOffsets() {
        append(3, "0", "1", "2");
        log.append(
                Batches.transactional(9, 0, "open"),
                Origin.CLIENT,
                3,
                false,
                log.producers().verify(9, (short) 0, 0, false));
        log.restartAt(5_000_000_000L);
        assertThat(log.startOffset())
                .isEqualTo(log.endOffset())
                .isEqualTo(log.lastStableOffset())
                .isEqualTo(5_000_000_000L);
        assertThat(log.leaderEpoch()).isEqualTo(-1);
        append(4, "there");
        assertThat(log.lastStableOffset()).isEqualTo(5_000_000_001L);
        log.deleteBefore(5_000_000_001L);
        assertThat(log.truncateTo(40)).isEqualTo(40);
        assertThat(reopen().startOffset()).isEqualTo(log.endOffset()).isEqualTo(40);
        append(5, "here");
        assertThat(Batches.values(log)).containsExactly("here");
    }

    @Test
    void waitersForTruncatedRecordsAreNotified() throws Exception {
        append(0, "stays");
        // Pretend that a flush is queued, so that the record does not become durable before the truncation.
        log.flush().isQueued.set(true);
        log.append(Batches.of("goes"), Origin.CLIENT, 0, true);
        AtomicBoolean notified = new AtomicBoolean();
        assertThat(log.whenDurable(2, () -> notified.set(true))).isTrue();
        CompletableFuture<Void> waited = new CompletableFuture<>();
        Thread waiting = Thread.ofPlatform().start(() -> {
            try {
                log.awaitDurable(2);
                waited.complete(null);
            } catch (InterruptedException | RuntimeException e) {
                waited.completeExceptionally(e);
            }
        });
        while (waiting.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        log.truncateTo(1);
        assertThat(notified).isTrue();
        assertThatThrownBy(waited::get).hasCauseInstanceOf(NotLeaderOrFollowerException.class);
    }

    @Test
    void awaitingATruncatedOffsetFailsAtOnce() {
        append(0, "0", "1");
        log.truncateTo(0);
        assertThatThrownBy(() -> log.awaitDurable(2))
                .isInstanceOf(NotLeaderOrFollowerException.class)
                .hasMessageContaining("orders-3");
        assertThat(log.whenDurable(2, () -> {})).isFalse();
    }

    /** A retry must not be answered with the offsets of a batch that was truncated. */
    @Test
    void anIdempotentProducerContinuesAfterATruncation() {
        for (int i = 0; i < 6; i++) {
            log.append(Batches.idempotent(7, 0, i, "value " + i), Origin.CLIENT, 0, false);
        }
        log.checkpoint().remember(log.endOffset());
        log.truncateTo(3);
        Appended retry = log.append(Batches.idempotent(7, 0, 3, "value 3"), Origin.CLIENT, 1, false);
        assertThat(retry.duplicate()).isFalse();
        assertThat(retry.firstOffset()).isEqualTo(3);
        assertThat(log.append(Batches.idempotent(7, 0, 2, "value 2"), Origin.CLIENT, 1, false)
                        .duplicate())
                .isTrue();
        assertThat(Batches.values(reopen())).containsExactly("value 0", "value 1", "value 2", "value 3");
        assertThat(log.append(Batches.idempotent(7, 0, 4, "value 4"), Origin.CLIENT, 1, false)
                        .duplicate())
                .isFalse();
    }

    /** Once the log has grown back, a producer snapshot from before the truncation would look valid. */
    @Test
    void producerSnapshotsAfterTheTruncationOffsetAreDiscarded() throws Exception {
        for (int i = 0; i < 6; i++) {
            log.append(Batches.idempotent(7, 0, i, "value " + i), Origin.CLIENT, 0, false);
        }
        log.checkpoint().complete();
        log.truncateTo(3);
        append(1, "3", "4", "5", "6");
        log.dir().checkpoint().run();
        try (LogStore started = LogFixture.open(copy("killed"))) {
            PartitionLog recovered = started.log(LogFixture.PARTITION).orElseThrow();
            assertThat(recovered
                            .append(Batches.idempotent(7, 0, 3, "value 3"), Origin.CLIENT, 1, false)
                            .duplicate())
                    .isFalse();
        }
    }

    @Test
    void transactionStateIsRestoredToTheTruncationOffset() {
        log.append(
                Batches.transactional(9, 0, "aborted"),
                Origin.CLIENT,
                0,
                false,
                log.producers().verify(9, (short) 0, 0, false));
        log.append(Batches.marker(9, ControlRecordType.ABORT), Origin.COORDINATOR, 0, false);
        log.append(
                Batches.transactional(9, 1, "open"),
                Origin.CLIENT,
                0,
                false,
                log.producers().verify(9, (short) 0, 1, false));
        log.append(Batches.marker(9, ControlRecordType.ABORT), Origin.COORDINATOR, 0, false);
        assertThat(log.abortedTransactions(0, 4)).hasSize(2);
        log.truncateTo(3);
        assertThat(log.abortedTransactions(0, 4)).hasSize(1);
        assertThat(log.lastStableOffset()).isEqualTo(2);
        log.truncateTo(1);
        assertThat(log.abortedTransactions(0, 4)).isEmpty();
        assertThat(log.lastStableOffset()).isZero();
    }

    @Test
    void leaderEpochsAfterTheTruncationOffsetAreRemoved() {
        append(1, "0");
        append(2, "1");
        log.lead(3);
        log.truncateTo(2);
        assertThat(log.leaderEpoch()).as("epoch 3 never had a record").isEqualTo(2);
        log.truncateTo(1);
        assertThat(log.leaderEpoch()).isEqualTo(1);
        log.truncateTo(0);
        assertThat(log.leaderEpoch()).isEqualTo(-1);
    }

    /** The journal has records of epoch 3 after the truncation point. The log has fewer records, of epoch 4, there. */
    @Test
    void truncatedRecordsDoNotReappearAfterLaterAppends() throws Exception {
        awaitJournal();
        long base = log.endOffset();
        for (int i = 0; i < 10; i++) {
            log.append(Batches.of("old " + i), Origin.CLIENT, 3, true);
            log.awaitDurable(log.endOffset());
        }
        Path before = copy("before");
        log.truncateTo(base + 4);
        assertThat(valuesAfterStart(copy("cut"), base)).containsExactly("old 0", "old 1", "old 2", "old 3");
        append(4, "new 0");
        append(4, "new 1");
        log.flush().sync();
        List<String> expected = List.of("old 0", "old 1", "old 2", "old 3", "new 0", "new 1");
        Path withoutMarker = copy("without the truncation marker in its journal");
        assertThat(valuesAfterStart(copy("appended"), base)).isEqualTo(expected);
        for (Path file : journal(withoutMarker)) {
            Files.delete(file);
        }
        for (Path file : journal(before)) {
            Files.copy(file, withoutMarker.resolve(file.getFileName()));
        }
        assertThat(valuesAfterStart(withoutMarker, base)).isEqualTo(expected);
    }

    @Test
    void recordsTruncatedInAnotherDirectoryDoNotReappearWhenTheLogMovesBack() throws Exception {
        Path one = directory.resolve("store/one");
        Path two = directory.resolve("store/two");
        store.close();
        store = LogStore.open(LogDirs.of(one, two), LogStoreConfig.standard(), Clock.systemUTC());
        log = (SegmentedLog) store.create(LogFixture.PARTITION, LogFixture.ID, LogFixture.config(), 0);
        awaitJournal();
        Path first = log.folder().getParent();
        move(first.equals(one) ? two : one);
        log.truncateTo(1);
        move(first);
        try (LogStore started = LogFixture.open(copy("killed").resolve(first.getFileName()))) {
            assertThat(started.log(LogFixture.PARTITION).orElseThrow().endOffset())
                    .isEqualTo(1);
        }
    }

    private void move(Path to) {
        Path from = log.folder();
        store.move(LogFixture.PARTITION, to);
        while (!log.folder().startsWith(to) || Files.exists(from)) {
            Thread.onSpinWait();
        }
    }

    /** Such an entry would follow the truncation marker, as if it had been written after the truncation. */
    @Test
    void nothingIsJournaledBetweenTheTruncationMarkerAndTheTruncation() throws Exception {
        awaitJournal();
        append(0, "not journaled yet");
        long end = log.endOffset();
        log.flush().beginTruncation(end - 1);
        log.awaitDurable(end);
        assertThat(JournalReplay.read(directory.resolve("store")).of(LogFixture.ID, LogFixture.PARTITION.partition()))
                .isNotEmpty()
                .allSatisfy(range -> assertThat(range.endOffset()).isLessThan(end));
    }

    private static List<Path> journal(Path where) throws IOException {
        try (var files = Files.list(where)) {
            return files.filter(file -> file.getFileName().toString().startsWith("journal-"))
                    .toList();
        }
    }

    /** Copies the store as a kill would leave it. */
    private Path copy(String name) throws IOException {
        Path copy = directory.resolve(name);
        LogFixture.copy(directory.resolve("store"), copy);
        return copy;
    }

    private static List<String> valuesAfterStart(Path where, long from) {
        try (LogStore started = LogFixture.open(where)) {
            return Batches.values(started.log(LogFixture.PARTITION).orElseThrow(), from, 1 << 20);
        }
    }
}
