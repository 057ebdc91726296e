package io.millrace.streams.job;

import io.millrace.streams.checkpoint.CheckpointSchedule;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;

/** Tracks the records that a worker has sent to one changelog partition. Only the worker's thread uses it. */
final class WrittenRecords implements ChangelogProgress {

    private final long restoredOffset;
    private long bytes;

    /** Null until the first record. */
    private Future<RecordMetadata> last;

    /** @param restoredOffset the end of the partition before the first record */
    WrittenRecords(long restoredOffset) {
        this.restoredOffset = restoredOffset;
    }

    void add(Future<RecordMetadata> sent, byte[] key, byte[] value) {
        last = sent;
        bytes += CheckpointSchedule.RECORD_OVERHEAD_BYTES
                + (key == null ? 0 : key.length)
                + (value == null ? 0 : value.length);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    /** Uses the acknowledged offset. The end of the log may already include records of the task's next owner. */
    @Override
    public long offset() throws InterruptedException {
        try {
            return last == null ? restoredOffset : last.get().offset() + 1;
        } catch (ExecutionException e) {
            throw new KafkaException(e.getCause());
        }
    }
}
