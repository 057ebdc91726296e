package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolls and syncs find their files by name, so none may be in progress when a deleted log's directory is renamed. */
@Timeout(120)
class LogDeletionTest {

    private static final int ROUNDS = 50;
    /** More than half a segment, so that every append rolls. */
    private static final String VALUE = "v".repeat(500);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noAppendOrSyncOutlastsTheDeletion(boolean syncs) throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor();
                LogStore store = LogFixture.open(directory)) {
            for (int round = 1; round <= ROUNDS; round++) {
                SegmentedLog log = (SegmentedLog) store.create(PARTITION, new Uuid(1, round), LogFixture.config(), 0);
                CountDownLatch appended = new CountDownLatch(3);
                Future<?> writer = executor.submit(() -> writeUntilRefused(log, syncs, appended));
                appended.await();

                log.delete();
                long end = log.endOffset();
                long synced = log.flush().syncedOffset();

                assertThatThrownBy(writer::get).hasRootCauseMessage(PARTITION + " is deleted");
                assertThat(log.endOffset()).as("end offset").isEqualTo(end);
                assertThat(log.flush().syncedOffset()).as("synced offset").isEqualTo(synced);
                store.delete(PARTITION);
            }
        }
    }

    private static void writeUntilRefused(SegmentedLog log, boolean syncs, CountDownLatch appended) {
        while (true) {
            log.append(LogFixture.plain(Compression.NONE, VALUE), Origin.CLIENT, 0, false);
            appended.countDown();
            if (syncs) {
                log.flush().sync();
            }
        }
    }
}
