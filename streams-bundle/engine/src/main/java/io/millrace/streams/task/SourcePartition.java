package io.millrace.streams.task;

import io.millrace.streams.TimestampExtractor;
import io.millrace.streams.flow.InputPartition;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Utils;

/** An input partition of a DSL job. It deserializes records and passes them to a chain of steps. */
final class SourcePartition extends InputPartition {

    private final Serde<Object> keySerde;
    private final Serde<Object> valueSerde;
    private final TimestampExtractor extractor;
    private final boolean table;
    private final Step firstStep;
    private final Counters counters;
    private long partitionTime = -1;
    private Object headKey;
    private Object headValue;

    SourcePartition(
            String topic,
            int partition,
            Serde<Object> keySerde,
            Serde<Object> valueSerde,
            TimestampExtractor extractor,
            boolean table,
            Step firstStep,
            Counters counters) {
        super(topic, partition);
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
        this.extractor = extractor;
        this.table = table;
        this.firstStep = firstStep;
        this.counters = counters;
    }

    boolean isTable() {
        return table;
    }

    @Override
    protected long decode(Record record) {
        headKey = record.hasKey() ? keySerde.deserializer().deserialize(topic(), Utils.toArray(record.key())) : null;
        headValue = record.hasValue()
                ? valueSerde.deserializer().deserialize(topic(), Utils.toArray(record.value()))
                : null;
        long timestamp =
                extractor == null ? record.timestamp() : extractor.extract(toConsumerRecord(record), partitionTime);
        if (timestamp < 0) {
            counters.dropped++;
        }
        partitionTime = Math.max(partitionTime, timestamp);
        return timestamp;
    }

    @Override
    protected void process(long offset, long timestamp) {
        firstStep.process(headKey, headValue, timestamp);
        counters.processed++;
        headKey = null;
        headValue = null;
    }

    private ConsumerRecord<Object, Object> toConsumerRecord(Record record) {
        return new ConsumerRecord<>(
                topic(),
                partition(),
                record.offset(),
                record.timestamp(),
                TimestampType.CREATE_TIME,
                record.keySize(),
                record.valueSize(),
                headKey,
                headValue,
                new RecordHeaders(record.headers()),
                Optional.empty());
    }
}
