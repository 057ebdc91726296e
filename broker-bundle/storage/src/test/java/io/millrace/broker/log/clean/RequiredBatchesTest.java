package io.millrace.broker.log.clean;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** All records have one key, so a batch survives compaction only if it is the last one or is required. */
class RequiredBatchesTest {

    private static final SimpleRecord RECORD = new SimpleRecord(1, new byte[1], new byte[1]);

    private final MemoryLog log = new MemoryLog(
            "table", new CompactionPolicy(true, 0, 0, Long.MAX_VALUE, 0, 1 << 20, 1 << 20, 4096, 1 << 20));
    private final SimulatedProducer producer = new SimulatedProducer(log, 7);
    private final Random random = new Random(1);
    private long cleanedUntil = -1;

    @Test
    void aCompactedLogShowsWhereEachLeaderEpochStarts() {
        appendInEpochs(0, 0, 2, 2);
        log.roll();
        appendInEpochs(2, 3, 5, 5);
        compact();
        assertThat(baseOffsets()).containsExactly(2L, 5L, 6L, 7L);

        appendInEpochs(5, 5);
        compact();
        assertThat(baseOffsets()).containsExactly(2L, 5L, 6L, 9L);
        assertThat(log.batches()).extracting(RecordBatch::countOrNull).containsExactly(0, 0, 0, 1);
    }

    @Test
    void aProducersSequenceStaysWhileItsLaterBatchesCanBeLost() {
        produce(3);
        appendInEpochs(0);
        log.roll();
        produce(1);
        log.durableUntil(4);
        compact();
        assertThat(baseOffsets()).containsExactly(2L, 3L, 4L);

        log.durableUntil(Long.MAX_VALUE);
        compact();
        assertThat(baseOffsets()).containsExactly(4L);
    }

    @Test
    void thatAlsoHoldsForABatchThatAnEarlierCompactionHasEmptied() {
        produce(1);
        appendInEpochs(0);
        compact();
        appendInEpochs(0);
        log.roll();
        produce(6);
        log.durableUntil(3);
        compact();
        assertThat(baseOffsets()).startsWith(0L, 2L, 3L);
    }

    private void appendInEpochs(int... leaderEpochs) {
        for (int epoch : leaderEpochs) {
            log.append(MemoryRecords.withRecords(log.endOffset(), Compression.NONE, epoch, RECORD));
        }
    }

    private void produce(int batches) {
        for (int i = 0; i < batches; i++) {
            producer.append(Compression.NONE, false, RECORD);
        }
    }

    private void compact() {
        log.roll();
        cleanedUntil = SimulatedCleaning.run(log, DirtyRange.of(log, cleanedUntil, 2), 2, random)
                .until();
    }

    private List<Long> baseOffsets() {
        return log.batches().stream().map(RecordBatch::baseOffset).toList();
    }
}
