package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FullDiskRetentionTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(120)
    void retentionFreesSpaceOnADiskWithoutAFreeByte(boolean hasManifest) throws Exception {
        try (TinyDisk disk = TinyDisk.mount(directory, 40 << 20);
                LogStore store = LogFixture.open(directory.resolve("store"))) {
            LogConfig config = LogConfig.of(
                    Map.of("segment.bytes", "100000", "retention.bytes", "1", "file.delete.delay.ms", "0"));
            PartitionLog log = store.create(LogFixture.PARTITION, LogFixture.ID, config, 0);
            for (int i = 0; i < 5; i++) {
                log.append(Batches.of("x".repeat(90_000)), Origin.CLIENT, 0, false);
            }
            ((SegmentedLog) log).checkpoint().write();
            ((SegmentedLog) log).flush().sync();
            ((SegmentedLog) log).replica().storeManifest();
            if (!hasManifest) {
                // Retention deletes this file if it cannot rewrite it, which makes room.
                Files.delete(((SegmentedLog) log).files().folder().path().resolve(SegmentManifest.NAME));
            }
            disk.fill(0);
            store.applyRetention();
            while (directory.toFile().getUsableSpace() < 4 * 90_000) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                assertThat(Thread.interrupted()).as("the timeout has passed").isFalse();
            }
            assertThat(log.startOffset()).isEqualTo(4);
            assertThat(Batches.values(log)).hasSize(1);
        }
    }
}
