package io.millrace.broker.mirror.control;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads ranges of offsets with Kafka's own consumer, one at a time. Not thread-safe; methods block. */
final class RangeReader implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration STALL = Duration.ofSeconds(30);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Operation operation;

    RangeReader(Site site, IsolationLevel isolation, Operation operation) {
        Map<String, Object> settings = new HashMap<>(site.settings());
        settings.put("isolation.level", isolation.toString());
        settings.put("auto.offset.reset", "none");
        settings.put("allow.auto.create.topics", false);
        settings.put("default.api.timeout.ms", (int) STALL.toMillis());
        settings.put("max.poll.records", 50);
        // The next partition's first fetch waits for the last one of this partition.
        settings.put("fetch.max.wait.ms", 20);
        consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        this.operation = operation;
    }

    long start(TopicPartition partition) {
        return consumer.beginningOffsets(List.of(partition)).get(partition);
    }

    /** Returns the high watermark, or the last stable offset with {@code READ_COMMITTED}. */
    long end(TopicPartition partition) {
        return consumer.endOffsets(List.of(partition)).get(partition);
    }

    /** The iterator throws a {@code KafkaException} if the range is deleted or the side stalls. */
    Iterator<ConsumerRecord<byte[], byte[]>> read(TopicPartition partition, long from, long to) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, from);
        return new Iterator<>() {
            private Iterator<ConsumerRecord<byte[], byte[]>> polled = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                long progressAt = System.nanoTime();
                while (!polled.hasNext() && consumer.position(partition) < to) {
                    operation.checkCanceled();
                    long before = consumer.position(partition);
                    polled = consumer.poll(POLL).records(partition).stream()
                            .filter(record -> record.offset() < to)
                            .iterator();
                    if (consumer.position(partition) > before) {
                        progressAt = System.nanoTime();
                    } else if (System.nanoTime() - progressAt > STALL.toNanos()) {
                        throw new TimeoutException("no records arrive");
                    }
                }
                return polled.hasNext();
            }

            @Override
            public ConsumerRecord<byte[], byte[]> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return polled.next();
            }
        };
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
