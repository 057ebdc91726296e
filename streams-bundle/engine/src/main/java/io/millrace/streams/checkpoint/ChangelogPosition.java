package io.millrace.streams.checkpoint;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogReader.Isolation;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The point of a changelog partition that a local checkpoint corresponds to. The checkpoint holds the effect of all
 * committed records before the offset.
 *
 * @param fingerprint a checksum of the last record before the offset. It reveals a log that was truncated, for example
 *                    by a restore from a backup, and has since grown past the offset again.
 */
public record ChangelogPosition(String topicId, long offset, long fingerprint) {

    /** Returns the position, or empty if the log has no record directly before the offset. */
    public static Optional<ChangelogPosition> of(String topicId, LogReader log, long offset) {
        OptionalLong fingerprint = fingerprint(log, offset - 1);
        return fingerprint.isPresent()
                ? Optional.of(new ChangelogPosition(topicId, offset, fingerprint.getAsLong()))
                : Optional.empty();
    }

    /**
     * Checks that the log is the one that the checkpoint was taken from. {@link ChangelogTail} checks the later records.
     *
     * @param limit the offset up to which the store is to be restored
     * @return why the checkpoint cannot be used, or empty if it can
     */
    public Optional<String> problem(String currentTopicId, LogReader log, long limit) {
        if (!topicId.equals(currentTopicId)) {
            return Optional.of("the topic was deleted and recreated");
        }
        long end = Math.min(limit, log.endOffset(Isolation.READ_UNCOMMITTED));
        if (offset > end) {
            return Optional.of("it is at offset " + offset + ", but the committed state ends at offset " + end);
        }
        OptionalLong current = fingerprint(log, offset - 1);
        if (current.isEmpty()) {
            return Optional.of("its last record, at offset " + (offset - 1) + ", was compacted or deleted");
        }
        return current.getAsLong() == fingerprint
                ? Optional.empty()
                : Optional.of("the partition was truncated and has another record at offset " + (offset - 1));
    }

    private static OptionalLong fingerprint(LogReader log, long offset) {
        if (offset < log.startOffset()) {
            return OptionalLong.empty();
        }
        ByteBuffer batches = log.read(offset, 1, Isolation.READ_UNCOMMITTED).batches();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            for (Record record : batch) {
                if (record.offset() == offset) {
                    return OptionalLong.of(fingerprint(batch, record));
                }
            }
        }
        return OptionalLong.empty();
    }

    /** Covers only fields that compaction preserves. */
    private static long fingerprint(RecordBatch batch, Record record) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(2 * Long.BYTES + Short.BYTES + 3 * Integer.BYTES)
                .putLong(batch.producerId())
                .putShort(batch.producerEpoch())
                .putInt(batch.partitionLeaderEpoch())
                .putLong(record.timestamp())
                .putInt(record.keySize())
                .putInt(record.valueSize())
                .flip());
        if (record.hasKey()) {
            checksum.update(record.key());
        }
        if (record.hasValue()) {
            checksum.update(record.value());
        }
        return checksum.getValue();
    }
}
