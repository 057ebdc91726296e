package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log without a readable {@code partition.metadata} keeps its records, and is reported only if it lacks some. */
class UnidentifiedLogTest {

    private static final Duration NEVER = Duration.ofDays(1);
    private static final LogStoreConfig CONFIG = new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER);
    private static final List<String> PAYMENTS = List.of("a", "b", "c", "d");

    @TempDir
    private Path directory;

    private ManualCommits threads;

    @ParameterizedTest
    @CsvSource({"one, false", "one, true", "two, false", "two, true"})
    void theJournalRestoresWhatAPowerFailureTook(String logDir, boolean isEmpty) throws IOException {
        LogStore crashed = open();
        Path log = produce(crashed, logDir);
        crash(crashed);
        keepFirstBatch(log);
        Files.delete(log.resolve(PartitionFolder.METADATA));
        if (isEmpty) {
            Files.createFile(log.resolve(PartitionFolder.METADATA));
        }

        for (int start = 0; start < 2; start++) {
            LogStore store = open();
            assertThat(Batches.values(reopen(store))).isEqualTo(PAYMENTS);
            assertThat(store.incompleteLogs()).isEmpty();
            assertThat(log.resolveSibling("journal-10000000001")).doesNotExist();
            crash(store);
        }
    }

    @Test
    void syncedRecordsThatAreMissingAreReportedByLaterStartsToo() throws IOException {
        Path log;
        try (LogStore store = open()) {
            log = produce(store, "one");
        }
        keepFirstBatch(log);

        for (int start = 0; start < 2; start++) {
            Files.delete(log.resolve(PartitionFolder.METADATA));
            try (LogStore store = open()) {
                assertThat(Batches.values(reopen(store))).containsExactly("a");
                assertThat(store.incompleteLogs()).containsExactly(PARTITION);
            }
        }
    }

    /** In a cluster, the directory may be that of an earlier topic with the same name. */
    @Test
    void theControllerDoesNotRelyOnTheLog() throws IOException {
        try (LogStore store = open()) {
            Files.delete(produce(store, "one").resolve(PartitionFolder.METADATA));
        }

        try (LogStore store = open()) {
            assertThat(Batches.values(reopen(store))).isEqualTo(PAYMENTS);
            assertThat(store.lostPartitions()).containsExactly(PARTITION);
        }
    }

    private LogStore open() {
        threads = new ManualCommits();
        LogDirs dirs = LogDirs.of(directory.resolve("one"), directory.resolve("two"));
        return LogStore.open(dirs, CONFIG, Clock.systemUTC(), threads);
    }

    private static PartitionLog reopen(LogStore store) {
        return store.reopen(List.of(PARTITION), ID, LogConfig.defaults()).getFirst();
    }

    /** Returns the log's directory. Only the first record is synced in the segment; the journal has the others. */
    private Path produce(LogStore store, String logDir) {
        store.cordon(Set.of(directory.resolve(logDir.equals("one") ? "two" : "one")));
        SegmentedLog log = (SegmentedLog) store.create(PARTITION, ID, LogConfig.defaults(), 0);
        log.dir().checkpoint().run();
        for (String payment : PAYMENTS) {
            log.append(Batches.of(payment), Origin.CLIENT, 0, true);
            log.requestDurable();
            log.dir().groupCommit().runPending();
            threads.awaitExecutors();
        }
        assertThat(log.flush().syncedOffset()).isEqualTo(1);
        return log.folder();
    }

    private static void crash(LogStore store) {
        store.logs().forEach(log -> ((SegmentedLog) log).abandon());
        store.dirSet().release();
    }

    private static void keepFirstBatch(Path log) throws IOException {
        try (FileChannel segment = FileChannel.open(new PartitionFolder(log).log(0), StandardOpenOption.WRITE)) {
            segment.truncate(Batches.of("a").sizeInBytes());
        }
    }
}
