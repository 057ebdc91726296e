package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A batch that waits to be appended by its partition's current leader. */
final class PendingBatch {

    private final Batch batch;
    private final TopicPartition partition;
    private final long deadline;
    private final OriginalHeader header;
    private final CompletableFuture<Appended> result = new CompletableFuture<>();

    /** @param deadline the end of retries, in {@link System#nanoTime} units */
    PendingBatch(Batch batch, long deadline) {
        this.batch = batch;
        this.partition = new TopicPartition(batch.topic(), batch.partition());
        this.deadline = deadline;
        this.header = OriginalHeader.of(batch);
    }

    Batch batch() {
        return batch;
    }

    TopicPartition partition() {
        return partition;
    }

    boolean isExpired() {
        return System.nanoTime() - deadline > 0;
    }

    /** Restores the batch before a retry. */
    void restore() {
        header.restore();
    }

    CompletableFuture<Appended> result() {
        return result;
    }

    void complete(Appended appended) {
        // An earlier attempt stored it but lost the response, and the leader no longer knows the offset.
        result.complete(
                appended.error() == Errors.DUPLICATE_SEQUENCE_NUMBER.code()
                        ? new Appended(Errors.NONE.code(), null, -1, RecordBatch.NO_TIMESTAMP)
                        : appended);
    }
}
