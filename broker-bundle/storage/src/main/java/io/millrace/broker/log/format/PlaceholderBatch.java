package io.millrace.broker.log.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The empty batch that the log cleaner of earlier releases wrote for the removed end of a segment. No producer sent it,
 * so none of its fields can be trusted: it spans the batches and leader epochs that other replicas have, its timestamp
 * is 0, and its last offset overflows if the next segment is more than 2^31 offsets away.
 */
public final class PlaceholderBatch {

    public static final long TIMESTAMP = 0;

    private PlaceholderBatch() {}

    /** Also true of a producer's emptied batch with the same fields, which holds no state either. */
    public static boolean is(RecordBatch batch) {
        return batch.sizeInBytes() == DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                && batch.magic() == RecordBatch.MAGIC_VALUE_V2
                && !batch.hasProducerId()
                && batch.maxTimestamp() == TIMESTAMP;
    }

    public static MemoryRecords of(long baseOffset, long lastOffset, int leaderEpoch) {
        ByteBuffer header = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                header,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                baseOffset,
                lastOffset,
                leaderEpoch,
                TimestampType.CREATE_TIME,
                TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(header.flip());
    }

    /** Returns the position of the placeholder that the segment file ends with, if it does. */
    public static OptionalInt atEndOf(Path segment) throws IOException {
        try (FileRecords records = FileRecords.open(segment.toFile(), false)) {
            for (FileChannelRecordBatch batch : records.batches()) {
                if (batch.position() + batch.sizeInBytes() == records.sizeInBytes() && is(batch)) {
                    return OptionalInt.of(batch.position());
                }
            }
        } catch (KafkaException _) {
            // Recovery and reads report a damaged segment.
        }
        return OptionalInt.empty();
    }
}
