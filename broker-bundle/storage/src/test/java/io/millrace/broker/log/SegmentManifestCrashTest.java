package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.CompactedStore.HandClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a crash in a change of some segments, the loss of any other is reported, and an intact log is not. */
class SegmentManifestCrashTest {

    private final HandClock clock = new HandClock();

    @TempDir
    private Path directory;

    private List<Long> bases;

    @BeforeEach
    void write() throws IOException {
        try (CompactedStore node = open()) {
            node.write(node.table(), 100, number -> "key-" + number % 50);
        }
        bases = partition("live").content().logs();
        assertThat(bases).hasSizeGreaterThan(6);
    }

    @Test
    void truncation() throws IOException {
        crashAfter(log -> log.truncateTo(bases.get(3) + 1));
        assertLossIsReported(bases.subList(0, 3));
    }

    @Test
    void truncationOfTheActiveSegment() throws IOException {
        crashAfter(log -> log.truncateTo(log.endOffset() - 1));
        assertLossIsReported(bases.subList(0, bases.size() - 1));
    }

    @Test
    void retention() throws IOException {
        crashAfter(log -> log.files().retire(log.limits(), false, bases.get(2), clock.millis(), new ArrayList<>()));
        assertThat(partition("crashed").content().logs()).startsWith(bases.get(2));
        assertLossIsReported(bases.subList(2, bases.size() - 1));
    }

    /** The first two segments become one. An obstacle stops the swap after it has begun. */
    @Test
    void compaction() throws Exception {
        Path obstacle = Path.of(partition("live").log(bases.get(1)) + ".deleted");
        try (CompactedStore node = open()) {
            PartitionLog log = node.table("segment.bytes", "2000");
            Path content = Files.createDirectories(obstacle.resolve("content"));
            node.clean();
            assertThat(log.isOnline()).isFalse();
            Files.delete(content);
            Files.delete(obstacle);
            CompactedStore.copy(directory.resolve("live"), directory.resolve("crashed"));
        }
        assertThat(Path.of(partition("crashed").log(0) + ".swap")).exists();
        assertLossIsReported(bases.subList(2, bases.size() - 1));
    }

    private interface Change {
        void apply(SegmentedLog log) throws IOException;
    }

    private void crashAfter(Change change) throws IOException {
        try (CompactedStore node = open()) {
            SegmentedLog log = (SegmentedLog) node.table();
            // Keeps the next checkpoint from completing the manifest.
            log.files().renaming().lock();
            try {
                change.apply(log);
                CompactedStore.copy(directory.resolve("live"), directory.resolve("crashed"));
            } finally {
                log.files().renaming().unlock();
            }
        }
    }

    private void assertLossIsReported(List<Long> segments) throws IOException {
        for (long base : segments) {
            String name = "without-" + base;
            CompactedStore.copy(directory.resolve("crashed"), directory.resolve(name));
            Files.delete(partition(name).log(base));
            try (LogStore store = LogFixture.open(directory.resolve(name))) {
                assertThat(store.incompleteLogs()).as(name).containsExactly(CompactedStore.TABLE);
            }
        }
        try (LogStore store = LogFixture.open(directory.resolve("crashed"))) {
            assertThat(store.incompleteLogs()).isEmpty();
        }
    }

    private CompactedStore open() {
        return new CompactedStore(directory.resolve("live"), clock);
    }

    private PartitionFolder partition(String store) {
        return new PartitionFolder(directory.resolve(store).resolve(CompactedStore.TABLE.toString()));
    }
}
