package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes fail after records were acknowledged through the journal. */
@Timeout(120)
class FailedSyncRecoveryTest {

    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path directory;

    private final ManualCommits threads = new ManualCommits();
    private final List<String> acknowledged = new ArrayList<>();

    @Test
    void recordsThatOnlyThePageCacheHasAreWrittenAgainBeforeTheJournalIsDeleted() throws Exception {
        try (ThinDisk disk = ThinDisk.mount(directory)) {
            Path logs = disk.path().resolve("logs");
            try (LogStore store = open(logs)) {
                SegmentedLog log = journaledLog(store);
                disk.fillPool();
                for (int i = 0; i < 40; i++) {
                    commit(log, i + "x".repeat(10_000));
                }
                log.flush().sync();
                assertThat(log.availability().reason()).get().asString().contains("cannot be synced to disk");
            }
            disk.freePool();

            assertRecovered(logs);
            assertThat(logs).isDirectoryNotContaining("glob:**journal-*");
            disk.dropCaches();
            assertRecovered(logs);
        }
    }

    @Test
    void aJournalThatCannotBeWrittenIsReportedAndTheSegmentsTakeOver() {
        try (LogStore store = open(directory)) {
            SegmentedLog log = journaledLog(store);
            commit(log, "journaled");
            assertThat(store.troubles()).isEmpty();
            while (store.troubles().isEmpty()) {
                append(log, "interrupted");
                // A commit that runs on this thread closes the journal's channel.
                Thread.currentThread().interrupt();
                log.commit();
                assertThat(Thread.interrupted()).isTrue();
                log.dir().groupCommit().runPending();
            }
            commit(log, "after");

            assertThat(store.troubles()).singleElement().satisfies(trouble -> {
                assertThat(trouble.isOffline()).isFalse();
                assertThat(trouble.reason()).contains("journal-10000000001 cannot be written", "restart");
            });
        }
        assertRecovered(directory);
    }

    private LogStore open(Path logs) {
        LogStoreConfig settings = new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER, 0, 8 << 20);
        return LogStore.open(LogDirs.of(logs), settings, Clock.systemUTC(), threads);
    }

    /** The first commit has the journal created. */
    private SegmentedLog journaledLog(LogStore store) {
        SegmentedLog log = (SegmentedLog) store.create(PARTITION, ID, LogConfig.defaults(), 0);
        commit(log, "first");
        threads.awaitExecutors();
        return log;
    }

    private void append(SegmentedLog log, String value) {
        log.append(LogFixture.plain(Compression.NONE, value), Origin.CLIENT, 0, true);
        acknowledged.add(value);
    }

    private void commit(SegmentedLog log, String value) {
        append(log, value);
        log.commits().request();
        log.dir().groupCommit().runPending();
        assertThat(log.flush().durableOffset()).isEqualTo(acknowledged.size());
    }

    private void assertRecovered(Path logs) {
        try (LogStore store = LogFixture.open(logs)) {
            assertThat(LogFixture.values(store.log(PARTITION).orElseThrow()).values())
                    .containsExactlyElementsOf(acknowledged);
            assertThat(store.lostPartitions()).isEmpty();
            assertThat(store.troubles()).isEmpty();
        }
    }
}
