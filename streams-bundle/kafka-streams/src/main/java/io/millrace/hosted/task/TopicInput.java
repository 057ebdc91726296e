package io.millrace.hosted.task;

import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.RecordException;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig.TaskConfig;
import org.apache.kafka.streams.errors.internals.FailedProcessingException;
import org.apache.kafka.streams.processor.FailOnInvalidTimestamp;
import org.apache.kafka.streams.processor.LogAndSkipOnInvalidTimestamp;
import org.apache.kafka.streams.processor.TimestampExtractor;
import org.apache.kafka.streams.processor.UsePartitionTimeOnInvalidTimestamp;
import org.apache.kafka.streams.processor.internals.Nodes;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.processor.internals.RecordDeserializer;
import org.apache.kafka.streams.processor.internals.SourceNode;
import org.apache.kafka.streams.processor.internals.TopicPartitionMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An input partition of a Kafka Streams source node. */
final class TopicInput extends InputPartition {

    private static final Logger LOG = LoggerFactory.getLogger(TopicInput.class);

    /** The extractors that return the record's own timestamp if it is valid. */
    private static final Set<Class<? extends TimestampExtractor>> RECORD_TIME_EXTRACTORS = Set.of(
            FailOnInvalidTimestamp.class, LogAndSkipOnInvalidTimestamp.class, UsePartitionTimeOnInvalidTimestamp.class);

    private final TopologyTask task;
    private final SourceNode<?, ?> source;
    private final TaskConfig config;
    private final TimestampExtractor extractor;
    private final boolean usesRecordTime;
    private final Sensor droppedRecordsSensor;
    private long partitionTime = -1;
    private long committedPosition;
    private boolean deserializationFailed;

    private Object key;
    private Object value;
    private byte[] rawKey;
    private byte[] rawValue;
    private RecordHeaders headers;

    TopicInput(
            String topic,
            int partition,
            TopologyTask task,
            SourceNode<?, ?> source,
            TaskConfig config,
            Sensor droppedRecordsSensor) {
        super(topic, partition);
        this.task = task;
        this.source = source;
        this.config = config;
        this.extractor = source.timestampExtractor() != null ? source.timestampExtractor() : config.timestampExtractor;
        this.usesRecordTime = RECORD_TIME_EXTRACTORS.contains(extractor.getClass());
        this.droppedRecordsSensor = droppedRecordsSensor;
    }

    void committed() {
        committedPosition = position();
    }

    /** Returns the position at the last commit, or 0 before the first. */
    long committedPosition() {
        return committedPosition;
    }

    void partitionTime(long committed) {
        partitionTime = committed;
    }

    @Override
    public String metadata() {
        return new TopicPartitionMetadata(partitionTime, task.metadata()).encode();
    }

    @Override
    protected long decode(Record record) {
        rawKey = Utils.toNullableArray(record.key());
        rawValue = Utils.toNullableArray(record.value());
        headers = new RecordHeaders(record.headers());
        deserializationFailed = true;
        try {
            key = Nodes.deserializeKey(source, topic(), headers, rawKey);
            value = Nodes.deserializeValue(source, topic(), headers, rawValue);
        } catch (Exception e) {
            // Throws unless the exception handler skips the record.
            RecordDeserializer.handleDeserializationFailure(
                    config.deserializationExceptionHandler,
                    task.context(),
                    e,
                    toConsumerRecord(record, rawKey, rawValue),
                    LOG,
                    droppedRecordsSensor,
                    source.name());
            return -1;
        }
        deserializationFailed = false;
        if (usesRecordTime && record.timestamp() >= 0) {
            return record.timestamp();
        }
        long timestamp = extractor.extract(toConsumerRecord(record, key, value), partitionTime);
        if (timestamp < 0) {
            droppedRecordsSensor.record();
        }
        return timestamp;
    }

    private <T> ConsumerRecord<T, T> toConsumerRecord(Record record, T withKey, T withValue) {
        return new ConsumerRecord<>(
                topic(),
                partition(),
                record.offset(),
                record.timestamp(),
                TimestampType.CREATE_TIME,
                record.keySize(),
                record.valueSize(),
                withKey,
                withValue,
                headers,
                Optional.empty());
    }

    @Override
    protected void process(long offset, long timestamp) {
        partitionTime = Math.max(partitionTime, timestamp);
        task.process(
                source,
                key,
                value,
                new ProcessorRecordContext(timestamp, offset, partition(), topic(), headers, rawKey, rawValue));
    }

    @Override
    protected RecordException failure(long offset, RuntimeException e) {
        String where = "record " + topic() + "-" + partition() + "@" + offset;
        if (deserializationFailed) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return new RecordException(
                    where + " cannot be deserialized: " + Failure.line(cause)
                            + "; all earlier records are processed. To skip it, set "
                            + StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG
                            + " in the job's config, or delete the job, reset its consumer group's offset to "
                            + (offset + 1) + " and create the job again",
                    e);
        }
        return e instanceof FailedProcessingException failed && failed.getCause() != null
                ? new RecordException(
                        where + ", processor " + failed.failedProcessorNodeName() + ": "
                                + Failure.line(failed.getCause()),
                        failed.getCause())
                : new RecordException(where + ": " + Failure.line(e), e);
    }
}
