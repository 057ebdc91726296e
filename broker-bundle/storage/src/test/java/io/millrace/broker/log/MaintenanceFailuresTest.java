package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class MaintenanceFailuresTest {

    private static final int RECORD_BYTES = 45_000;

    @TempDir
    private Path directory;

    @Test
    void aFailedMoveIsReportedUntilItIsRepeated() throws IOException {
        Path target = directory.resolve("two");
        try (LogStore store = open(directory.resolve("one"), target)) {
            SegmentedLog log = fiveSegments(store, "-1");
            Path obstacle = Files.createFile(target.resolve(LogFixture.PARTITION.toString()));
            store.move(LogFixture.PARTITION, target);
            await(() -> !store.troubles().isEmpty());
            assertThat(store.troubles()).singleElement().satisfies(trouble -> {
                assertThat(trouble.kind()).isEqualTo("move");
                assertThat(trouble.reason()).contains("last error", obstacle.toString());
            });

            Files.delete(obstacle);
            store.move(LogFixture.PARTITION, target);
            await(() -> log.folder().startsWith(target));
            assertThat(store.troubles()).isEmpty();
        }
    }

    @Test
    void aMoveDoesNotFailWhileCompactionReplacesASegment() throws IOException {
        Path target = directory.resolve("two");
        try (LogStore store = open(directory.resolve("one"), target)) {
            SegmentedLog log = fiveSegments(store, "-1");
            Segment first = log.files().segments().first();
            ReentrantLock renaming = log.files().renaming();
            renaming.lock();
            try {
                for (String suffix : List.of(".index", ".timeindex", ".log")) {
                    Files.move(
                            Files.createFile(directory.resolve("cleaned")),
                            log.folder().resolve(PartitionFolder.name(0) + suffix),
                            StandardCopyOption.ATOMIC_MOVE);
                }
                store.move(LogFixture.PARTITION, target);
                await(() -> renaming.hasQueuedThreads() || !store.troubles().isEmpty());
                log.files().replace(List.of(first), 0, first.endOffset());
            } finally {
                renaming.unlock();
            }

            await(() -> log.folder().startsWith(target) || !store.troubles().isEmpty());
            assertThat(store.troubles()).isEmpty();
            assertThat(Batches.values(log)).hasSize(8);
        }
    }

    @Test
    void aMoveFailsIfASegmentsFileIsMissing() throws IOException {
        Path target = directory.resolve("two");
        try (LogStore store = open(directory.resolve("one"), target)) {
            SegmentedLog log = fiveSegments(store, "-1");
            Path missing = log.folder().resolve(PartitionFolder.name(2) + ".log");
            Files.delete(missing);
            store.move(LogFixture.PARTITION, target);

            await(() -> log.folder().startsWith(target) || !store.troubles().isEmpty());
            assertThat(store.troubles())
                    .anySatisfy(trouble -> assertThat(trouble.reason()).contains("the move to", missing.toString()));
        }
    }

    @Test
    void failingRetentionIsReportedUntilItWorks() throws IOException {
        try (LogStore store = open(directory.resolve("one"))) {
            SegmentedLog log = fiveSegments(store, "1");
            Path obstacle = blockRetention(log);
            store.applyRetention();
            assertThat(store.troubles()).singleElement().satisfies(trouble -> {
                assertThat(trouble.kind()).isEqualTo("retention");
                assertThat(trouble.reason()).contains("last error", obstacle.toString());
            });

            LogDirFiles.removeTree(obstacle);
            store.applyRetention();
            assertThat(store.troubles()).isEmpty();
            assertThat(Batches.values(log)).hasSize(2);
            assertThat(log.files().folder().content().logs()).containsExactly(8L);
        }
    }

    @Test
    void aDeletedLogIsNotReported() throws IOException {
        try (LogStore store = open(directory.resolve("one"))) {
            blockRetention(fiveSegments(store, "1"));
            store.applyRetention();
            assertThat(store.troubles()).hasSize(1);
            store.delete(LogFixture.PARTITION);
            assertThat(store.troubles()).isEmpty();
        }
    }

    @Test
    void deleteRecordsFreesSpaceOnADiskWithoutAFreeByte() throws Exception {
        try (TinyDisk disk = TinyDisk.mount(directory, 40 << 20);
                LogStore store = LogFixture.open(directory.resolve("store"))) {
            SegmentedLog log = fiveSegments(store, "-1");
            disk.fill(0);
            assertThatThrownBy(() -> log.deleteBefore(7))
                    .isInstanceOf(KafkaStorageException.class)
                    .hasMessageContaining("retry after file.delete.delay.ms");
            assertThat(log.startOffset()).isEqualTo(6);
            await(() -> directory.toFile().getUsableSpace() >= 6 * RECORD_BYTES);
            assertThat(log.deleteBefore(7)).isEqualTo(7);
            assertThat(Batches.values(log)).hasSize(3);
        }
    }

    private LogStore open(Path... directories) {
        LogDirRegistry registry = LogDirRegistry.open("4L6g3nShT-eMCtK--X86sw", 1, directory.resolve("log-dirs"));
        Duration never = Duration.ofDays(1);
        return LogStore.open(
                new LogDirs(List.of(directories), Set.of(), registry, Long.MAX_VALUE),
                new LogStoreConfig(Map.of(), never, never, never),
                Clock.systemUTC());
    }

    /** Each segment has two records. */
    private static SegmentedLog fiveSegments(LogStore store, String retentionBytes) throws IOException {
        LogConfig config = LogConfig.of(
                Map.of("segment.bytes", "100000", "retention.bytes", retentionBytes, "file.delete.delay.ms", "0"));
        SegmentedLog log = (SegmentedLog) store.create(LogFixture.PARTITION, LogFixture.ID, config, 0);
        for (int i = 0; i < 10; i++) {
            log.append(Batches.of("x".repeat(RECORD_BYTES)), Origin.CLIENT, 0, false);
        }
        log.checkpoint().write();
        return log;
    }

    /** Occupies the name that retention gives to the first segment. */
    private static Path blockRetention(SegmentedLog log) throws IOException {
        Path obstacle = log.folder().resolve(PartitionFolder.name(0) + ".log.deleted");
        return Files.createDirectories(obstacle.resolve("content")).getParent();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            assertThat(Thread.interrupted()).as("the timeout has passed").isFalse();
        }
    }
}
