package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.clean.CleanableLog;
import io.millrace.broker.log.clean.CleanerHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A compacted log gets other records below its cleaned offset, and the cleaner does not run before the next start. */
class CleanerCheckpointTest {

    private final CompactedStore.HandClock clock = new CompactedStore.HandClock();

    @TempDir
    private Path directory;

    @BeforeEach
    void compact() throws InterruptedException {
        try (CompactedStore node = open()) {
            node.write(table(node), 50, i -> "earlier-" + i);
            assertThat(node.clean().cleanings()).isPositive();
        }
    }

    @Test
    void aKeyStaysDeletedAfterATruncation() throws InterruptedException {
        try (CompactedStore node = open()) {
            table(node).truncateTo(0);
            writeAndDeleteKey(node);
        }
        assertKeyStaysDeleted();
    }

    @Test
    void aKeyStaysDeletedIfTheCleanerStoresItsOffsetsRightAfterATruncation() throws IOException, InterruptedException {
        try (CompactedStore node = open()) {
            CleanerHost host = node.store.compactedLogs();
            Map<CleanableLog, Long> before = host.readCleanedOffsets();
            table(node).truncateTo(0);
            host.writeCleanedOffsets(before);
            writeAndDeleteKey(node);
        }
        assertKeyStaysDeleted();
    }

    @Test
    void aKeyStaysDeletedInARecreatedTopic() throws InterruptedException {
        try (CompactedStore node = open()) {
            node.store.delete(CompactedStore.TABLE);
            writeAndDeleteKey(node);
        }
        assertKeyStaysDeleted();
    }

    @Test
    void aKeyStaysDeletedInALogThatHasLostItsRecords() throws IOException, InterruptedException {
        PartitionFolder files = new PartitionFolder(directory.resolve(CompactedStore.TABLE.toString()));
        for (long base : files.content().logs()) {
            Files.delete(files.log(base));
        }
        try (CompactedStore node = open()) {
            writeAndDeleteKey(node);
        }
        assertKeyStaysDeleted();
    }

    private CompactedStore open() {
        return new CompactedStore(directory, clock);
    }

    private static PartitionLog table(CompactedStore node) {
        return node.table("delete.retention.ms", "1000");
    }

    private static void writeAndDeleteKey(CompactedStore node) {
        PartitionLog log = table(node);
        node.put(log, "deleted", "value");
        node.put(log, "deleted", null);
        node.write(log, 100, i -> "later-" + i);
    }

    private void assertKeyStaysDeleted() throws InterruptedException {
        try (CompactedStore node = open()) {
            PartitionLog log = table(node);
            node.clean();
            clock.step(1000);
            node.fill(log);
            node.clean();
            assertThat(CompactedStore.tableOf(log)).containsKey("later-0").doesNotContainKey("deleted");
        }
    }
}
