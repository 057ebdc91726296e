package io.millrace.cli;

import io.millrace.cli.record.Draft;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Produces records to one topic asynchronously and remembers the first failure. Not thread-safe. */
final class Writer implements AutoCloseable {

    private record Failure(String what, int bytes, Exception cause) {}

    private static final int WAIT_MILLIS = 10_000;

    private final String topic;
    private final Integer partition;
    private final List<Header> headers;
    private final boolean json;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLong written = new AtomicLong();
    private final AtomicBoolean hasWarnedOfTimestamps = new AtomicBoolean();
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /** @param json whether to print each record's partition and offset */
    Writer(Map<String, Object> settings, String topic, Integer partition, List<Header> headers, boolean json) throws IOException {
        this.topic = topic;
        this.partition = partition;
        this.headers = headers;
        this.json = json;
        settings.putIfAbsent("max.block.ms", WAIT_MILLIS);
        settings.putIfAbsent("delivery.timeout.ms", 3 * WAIT_MILLIS);
        try {
            producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        } catch (KafkaException wrong) {
            throw Answers.told(wrong);
        }
    }

    /** @throws IOException if this or an earlier record failed */
    void write(Draft draft) throws IOException {
        throwFailure();
        String what = draft.what();
        Long timestamp = draft.timestamp();
        int bytes = draft.value() == null ? 0 : draft.value().length;
        try {
            producer.send(new ProducerRecord<>(topic, partition != null ? partition : draft.partition(), timestamp, draft.key(), draft.value(),
                    Stream.concat(headers.stream(), draft.headers().stream()).toList()), (place, failed) -> {
                if (failed != null) {
                    failure.compareAndSet(null, new Failure(what, bytes, failed));
                    return;
                }
                written.incrementAndGet();
                tell(place);
                if (timestamp != null && timestamp != place.timestamp() && !hasWarnedOfTimestamps.getAndSet(true)) {
                    System.err.println("warning: timestamps are not preserved, because " + topic + " has message.timestamp.type=LogAppendTime");
                }
            });
        } catch (KafkaException failed) {
            failure.compareAndSet(null, new Failure(what, bytes, failed));
        }
        throwFailure();
    }

    /** Returns the partition count. Like a produce request, this triggers auto-creation of a missing topic. */
    int partitions(String what) throws IOException {
        try {
            return producer.partitionsFor(topic).size();
        } catch (KafkaException failed) {
            throw told(new Failure(what, 0, failed));
        }
    }

    private void tell(RecordMetadata place) {
        if (json) {
            System.out.println(Json.line(Topics.row("topic", place.topic(), "partition", place.partition(), "offset", place.offset(),
                    "timestamp", place.timestamp())));
        }
    }

    /** Waits until all records are acknowledged and returns their number. */
    long finish() throws IOException {
        producer.flush();
        throwFailure();
        return written.get();
    }

    /** Returns a suffix for an error message that says how many records were written. */
    String before() {
        producer.flush();
        long count = written.get();
        return count == 0 ? "" : "; " + count + (count == 1 ? " record was written" : " records were written");
    }

    private void throwFailure() throws IOException {
        Failure first = failure.get();
        if (first != null) {
            throw told(first);
        }
    }

    private IOException told(Failure first) {
        Exception cause = first.cause();
        if (cause instanceof RecordTooLargeException) {
            return new IOException(first.what() + " is " + first.bytes() + " bytes, which exceeds the limit of topic " + topic + "; raise it with 'millrace topic alter " + topic
                    + " --set max.message.bytes=N'" + before(), cause);
        }
        if (cause instanceof TimeoutException && cause.getMessage().contains("not present in metadata")) {
            if (cause.getMessage().startsWith("Partition")) {
                return new IOException(first.what() + ": topic " + topic + " has no " + (partition == null ? "such partition" : "partition " + partition)
                        + "; 'millrace topic describe " + topic + "' shows its partitions" + before(), cause);
            }
            // Without a broker's error as the cause, no broker responded at all.
            if (cause.getCause() instanceof UnknownTopicOrPartitionException || cause.getCause() instanceof LeaderNotAvailableException) {
                return new IOException("topic " + topic + " does not exist after " + WAIT_MILLIS / 1000 + " s: automatic topic creation is disabled or slow; create it with 'millrace topic create "
                        + topic + "'", cause);
            }
        }
        return new IOException(first.what() + ": " + Answers.told(cause).getMessage() + before(), cause);
    }

    @Override
    public void close() {
        producer.close();
    }
}
