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

/** Writes records into one topic, many at a time, and knows which one failed first. One thread. */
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

    /** @param json whether to print where each record is */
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

    /** @throws IOException also for an earlier record */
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
                    System.err.println("warning: timestamps are not kept, because " + topic + " has message.timestamp.type=LogAppendTime");
                }
            });
        } catch (KafkaException failed) {
            failure.compareAndSet(null, new Failure(what, bytes, failed));
        }
        throwFailure();
    }

    /** How many partitions the topic has. Like a record, it has the cluster create a missing topic. */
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

    /** @return how many records are acknowledged, which is all */
    long finish() throws IOException {
        producer.flush();
        throwFailure();
        return written.get();
    }

    /** What has become of the records before one that failed. */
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
            return new IOException(first.what() + " has " + first.bytes() + " bytes, more than " + topic + " takes; 'millrace topic alter " + topic
                    + " --set max.message.bytes=N' changes that" + before(), cause);
        }
        if (cause instanceof TimeoutException && cause.getMessage().contains("not present in metadata")) {
            if (cause.getMessage().startsWith("Partition")) {
                return new IOException(first.what() + ": there is no " + (partition == null ? "such partition" : "partition " + partition) + " of a topic " + topic
                        + "; 'millrace topic describe " + topic + "' shows those that there are" + before(), cause);
            }
            // Without the broker's error as the cause, no broker has answered at all.
            if (cause.getCause() instanceof UnknownTopicOrPartitionException || cause.getCause() instanceof LeaderNotAvailableException) {
                return new IOException("there is no topic " + topic + " after " + WAIT_MILLIS / 1000 + " s: the cluster makes none by itself, or is slow; 'millrace topic create "
                        + topic + "' makes it", cause);
            }
        }
        return new IOException(first.what() + ": " + Answers.told(cause).getMessage() + before(), cause);
    }

    @Override
    public void close() {
        producer.close();
    }
}
