package io.millrace.hosted.task;

import io.millrace.streams.flow.Output;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProcessingExceptionHandler;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.errors.ProductionExceptionHandler.SerializationExceptionOrigin;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.errors.internals.DefaultErrorHandlerContext;
import org.apache.kafka.streams.errors.internals.FailedProcessingException;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.processor.internals.RecordCollector;

/** Writes the output of sink nodes, and dead letter queue records, to the task's transaction. */
final class TaskRecordCollector implements RecordCollector {

    /** The default {@code max.request.size}. Jobs that change it run on Kafka Streams. */
    private static final int MAX_RECORD_BYTES = 1024 * 1024;

    private final TaskId task;
    private final Output output;
    private final ToIntFunction<String> partitions;
    private final ProductionExceptionHandler handler;
    private final Sensor droppedRecordsSensor;
    private final PunctuationScheduler scheduler;

    /** @param partitions returns the partition count of a source or internal topic, and 0 for any other */
    TaskRecordCollector(
            TaskId task,
            Output output,
            ToIntFunction<String> partitions,
            ProductionExceptionHandler handler,
            Sensor droppedRecordsSensor,
            PunctuationScheduler scheduler) {
        this.task = task;
        this.output = output;
        this.partitions = partitions;
        this.handler = handler;
        this.droppedRecordsSensor = droppedRecordsSensor;
        this.scheduler = scheduler;
    }

    @Override
    public <K, V> void send(
            String topic,
            K key,
            V value,
            Headers headers,
            Long timestamp,
            Serializer<K> keySerializer,
            Serializer<V> valueSerializer,
            String node,
            InternalProcessorContext<Void, Void> context,
            StreamPartitioner<? super K, ? super V> partitioner) {
        if (partitioner == null) {
            send(topic, key, value, headers, (Integer) null, timestamp, keySerializer, valueSerializer, node, context);
            return;
        }
        int known = partitions.applyAsInt(topic);
        int count = known > 0 ? known : output.partitionCount(topic);
        if (count == 0) {
            throw new StreamsException("processor " + node + " writes to the topic " + topic
                    + " with a custom partitioner, but the topic does not exist; create it");
        }
        Optional<Set<Integer>> chosen = partitioner.partitions(topic, key, value, count);
        if (chosen.isEmpty()) {
            send(topic, key, value, headers, (Integer) null, timestamp, keySerializer, valueSerializer, node, context);
        } else if (chosen.get().isEmpty()) {
            droppedRecordsSensor.record();
        } else {
            for (int partition : chosen.get()) {
                send(topic, key, value, headers, partition, timestamp, keySerializer, valueSerializer, node, context);
            }
        }
    }

