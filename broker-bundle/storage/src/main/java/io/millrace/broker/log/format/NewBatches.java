package io.millrace.broker.log.format;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Puts records of older batches into batches of today: what was packed together stays together, single records are gathered. */
final class NewBatches {

    /** As much as a producer sends at once by default. */
    private static final int GATHERED_BYTES = 16 * 1024;

    private final FileChannel to;
    private MemoryRecordsBuilder gathering;
    /** Of the batch that is being gathered. */
    private long baseOffset;
    private TimestampType timestampType;
    private long appendTime;

    NewBatches(FileChannel to) {
        this.to = to;
    }

    void add(FileChannelRecordBatch batch) throws IOException {
        if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
            finish();
            ByteBuffer whole = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(whole);
            write(whole.flip());
            return;
        }
        boolean packed = batch.compressionType() != CompressionType.NONE;
        if (packed) {
            finish();
        }
        for (Record record : batch) {
            if (gathering == null || !packed && !takes(batch, record)) {
                finish();
                begin(batch, record);
            }
            gathering.appendWithOffset(record.offset(), record.timestamp(), record.key(), record.value(), record.headers());
        }
        if (packed) {
            finish();
        }
    }

    private boolean takes(FileChannelRecordBatch batch, Record record) {
        return gathering.estimatedSizeInBytes() + record.sizeInBytes() <= GATHERED_BYTES && timeTypeOf(batch) == timestampType
                && (timestampType == TimestampType.CREATE_TIME || record.timestamp() == appendTime) && record.offset() - baseOffset <= Integer.MAX_VALUE;
    }

    private void begin(FileChannelRecordBatch batch, Record first) {
        baseOffset = first.offset();
        timestampType = timeTypeOf(batch);
        appendTime = timestampType == TimestampType.LOG_APPEND_TIME ? first.timestamp() : RecordBatch.NO_TIMESTAMP;
        gathering = MemoryRecords.builder(ByteBuffer.allocate(GATHERED_BYTES), RecordBatch.MAGIC_VALUE_V2, Compression.of(batch.compressionType()).build(),
                timestampType, baseOffset, appendTime);
    }

    /** The oldest format has no times at all. */
    private static TimestampType timeTypeOf(FileChannelRecordBatch batch) {
        return batch.timestampType() == TimestampType.LOG_APPEND_TIME ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
    }

    void finish() throws IOException {
        if (gathering != null) {
            write(gathering.build().buffer().duplicate());
            gathering = null;
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }
}
