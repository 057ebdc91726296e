package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer snapshot does not show that a transaction's marker is above the high watermark, where it can be lost. */
class UncommittedMarkerTest {

    private final CompactedStore.HandClock clock = new CompactedStore.HandClock();

    @TempDir
    private Path directory;

    @Test
    void aRestartedReplicaCompactsOnceItsLogIsCommitted() throws Exception {
        long marker;
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            marker = overwriteInTransaction(node, node.table());
        }
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table();
            log.follow(marker);
            assertCompactionWaits(node, log);
        }
    }

    @Test
    void aTruncatedReplicaCompactsOnceItsLogIsCommitted() throws Exception {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table();
            log.follow(overwriteInTransaction(node, log));
            ((SegmentedLog) log).checkpoint().write();
            log.truncateTo(log.endOffset() - 1);
            assertCompactionWaits(node, log);
        }
    }

    /** Returns the offset of the marker, which is in a later segment than the transaction's record. */
    private static long overwriteInTransaction(CompactedStore node, PartitionLog log) {
        node.put(log, "key", "old");
        node.put(log, 7, 0, "key", "new");
        node.fill(log);
        long marker = log.endOffset();
        node.end(log, 7, ControlRecordType.COMMIT);
        node.fill(log);
        return marker;
    }

    private static void assertCompactionWaits(CompactedStore node, PartitionLog log) throws InterruptedException {
        node.clean();
        assertThat(CompactedStore.records(log)).containsValue("key=old");

        log.follow(log.endOffset());
        node.clean();
        assertThat(CompactedStore.records(log)).doesNotContainValue("key=old").containsValue("key=new");
    }
}
