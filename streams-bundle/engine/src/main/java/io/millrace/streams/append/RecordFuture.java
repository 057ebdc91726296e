package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Appended;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The future that {@code send} returns for one record.
 *
 * @param index    the record's offset delta in the batch
 * @param callback null if the record has none
 */
record RecordFuture(ProducerBatch batch, int index, long timestamp, int keySize, int valueSize, Callback callback)
        implements Future<RecordMetadata> {

    private static final Logger LOG = LoggerFactory.getLogger(RecordFuture.class);

    /** Returns the metadata of a record that was not written. */
    static RecordMetadata failedMetadata(TopicPartition partition) {
        return new RecordMetadata(partition, -1, -1, RecordBatch.NO_TIMESTAMP, -1, -1);
    }

    RecordMetadata metadata(Appended appended) {
        long recordTimestamp =
                appended.logAppendTime() == RecordBatch.NO_TIMESTAMP ? timestamp : appended.logAppendTime();
        return new RecordMetadata(batch.partition(), appended.baseOffset(), index, recordTimestamp, keySize, valueSize);
    }

    void runCallback(RecordMetadata metadata, Exception failure) {
        try {
            callback.onCompletion(metadata, failure);
        } catch (RuntimeException e) {
            LOG.error("producer callback for a record of partition {} failed", batch.partition(), e);
        }
    }

    @Override
    public RecordMetadata get() throws InterruptedException, ExecutionException {
        return metadata(batch.result().get());
    }

    @Override
    public RecordMetadata get(long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return metadata(batch.result().get(timeout, unit));
    }

    @Override
    public boolean isDone() {
        return batch.result().isDone();
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return false;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }
}
