package io.millrace.broker.fetch;

import static org.apache.kafka.common.record.internal.DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Committed;
import java.util.function.LongFunction;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * Reads past the empty batches that compaction leaves. KafkaJS repeats a fetch forever if it returns nothing else, and
 * kafka-python 2.0.2 throws. Kafka keeps fewer such batches, so they rarely meet that there.
 */
final class EmptyBatches {

    /** Those clients send earlier versions. A mirror sends this one or later, and copies the batches' producer state. */
    static final short FIRST_VERSION_THAT_READS_THEM = 12;

    private static final int SCAN_BYTES = 64 * 1024;

    private EmptyBatches() {}

    /**
     * Returns only empty batches if no other follows before the limit. A consumer needs those to reach the log's end.
     *
     * @param read reads the log from an offset
     */
    static Committed skip(PartitionLog log, long offset, long limit, LongFunction<Committed> read) {
        long from = offset;
        while (true) {
            Committed found = read.apply(from);
            int bytes = found.records().sizeInBytes();
            if (bytes == 0 || bytes % RECORD_BATCH_OVERHEAD != 0) {
                return found;
            }
            log.release(found.records());
            long next = firstToSend(log, from, limit);
            if (next <= from) {
                return read.apply(from);
            }
            from = next;
        }
    }

    /** Returns the offset after the empty batches at this offset, or this offset if nothing follows them. */
    private static long firstToSend(PartitionLog log, long offset, long limit) {
        long next = offset;
        while (next < limit) {
            Records slice = log.read(next, SCAN_BYTES, limit, true);
            try {
                if (slice.sizeInBytes() == 0) {
                    break;
                }
                for (RecordBatch batch : slice.batches()) {
                    // A corrupt batch is sent, because its offsets could span records.
                    if (!isEmpty(batch) || !batch.isValid() || batch.nextOffset() <= next) {
                        return next;
                    }
                    next = batch.nextOffset();
                }
            } finally {
                log.release(slice);
            }
        }
        return offset;
    }

    private static boolean isEmpty(RecordBatch batch) {
        return batch.sizeInBytes() == RECORD_BATCH_OVERHEAD && batch.magic() == RecordBatch.MAGIC_VALUE_V2;
    }
}
