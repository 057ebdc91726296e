package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A batch that waits to be appended by its partition's current leader. */
final class Delivery {

    private final Batch batch;
    private final TopicPartition partition;
    private final long deadline;
    private final FirstHeader header;
    private final CompletableFuture<Appended> answer = new CompletableFuture<>();

    /** @param deadline the end of retries, in {@link System#nanoTime} units */
    Delivery(Batch batch, long deadline) {
        this.batch = batch;
        this.partition = new TopicPartition(batch.topic(), batch.partition());
        this.deadline = deadline;
        this.header = FirstHeader.of(batch);
    }

    Batch batch() {
        return batch;
    }

    TopicPartition partition() {
        return partition;
    }

    boolean isOverdue() {
        return System.nanoTime() - deadline > 0;
    }

    /** Restores the batch before a retry. */
    void restore() {
        header.restore();
    }

    CompletableFuture<Appended> answer() {
        return answer;
    }

    void answered(Appended appended) {
        // An earlier attempt stored it but lost the response, and the leader no longer knows the offset.
        answer.complete(appended.error() == Errors.DUPLICATE_SEQUENCE_NUMBER.code() ? new Appended(Errors.NONE.code(), null, -1, RecordBatch.NO_TIMESTAMP) : appended);
    }
}
