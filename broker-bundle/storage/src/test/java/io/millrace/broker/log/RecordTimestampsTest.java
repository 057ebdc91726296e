package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.CompactedStore.HandClock;
import io.millrace.broker.log.PartitionLog.Origin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers choose their records' timestamps, which may be missing, old, or other than the batch's header says. */
class RecordTimestampsTest {

    private static final long DAY = Duration.ofDays(1).toMillis();

    @TempDir
    private Path directory;

    private final HandClock clock = new HandClock();

    private static MemoryRecords batch(String key, long... timestamps) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                LongStream.of(timestamps)
                        .mapToObj(timestamp -> record(key, timestamp))
                        .toArray(SimpleRecord[]::new));
    }

    private static SimpleRecord record(String key, long timestamp) {
        return new SimpleRecord(timestamp, Utils.utf8(key), new byte[100]);
    }

    private static void append(PartitionLog log, MemoryRecords... batches) {
        Stream.of(batches).forEach(batch -> log.append(batch, Origin.CLIENT, 0, false));
    }

    @Test
    void compactionDoesNotAgeRecordsWithoutATimestamp() throws Exception {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table("cleanup.policy", "compact,delete");
            append(log, batch("cold", RecordBatch.NO_TIMESTAMP));
            for (int i = 0; i < 30; i++) {
                append(log, batch("hot", RecordBatch.NO_TIMESTAMP));
            }
            assertThat(node.clean().cleanings()).isOne();
            node.store.applyRetention();
            assertThat(CompactedStore.tableOf(log)).containsOnlyKeys("cold", "hot");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 0, 100})
    void aProducerExpiresByItsInactivityWhateverItsTimestamps(int days) {
        long timestamp = clock.millis() + days * DAY;
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
            for (long idle : new long[] {0, DAY}) {
                clock.step(idle);
                node.store.applyRetention();
                append(
                        log,
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE, 7, (short) 0, 0, record("key", timestamp)));
                assertThat(log.endOffset()).isOne();
            }
            clock.step(1);
            node.store.applyRetention();
            assertThat(log.producers().active()).isEmpty();
        }
    }

    @Test
    void theGreatestTimestampIsThatOfARecordThatIsStillThere() {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table("cleanup.policy", "delete");
            long[] timestamps = {90, 10, 80, 20, 30, 70, 70, 5, 60, 1, 50, 2};
            for (int i = 0; i < timestamps.length; i += 2) {
                append(log, batch("key", timestamps[i], timestamps[i + 1]));
            }
            assertThat(log.segments()).isGreaterThan(1);
            List<Long> offsets = new ArrayList<>();
            for (long start = 0; start <= timestamps.length; start++) {
                log.deleteBefore(start);
                offsets.add(log.maxTimestamp().map(found -> found.offset).orElse(-1L));
            }
            assertThat(offsets).containsExactly(0L, 2L, 2L, 5L, 5L, 5L, 6L, 8L, 8L, 10L, 10L, 11L, -1L);
        }
    }

    @Test
    void aHeaderThatOverstatesItsGreatestTimestampIsCorrected() {
        try (CompactedStore node = new CompactedStore(directory, clock)) {
            PartitionLog log = node.table();
            MemoryRecords overstated = batch("key", 10, 30, 20);
            overstated.batches().forEach(batch -> batch.setMaxTimestamp(TimestampType.CREATE_TIME, 99));
            append(log, overstated);
            assertThat(log.read(0, 1, log.endOffset(), true)
                            .batchIterator()
                            .next()
                            .maxTimestamp())
                    .isEqualTo(30);
            assertThat(log.maxTimestamp().orElseThrow().offset).isOne();
        }
    }
}
