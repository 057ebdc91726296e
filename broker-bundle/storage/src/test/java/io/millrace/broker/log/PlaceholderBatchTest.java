package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.CompactedStore.HandClock;
import io.millrace.broker.log.format.PlaceholderBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs with the empty batches that the cleaner of earlier releases wrote, and logs on which it wrote them. */
class PlaceholderBatchTest {

    private static final long FAR = 3_000_000_000L;

    @TempDir
    private Path directory;

    private final HandClock clock = new HandClock();

    /** Adds batches to a segment of a log that no store has opened. */
    private void write(String node, long segment, MemoryRecords... batches) throws IOException {
        PartitionFolder folder = new PartitionFolder(
                Files.createDirectories(directory.resolve(node).resolve(CompactedStore.TABLE.toString())));
        folder.writeTopicId(CompactedStore.ID);
        Files.write(folder.log(segment), new byte[0]);
        for (MemoryRecords batch : batches) {
            Files.write(folder.log(segment), Utils.toArray(batch.buffer()), StandardOpenOption.APPEND);
        }
    }

    private static MemoryRecords record(long offset, int leaderEpoch, long timestamp, String key) {
        return MemoryRecords.withRecords(
                offset, Compression.NONE, leaderEpoch, new SimpleRecord(timestamp, Utils.utf8(key), Utils.utf8("v")));
    }

    private CompactedStore open(String node) {
        return new CompactedStore(directory.resolve(node), clock);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerThatEndsInsideAPlaceholderCatchesUp(boolean isLastBatch) throws Exception {
        write("leader", 0, PlaceholderBatch.of(0, 99, 0));
        write("leader", 100, PlaceholderBatch.of(100, 199, 1));
        write("leader", 200, isLastBatch ? MemoryRecords.EMPTY : record(200, 1, 1, "key"));
        write("follower", 0, record(0, 0, 1, "key"), record(1, 1, 1, "key"));
        try (CompactedStore leader = open("leader");
                CompactedStore follower = open("follower")) {
            assertThat(follower.table().endOffset()).isEqualTo(2);
            Replication.catchUp(leader.table(), follower.table(), leader.table().endOffset(), 1_000);
            assertThat(follower.table().endOffset()).isEqualTo(isLastBatch ? 200 : 201);
            assertThat(CompactedStore.records(follower.table()))
                    .containsAllEntriesOf(CompactedStore.records(leader.table()));
        }
    }

    @Test
    void itsTimestampDoesNotExpireRecordsThatHaveNone() throws Exception {
        write("node", 0, record(0, 0, 0, "of 1970"), PlaceholderBatch.of(1, 99, 0));
        write("node", 100, record(100, 0, RecordBatch.NO_TIMESTAMP, "fresh"), PlaceholderBatch.of(101, 199, 0));
        write("node", 200);
        try (CompactedStore node = open("node")) {
            PartitionLog log = node.table("cleanup.policy", "compact,delete");
            node.store.applyRetention();
            assertThat(CompactedStore.tableOf(log)).containsOnlyKeys("fresh");
            clock.step(Duration.ofDays(8).toMillis());
            node.store.applyRetention();
            assertThat(log.startOffset()).isEqualTo(200);
        }
    }

    /** A restored segment starts at its first batch, so the next one can be any number of offsets away. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogWithAGapBeyond31BitsIsWholeBeforeAndAfterCompaction(boolean hasOverflowed) throws Exception {
        write(
                "node",
                0,
                record(0, 0, 1, "a"),
                hasOverflowed ? PlaceholderBatch.of(1, FAR - 1, 0) : MemoryRecords.EMPTY);
        write("node", FAR, record(FAR, 0, 1, "b"));
        write("node", 3 * FAR, record(3 * FAR, 0, 1, "c"));
        for (int start = 0; start < 2; start++) {
            try (CompactedStore node = open("node")) {
                PartitionLog log = node.table();
                assertThat(CompactedStore.tableOf(log)).containsOnlyKeys("a", "b", "c");
                node.fill(log);
                assertThat(node.clean().uncleanable()).isEmpty();
                assertThat(CompactedStore.tableOf(log)).containsOnlyKeys("a", "b", "c");
                assertThat(log.read(FAR - 1, 1, log.endOffset(), true)
                                .batchIterator()
                                .next()
                                .baseOffset())
                        .isEqualTo(FAR);
            }
        }
    }
}
