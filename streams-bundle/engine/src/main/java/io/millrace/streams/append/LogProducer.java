package io.millrace.streams.append;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Committer;
import io.millrace.api.log.LogWriter.Position;
import io.millrace.api.log.LogWriter.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A transactional producer that appends directly to the logs in this process. It behaves like KafkaProducer, except
 * that it has no metrics and knows only a topic's partition count, not the leaders or replicas. Thread-safe.
 */
final class LogProducer implements Producer<byte[], byte[]> {

    private final LogWriter writer;
    private final ProducerSettings settings;
    private final BlockingCalls calls;
    private final TransactionState state;
    private final RecordAccumulator accumulator;
    private volatile boolean closed;

    LogProducer(LogWriter writer, ProducerSettings settings) {
        this.writer = writer;
        this.settings = settings;
        this.calls = new BlockingCalls(settings.maxBlock());
        this.state = new TransactionState(settings.transactionalId());
        this.accumulator = new RecordAccumulator(writer, settings, state::onError);
    }

    @Override
    public void initTransactions() {
        checkOpen();
        if (!state.isUninitialized()) {
            throw new IllegalStateException(
                    "transactional id " + settings.transactionalId() + " is already initialized");
        }
        state.onInitialized(callCoordinator("InitProducerId", () -> writer.open(settings.transactionTimeout())));
    }

    @Override
    public void beginTransaction() {
        checkOpen();
        state.begin();
        accumulator.begin(state.producer());
    }

