package io.millrace.broker.log;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Path;
import java.time.Clock;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingSyncsTest {

    @Test
    void theOldestSyncIsReportedFromFifteenSecondsUntilItEnds() {
        PendingSyncs syncs = new PendingSyncs();
        syncs.started("journal", 0);
        syncs.started("orders-0", SECONDS.toNanos(10));

        assertThat(syncs.stall(SECONDS.toNanos(14))).isEmpty();
        assertThat(syncs.stall(SECONDS.toNanos(15))).get().asString().contains("for 15 s");
        assertThat(syncs.stall(SECONDS.toNanos(40))).get().asString().contains("for 40 s");
        syncs.ended("journal");
        assertThat(syncs.stall(SECONDS.toNanos(40))).get().asString().contains("for 30 s");
        syncs.ended("orders-0");
        assertThat(syncs.stall(SECONDS.toNanos(40))).isEmpty();
    }

    @Test
    void aStoreReportsAStalledSyncAndKeepsNoneThatEnded(@TempDir Path directory) {
        ManualCommits threads = new ManualCommits();
        try (LogStore store =
                LogStore.open(LogDirs.of(directory), LogStoreConfig.standard(), Clock.systemUTC(), threads)) {
            SegmentedLog log =
                    (SegmentedLog) store.create(LogFixture.PARTITION, LogFixture.ID, LogConfig.defaults(), 0);
            GroupCommit commits = log.dir().groupCommit();
            // The first commit syncs the segment, and the second goes through the journal.
            for (int i = 0; i < 2; i++) {
                log.append(LogFixture.plain(Compression.NONE, "x"), Origin.CLIENT, 0, true);
                log.commits().request();
                commits.runPending();
                threads.awaitExecutors();
            }
            assertThat(commits.pendingSyncs().stall(System.nanoTime() + SECONDS.toNanos(60)))
                    .isEmpty();

            commits.pendingSyncs().started(this, System.nanoTime() - SECONDS.toNanos(60));

            assertThat(store.troubles()).singleElement().satisfies(trouble -> {
                assertThat(trouble.isOffline()).isFalse();
                assertThat(trouble.reason()).contains("has not completed a sync");
            });
        }
    }
}
