package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.CompactedStore.HandClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that a log has lost is rebuilt or reported, and never taken for an empty one. */
class MissingLogFilesTest {

    private final HandClock clock = new HandClock();

    @TempDir
    private Path directory;

    /** Commits offset 0, and aborts offsets 2 and 4. */
    @BeforeEach
    void write() throws Exception {
        try (CompactedStore node = open()) {
            PartitionLog log = node.table();
            node.put(log, 7, 0, "balance", "committed");
            node.end(log, 7, ControlRecordType.COMMIT);
            abort(node, log, 8);
            abort(node, log, 9);
        }
    }

    /** @param keptBytes -1 to delete the file; an entry has 34 bytes */
    @ParameterizedTest
    @CsvSource({"-1, false", "-1, true", "0, false", "0, true", "34, false", "34, true", "50, false", "50, true"})
    void lostIndexEntriesAreRebuiltEvenIfTheLogIsWrittenFirst(int keptBytes, boolean crashed) throws Exception {
        Path index = files(".txnindex").getFirst();
        if (keptBytes < 0) {
            Files.delete(index);
        } else {
            Files.write(index, Arrays.copyOf(Files.readAllBytes(index), keptBytes));
        }
        if (crashed) {
            Files.delete(directory.resolve(".kafka_cleanshutdown"));
        }
        try (CompactedStore node = open()) {
            abort(node, node.table(), 10);
        }
        try (CompactedStore node = open()) {
            assertThat(aborted(node.table())).containsExactly(2L, 4L, 6L);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void abortedTransactionsAreFoundAgainIfAllIndexFilesAreDeleted(boolean sealed, boolean crashed) throws Exception {
        if (sealed) {
            try (CompactedStore node = open()) {
                node.write(node.table(), 100, number -> "key-" + number);
            }
        }
        for (String suffix : List.of(".index", ".timeindex", ".txnindex", TransactionIndexCount.SUFFIX, ".snapshot")) {
            delete(suffix);
        }
        if (crashed) {
            Files.delete(directory.resolve(".kafka_cleanshutdown"));
        }
        try (CompactedStore node = open()) {
            // Rebuilds the offset index, whose absence is the evidence.
            node.table().read(0, 1000, node.table().endOffset(), true);
        }
        try (CompactedStore node = open()) {
            assertThat(aborted(node.table())).containsExactly(2L, 4L);
        }
    }

    @Test
    void aRebuildCanBeRequestedOnAFullDisk(@TempDir Path mount) throws Exception {
        delete(".txnindex");
        delete(TransactionIndexCount.SUFFIX);
        Path copy = mount.resolve("store");
        try (TinyDisk disk = TinyDisk.mount(mount, 40 << 20)) {
            CompactedStore.copy(directory, copy);
            disk.fill(0);
            // A start would first make room by deleting the clean shutdown marker.
            LostIndexes.requestRebuild(new PartitionFolder(copy.resolve(CompactedStore.TABLE.toString())), 0);
            try (LogStore store = LogFixture.open(copy)) {
                assertThat(aborted(store.log(CompactedStore.TABLE).orElseThrow()))
                        .containsExactly(2L, 4L);
            }
        }
    }

    @Test
    void anOrdinaryRestartRequestsNoRebuild() throws Exception {
        try (CompactedStore node = open()) {
            node.write(node.table(), 100, number -> "key-" + number);
        }
        open().close();
        assertThat(files(TransactionIndexCount.SUFFIX)).hasSize(1);
    }

    @Test
    void compactionWithoutTheIndexKeepsTheCommittedValue() throws Exception {
        delete(".txnindex");
        try (CompactedStore node = open()) {
            PartitionLog log = node.table();
            node.fill(log);
            node.clean();
            assertThat(CompactedStore.tableOf(log)).containsEntry("balance", "committed");
        }
    }

    @Test
    void theIndexOfACompactedSegmentIsRebuilt() throws Exception {
        List<Long> expected;
        try (CompactedStore node = open()) {
            PartitionLog log = node.table();
            node.fill(log);
            node.clean();
            expected = aborted(log);
        }
        delete(".txnindex");
        try (CompactedStore node = open()) {
            assertThat(aborted(node.table())).isNotEmpty().isEqualTo(expected);
        }
    }

    @Test
    void anIndexOfAnEarlierReleaseIsCoveredOnceItHasBeenRead() throws Exception {
        for (String suffix : List.of(TransactionIndexCount.SUFFIX, ".txnindex")) {
            delete(suffix);
            try (CompactedStore node = open()) {
                assertThat(aborted(node.table())).containsExactly(2L, 4L);
            }
        }
    }

    @Test
    void anIndexThatIsRemovedWhileInUseFailsTheRead() throws Exception {
        try (CompactedStore node = open()) {
            SegmentedLog log = (SegmentedLog) node.table();
            assertThat(aborted(log)).containsExactly(2L, 4L);
            delete(".txnindex");
            log.files().segments().first().aborted().release();

            assertThatThrownBy(() -> log.readCommitted(0, 1000, log.endOffset(), true))
                    .hasMessageContaining("has lost 2 entries");
            assertThat(log.replica().damagedFrom()).hasValue(0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aMissingSealedSegmentIsReportedAtEveryStart(int segment) throws Exception {
        try (CompactedStore node = open()) {
            node.write(node.table(), 100, number -> "key-" + number);
        }
        assertThat(files(".log")).hasSizeGreaterThan(2);
        Files.delete(files(".log").get(segment));
        for (int start = 0; start < 2; start++) {
            try (LogStore store = LogFixture.open(directory)) {
                assertThat(store.incompleteLogs()).containsExactly(CompactedStore.TABLE);
                store.markIncompleteLogsReported();
            }
        }
    }

    /** The intact replicas would follow the log start offset. */
    @ParameterizedTest
    @ValueSource(strings = {"first emptied", "second emptied", "second missing"})
    void retentionPassesLostRecordsOnlyOnceTheyHaveExpired(String loss) throws Exception {
        long day = 86_400_000;
        String[] config = {"cleanup.policy", "delete", "retention.ms", Long.toString(day)};
        try (CompactedStore node = open()) {
            PartitionLog log = node.table(config);
            node.fill(log);
            clock.step(loss.startsWith("second") ? 2 * day : 0);
            node.fill(log);
            node.fill(log);
        }
        Path segment = files(".log").get(loss.startsWith("first") ? 0 : 1);
        long lostFrom = Long.parseLong(segment.getFileName().toString().replace(".log", ""));
        Files.delete(segment);
        if (loss.endsWith("emptied")) {
            Files.createFile(segment);
            // The start then reads all segments, and finds where each really ends.
            Files.write(files(".log").getLast(), new byte[0]);
        }

        try (CompactedStore node = open()) {
            SegmentedLog log = (SegmentedLog) node.table(config);
            LogRetention.apply(log, 0, clock.millis());
            assertThat(log.startOffset()).isLessThanOrEqualTo(lostFrom);
            assertThat(log.replica().damagedFrom()).hasValue(lostFrom);

            LogRetention.apply(log, 0, clock.millis() + 2 * day);
            assertThat(log.startOffset()).isEqualTo(log.endOffset());
            assertThat(log.replica().damagedFrom()).isEmpty();
        }
    }

    @Test
    void theSegmentsAreListedAgainAsSoonAsTheyAreCompactedOrDeleted() throws Exception {
        try (CompactedStore node = open()) {
            SegmentedLog log = (SegmentedLog) node.table();
            node.write(log, 100, number -> "key-" + number);
            node.clean();
            List<Long> listed = SegmentManifest.listed(log.files().folder());
            assertThat(listed).hasSize(log.segments() - 1);

            LogRetention.apply(log, listed.get(1), clock.millis());
            assertThat(SegmentManifest.listed(log.files().folder())).isEqualTo(listed.subList(1, listed.size()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSegmentThatIsPutBackHasItsAbortedTransactions(boolean wasShort) throws Exception {
        try (CompactedStore node = open()) {
            node.write(node.table(), 100, number -> "key-" + number);
        }
        Path segment = files(".log").getFirst();
        byte[] whole = Files.readAllBytes(segment);
        Files.delete(segment);
        if (wasShort) {
            Files.write(segment, Arrays.copyOf(whole, 100));
        }
        try (LogStore store = LogFixture.open(directory)) {
            assertThat(aborted(store.log(CompactedStore.TABLE).orElseThrow())).isEmpty();
            store.markIncompleteLogsReported();
        }

        Files.write(segment, whole);

        try (LogStore store = LogFixture.open(directory)) {
            assertThat(aborted(store.log(CompactedStore.TABLE).orElseThrow())).containsExactly(2L, 4L);
            assertThat(store.incompleteLogs()).isEmpty();
        }
    }

    @Test
    void aSegmentThatIsEmptiedWhileInUseKeepsItsIndex() throws Exception {
        try (CompactedStore node = open()) {
            node.write(node.table(), 100, number -> "key-" + number);
        }
        Path index = files(".txnindex").getFirst();
        byte[] entries = Files.readAllBytes(index);
        try (LogStore store = LogFixture.open(directory)) {
            Files.write(files(".log").getFirst(), new byte[0]);
            assertThat(aborted(store.log(CompactedStore.TABLE).orElseThrow())).isEmpty();
        }
        assertThat(index).hasBinaryContent(entries);
    }

    @Test
    void aLogWhoseActiveSegmentIsRemovedGoesOfflineAtTheNextCheckpoint() throws Exception {
        try (CompactedStore node = open()) {
            SegmentedLog log = (SegmentedLog) node.table();
            node.put(log, "key", "before");
            delete(".log");

            try {
                log.checkpoint().write();
            } catch (KafkaStorageException _) {
                // Not thrown if the periodic checkpoint came first.
            }

            assertThatThrownBy(() -> node.put(log, "key", "after")).hasMessageContaining("has lost its active segment");
        }
    }

    private CompactedStore open() {
        return new CompactedStore(directory, clock);
    }

    private static void abort(CompactedStore node, PartitionLog log, long producer) {
        node.put(log, producer, 0, "balance", "aborted");
        node.end(log, producer, ControlRecordType.ABORT);
    }

    private static List<Long> aborted(PartitionLog log) {
        return log.abortedTransactions(0, log.endOffset()).stream()
                .map(AbortedTransaction::firstOffset)
                .toList();
    }

    private void delete(String suffix) throws IOException {
        assertThat(files(suffix)).isNotEmpty();
        for (Path file : files(suffix)) {
            Files.delete(file);
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve(CompactedStore.TABLE.toString()))) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