    @Override
    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
        return send(record, null);
    }

    @Override
    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        checkOpen();
        try {
            state.beforeWrite();
            Header[] headers = record.headers().toArray();
            int bytes = ProducerBatch.maxRecordSize(record.key(), record.value(), headers);
            if (bytes + ProducerBatch.HEADER_SIZE > settings.maxRecordBytes()) {
                checkSize(record, headers);
            }
            long timestamp = record.timestamp() == null ? System.currentTimeMillis() : record.timestamp();
            RecordFuture sent = accumulator.add(
                    record.topic(),
                    record.partition(),
                    timestamp,
                    record.key(),
                    record.value(),
                    headers,
                    bytes,
                    callback);
            return sent != null
                    ? sent
                    : awaitTopic(
                            record.topic(),
                            record.partition(),
                            () -> accumulator.add(
                                    record.topic(),
                                    record.partition(),
                                    timestamp,
                                    record.key(),
                                    record.value(),
                                    headers,
                                    bytes,
                                    callback));
        } catch (ApiException e) {
            state.onError(e);
            if (callback != null) {
                callback.onCompletion(
                        RecordFuture.failedMetadata(new TopicPartition(
                                record.topic(),
                                record.partition() == null ? RecordMetadata.UNKNOWN_PARTITION : record.partition())),
                        e);
            }
            return CompletableFuture.failedFuture(e);
        }
    }

    private void checkSize(ProducerRecord<byte[], byte[]> record, Header[] headers) {
        int size = AbstractRecords.estimateSizeInBytesUpperBound(
                RecordBatch.MAGIC_VALUE_V2, settings.compression().type(), record.key(), record.value(), headers);
        if (size > settings.maxRecordBytes()) {
            throw new RecordTooLargeException("The message is " + size + " bytes when serialized which is larger than "
                    + settings.maxRecordBytes() + ", which is the value of the max.request.size configuration.");
        }
    }

    /**
     * Waits until a topic exists, and requests its auto-creation meanwhile.
     *
     * @param attempt returns null while the topic or partition does not exist
     */
    private <T> T awaitTopic(String topic, Integer partition, Supplier<T> attempt) {
        long startNanos = System.nanoTime();
        while (true) {
            if (accumulator.topic(topic).isEmpty()) {
                requestTopicCreation(topic);
            }
            T result = attempt.get();
            if (result != null) {
                return result;
            }
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (elapsedMs >= settings.maxBlock().toMillis()) {
                Optional<Topic> metadata = accumulator.topic(topic);
                throw new TimeoutException(
                        metadata.isEmpty()
                                ? "Topic " + topic + " not present in metadata after " + elapsedMs + " ms."
                                : "Partition " + partition + " of topic " + topic + " with partition count "
                                        + metadata.get().partitions() + " is not present in metadata after " + elapsedMs
                                        + " ms.");
            }
            BlockingCalls.backOff();
        }
    }

    private void requestTopicCreation(String topic) {
        try {
            calls.call("topic " + topic, () -> writer.create(topic), ProducerErrors::of);
        } catch (TimeoutException | UnknownTopicOrPartitionException e) {
            // Another client may still create the topic.
        }
    }

    @Override
    public void sendOffsetsToTransaction(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
        checkOpen();
        if (offsets.isEmpty()) {
            return;
        }
        state.beforeWrite();
        List<Position> positions = new ArrayList<>(offsets.size());
        offsets.forEach((partition, position) -> positions.add(new Position(
                partition.topic(),
                partition.partition(),
                position.offset(),
                position.leaderEpoch().orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH),
                position.metadata())));
        Committer committer =
                new Committer(group.groupId(), group.memberId(), group.generationId(), group.groupInstanceId());
        callCoordinator("TxnOffsetCommit", () -> writer.commit(state.producer(), committer, positions));
    }

    @Override
    public void commitTransaction() {
        checkOpen();
        boolean started = state.beginCommit();
        BlockingCalls.await(accumulator.flush());
        if (state.failure() != null) {
            throw state.failure();
        }
        end(started, true);
    }

    @Override
    public void abortTransaction() {
        checkOpen();
        boolean started = state.beginAbort();
        BlockingCalls.await(accumulator.abortUnsent());
        end(started, false);
    }

    /** @param started whether the transaction coordinator may know of the transaction */
    private void end(boolean started, boolean commit) {
        state.onCompleted(
                started
                        ? callCoordinator("EndTxn(" + commit + ")", () -> writer.end(state.producer(), commit))
                        : state.producer());
    }

    /** Sends a transactional request. A failure is recorded as either an abortable or a fatal error. */
    private <T> T callCoordinator(String requestName, Supplier<CompletableFuture<T>> request) {
        try {
            return calls.call(requestName, request, ProducerErrors::ofTransaction);
        } catch (RuntimeException e) {
            if (ProducerErrors.isAbortable(e)) {
                state.onError(e);
            } else if (state.producer() != null || !(e instanceof TimeoutException)) {
                // Only a timeout of InitProducerId may be retried.
                state.onFatalError(e);
            }
            throw e;
        }
    }

    @Override
    public void flush() {
        if (accumulator.isInCallback()) {
            throw new KafkaException(
                    "KafkaProducer.flush() invocation inside a callback is not permitted because it may lead to"
                            + " deadlock.");
        }
        BlockingCalls.await(accumulator.flush());
    }

    @Override
    public List<PartitionInfo> partitionsFor(String topic) {
        checkOpen();
        int count = awaitTopic(
                topic,
                null,
                () -> accumulator.topic(topic).map(Topic::partitions).orElse(null));
        List<PartitionInfo> partitions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            partitions.add(new PartitionInfo(topic, i, Node.noNode(), new Node[0], new Node[0]));
        }
        return partitions;
    }

    @Override
    public Map<MetricName, ? extends Metric> metrics() {
        return Map.of();
    }

    @Override
    public void registerMetricForSubscription(KafkaMetric metric) {
        // This producer pushes no client telemetry.
    }

    @Override
    public void unregisterMetricFromSubscription(KafkaMetric metric) {
        // This producer pushes no client telemetry.
    }

    @Override
    public Uuid clientInstanceId(Duration timeout) {
        throw new IllegalStateException("Telemetry is not enabled. Set config `enable.metrics.push` to `true`.");
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("Cannot perform operation after producer has been closed");
        }
    }

    @Override
    public void close() {
        close(Duration.ofMillis(Long.MAX_VALUE));
    }

    /** Aborts an open transaction within the timeout. With a zero timeout, all pending calls fail immediately. */
    @Override
    public void close(Duration timeout) {
        if (timeout.isZero() || closed || !state.isInTransaction() || accumulator.isInCallback()) {
            end();
            return;
        }
        CompletableFuture<Void> aborted = new CompletableFuture<>();
        aborted.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).whenComplete((_, _) -> end());
        try {
            abortTransaction();
        } catch (RuntimeException e) {
            // The next producer with this transactional id aborts the transaction, or it times out.
        } finally {
            aborted.complete(null);
        }
    }

    private void end() {
        closed = true;
        writer.close();
        accumulator.close(new KafkaException("Producer is closed forcefully."));
    }
}