    @Override
    public <K, V> void send(
            String topic,
            K key,
            V value,
            Headers headers,
            Integer partition,
            Long timestamp,
            Serializer<K> keySerializer,
            Serializer<V> valueSerializer,
            String node,
            InternalProcessorContext<Void, Void> context) {
        SerializationExceptionOrigin origin = SerializationExceptionOrigin.KEY;
        byte[] keyBytes;
        byte[] valueBytes;
        try {
            keyBytes = keySerializer.serialize(topic, headers, key);
            origin = SerializationExceptionOrigin.VALUE;
            valueBytes = valueSerializer.serialize(topic, headers, value);
        } catch (ClassCastException e) {
            boolean isKey = origin == SerializationExceptionOrigin.KEY;
            throw serdeMismatch(node, topic, origin, isKey ? key : value, isKey ? keySerializer : valueSerializer, e);
        } catch (Exception e) {
            handleSerializationError(
                    new ProducerRecord<>(topic, partition, timestamp, key, value, headers), e, origin, node, context);
            return;
        }
        // The exact size is computed only for large records.
        if (length(keyBytes) + length(valueBytes) > MAX_RECORD_BYTES / 2
                && skipIfTooLarge(
                        new ProducerRecord<>(topic, partition, timestamp, keyBytes, valueBytes, headers),
                        node,
                        context)) {
            return;
        }
        output.send(
                topic,
                partition == null ? Output.BY_KEY : partition,
                keyBytes,
                valueBytes,
                timestamp == null ? scheduler.now() : timestamp,
                headers == null ? List.of() : headers);
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /**
     * Passes an oversized record to the exception handler before the producer rejects it, which would abort the
     * transaction.
     *
     * @return whether the record is to be skipped
     */
    private boolean skipIfTooLarge(
            ProducerRecord<byte[], byte[]> record, String node, InternalProcessorContext<?, ?> context) {
        int size = AbstractRecords.estimateSizeInBytesUpperBound(
                RecordBatch.CURRENT_MAGIC_VALUE,
                CompressionType.NONE,
                record.key(),
                record.value(),
                record.headers().toArray());
        // Changelog records have no node. Skipping one would lose state.
        if (size <= MAX_RECORD_BYTES || node == null) {
            return false;
        }
        RecordTooLargeException failure = new RecordTooLargeException("a record for the topic " + record.topic()
                + " has " + size + " bytes, which exceeds max.request.size (" + MAX_RECORD_BYTES + ")");
        ProductionExceptionHandler.Response response =
                handler.handleError(errorContext(node, context), record, failure);
        sendToDeadLetterQueue(response.deadLetterQueueRecords());
        if (response.result() != ProductionExceptionHandler.Result.RESUME) {
            // This type bypasses the processing exception handler.
            throw new FailedProcessingException(failure.getMessage(), node, failure);
        }
        droppedRecordsSensor.record();
        return true;
    }

    private static StreamsException serdeMismatch(
            String node,
            String topic,
            SerializationExceptionOrigin origin,
            Object rejected,
            Serializer<?> serializer,
            ClassCastException e) {
        return new StreamsException(
                "processor " + node + " writes a " + origin.name().toLowerCase(Locale.ROOT) + " of type "
                        + (rejected == null ? null : rejected.getClass().getName()) + " to the topic " + topic
                        + ", which " + serializer.getClass().getName()
                        + " cannot serialize; set a matching serde in Produced or in the job's config",
                e);
    }

    private void handleSerializationError(
            ProducerRecord<?, ?> record,
            Exception failure,
            SerializationExceptionOrigin origin,
            String node,
            InternalProcessorContext<?, ?> context) {
        ProductionExceptionHandler.Response response =
                handler.handleSerializationError(errorContext(node, context), record, failure, origin);
        sendToDeadLetterQueue(response.deadLetterQueueRecords());
        if (response.result() != ProductionExceptionHandler.Result.RESUME) {
            throw new StreamsException(
                    "processor " + node + " cannot write a record to the topic " + record.topic(), failure);
        }
        droppedRecordsSensor.record();
    }

    /** Passes a punctuator's failure to the exception handler, and returns whether processing should resume. */
    boolean shouldResume(
            ProcessingExceptionHandler processingHandler,
            Exception failure,
            String node,
            InternalProcessorContext<?, ?> context) {
        ProcessingExceptionHandler.Response response =
                processingHandler.handleError(errorContext(node, context), null, failure);
        sendToDeadLetterQueue(response.deadLetterQueueRecords());
        boolean resume = response.result() == ProcessingExceptionHandler.Result.RESUME;
        if (resume) {
            droppedRecordsSensor.record();
        }
        return resume;
    }

    private ErrorHandlerContext errorContext(String node, InternalProcessorContext<?, ?> context) {
        ProcessorRecordContext record = context == null ? null : context.recordContext();
        return record == null
                ? new DefaultErrorHandlerContext(
                        context, null, -1, -1, new RecordHeaders(), node, task, -1L, null, null)
                : new DefaultErrorHandlerContext(
                        context,
                        record.topic(),
                        record.partition(),
                        record.offset(),
                        record.headers(),
                        node,
                        task,
                        record.timestamp(),
                        record.sourceRawKey(),
                        record.sourceRawValue());
    }

    private void sendToDeadLetterQueue(List<ProducerRecord<byte[], byte[]>> records) {
        for (ProducerRecord<byte[], byte[]> record : records) {
            send(null, null, null, null, record);
        }
    }

    @Override
    public <K, V> void send(
            K key,
            V value,
            String node,
            InternalProcessorContext<?, ?> context,
            ProducerRecord<byte[], byte[]> record) {
        long defaultTime = context == null || context.recordContext() == null
                ? scheduler.now()
                : context.recordContext().timestamp();
        long time = record.timestamp() != null ? record.timestamp() : defaultTime;
        output.send(
                record.topic(),
                record.partition() == null ? Output.BY_KEY : record.partition(),
                record.key(),
                record.value(),
                time,
                record.headers());
    }

    @Override
    public void initialize() {
        // The worker manages the transaction.
    }

    @Override
    public void flush() {
        // The worker manages the transaction.
    }

    @Override
    public void closeClean() {
        // The worker manages the transaction.
    }

    @Override
    public void closeDirty() {
        // The worker manages the transaction.
    }

    @Override
    public Map<TopicPartition, Long> offsets() {
        return Map.of();
    }
}
