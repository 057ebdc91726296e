package io.millrace.broker.writer;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A batch on its way to its partition's leader, whoever that is by then. */
final class Delivery {

    private final Batch batch;
    private final TopicPartition partition;
    private final long deadline;
    private final FirstHeader header;
    private final CompletableFuture<Appended> answer = new CompletableFuture<>();

    /** @param deadline until when it is tried again, as {@link System#nanoTime} counts */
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

    /** As it was before it was tried. */
    void restore() {
        header.restore();
    }

    CompletableFuture<Appended> answer() {
        return answer;
    }

    void answered(Appended appended) {
        // It was stored at an earlier try whose answer was lost, and so long ago that nobody knows where.
        answer.complete(appended.error() == Errors.DUPLICATE_SEQUENCE_NUMBER.code() ? new Appended(Errors.NONE.code(), null, -1, RecordBatch.NO_TIMESTAMP) : appended);
    }
}
