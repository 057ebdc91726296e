package io.millrace.broker.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Turns the source's batches into those that the target stores. Pure. */
final class SourceBatches {

    private static final int CRC_POSITION = 17;
    private static final int PRODUCER_ID_POSITION = 43;

    private SourceBatches() {}

    /**
     * Returns the complete batches of a fetch response in format v2, with masked producer ids. Works in place unless
     * there is an older format.
     *
     * @throws org.apache.kafka.common.errors.CorruptRecordException if a batch that has to change is damaged
     */
    static MemoryRecords translate(MemoryRecords fetched, long mask) {
        ByteBuffer buffer = fetched.buffer().slice();
        int position = 0;
        boolean hasOldFormat = false;
        for (RecordBatch batch : fetched.batches()) {
            hasOldFormat |= batch.magic() < RecordBatch.MAGIC_VALUE_V2;
            if (batch.hasProducerId()) {
                batch.ensureValid();
                buffer.putLong(position + PRODUCER_ID_POSITION, batch.producerId() ^ mask);
                int covered = CRC_POSITION + Integer.BYTES;
                CRC32C crc = new CRC32C();
                crc.update(buffer.slice(position + covered, batch.sizeInBytes() - covered));
                buffer.putInt(position + CRC_POSITION, (int) crc.getValue());
            }
            position += batch.sizeInBytes();
        }
        MemoryRecords complete = MemoryRecords.readableRecords(buffer.limit(position));
        return hasOldFormat ? upgrade(complete) : complete;
    }

    /** Each message set becomes one batch, so that the result does not depend on where a response ends. */
    private static MemoryRecords upgrade(MemoryRecords records) {
        ByteBufferOutputStream upgraded = new ByteBufferOutputStream(records.sizeInBytes());
        for (MutableRecordBatch batch : records.batches()) {
            if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
                batch.writeTo(upgraded);
                continue;
            }
            batch.ensureValid();
            boolean appendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            MemoryRecordsBuilder builder = MemoryRecords.builder(
                    ByteBuffer.allocate(batch.sizeInBytes()),
                    RecordBatch.MAGIC_VALUE_V2,
                    Compression.of(batch.compressionType()).build(),
                    appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                    batch.baseOffset(),
                    appendTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP);
            for (Record record : batch) {
                builder.appendWithOffset(record.offset(), record);
            }
            upgraded.write(builder.build().buffer());
        }
        return MemoryRecords.readableRecords(upgraded.buffer().flip());
    }

    /** Returns a batch without records, which only moves a log's end past the offset. */
    static MemoryRecords empty(long offset) {
        ByteBuffer header = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                header,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(header.flip());
    }

    /** The marker keeps the producer's epochs, so that it fences nobody when a failback copies it to the source. */
    static MemoryRecords abortMarker(ActiveProducer producer, long offset) {
        return MemoryRecords.withEndTransactionMarker(
                offset,
                Math.max(0, producer.lastTimestamp()),
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                producer.producerId(),
                producer.epoch(),
                new EndTransactionMarker(ControlRecordType.ABORT, Math.max(0, producer.coordinatorEpoch())));
    }

    /**
     * Returns what the source's producer ids are XORed with, so that they stay apart from the small ids that the target
     * assigns. The mask is the same in both directions, so an id that returns to its cluster is restored, also through
     * a chain of mirrors.
     */
    static long producerIdMask(String sourceClusterId, String targetClusterId) {
        return (hash(sourceClusterId) ^ hash(targetClusterId)) & Long.MAX_VALUE;
    }

    private static long hash(String clusterId) {
        return UUID.nameUUIDFromBytes(clusterId.getBytes(UTF_8)).getMostSignificantBits();
    }
}
