package io.millrace.cli;

import io.millrace.cli.record.InputRecord;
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
final class RecordWriter implements AutoCloseable {

    private record Failure(String label, int bytes, Exception cause) {}

    private static final int MAX_BLOCK_MS = 10_000;

    private final String topic;
    private final Integer partition;
    private final List<Header> headers;
    private final boolean json;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLong written = new AtomicLong();
    private final AtomicBoolean hasWarnedOfTimestamps = new AtomicBoolean();
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /** @param json whether to print each record's partition and offset */
    RecordWriter(Map<String, Object> settings, String topic, Integer partition, List<Header> headers, boolean json)
            throws IOException {
        this.topic = topic;
        this.partition = partition;
        this.headers = headers;
        this.json = json;
        settings.putIfAbsent("max.block.ms", MAX_BLOCK_MS);
        settings.putIfAbsent("delivery.timeout.ms", 3 * MAX_BLOCK_MS);
        try {
            producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
    }

    /** @throws IOException if this or an earlier record failed */
    void write(InputRecord record) throws IOException {
        throwFailure();
        String label = record.label();
        Long timestamp = record.timestamp();
        int bytes = record.value() == null ? 0 : record.value().length;
        try {
            producer.send(
                    new ProducerRecord<>(
                            topic,
                            partition != null ? partition : record.partition(),
                            timestamp,
                            record.key(),
                            record.value(),
                            Stream.concat(headers.stream(), record.headers().stream())
                                    .toList()),
                    (metadata, e) -> {
                        if (e != null) {
                            failure.compareAndSet(null, new Failure(label, bytes, e));
                            return;
                        }
                        written.incrementAndGet();
                        printMetadata(metadata);
                        if (timestamp != null
                                && timestamp != metadata.timestamp()
                                && !hasWarnedOfTimestamps.getAndSet(true)) {
                            System.err.println("warning: timestamps are not preserved, because " + topic
                                    + " has message.timestamp.type=LogAppendTime");
                        }
                    });
        } catch (KafkaException e) {
            failure.compareAndSet(null, new Failure(label, bytes, e));
        }
        throwFailure();
    }

    /** Returns the partition count. Like a produce request, this triggers auto-creation of a missing topic. */
    int partitionCount(String label) throws IOException {
        try {
            return producer.partitionsFor(topic).size();
        } catch (KafkaException e) {
            throw toIOException(new Failure(label, 0, e));
        }
    }

    private void printMetadata(RecordMetadata metadata) {
        if (json) {
            System.out.println(Json.line(Topics.row(
                    "topic",
                    metadata.topic(),
                    "partition",
                    metadata.partition(),
                    "offset",
                    metadata.offset(),
                    "timestamp",
                    metadata.timestamp())));
        }
    }

    /** Waits until all records are acknowledged and returns their number. */
    long finish() throws IOException {
        producer.flush();
        throwFailure();
        return written.get();
    }

    /** Returns a suffix for an error message that says how many records were written. */
    String writtenSuffix() {
        producer.flush();
        long count = written.get();
        return count == 0 ? "" : "; " + count + (count == 1 ? " record was written" : " records were written");
    }

    private void throwFailure() throws IOException {
        Failure first = failure.get();
        if (first != null) {
            throw toIOException(first);
        }
    }

    private IOException toIOException(Failure first) {
        Exception cause = first.cause();
        if (cause instanceof RecordTooLargeException) {
            return new IOException(
                    first.label() + " is " + first.bytes() + " bytes, which exceeds the limit of topic " + topic
                            + "; raise it with 'millrace topic alter " + topic + " --set max.message.bytes=N'"
                            + writtenSuffix(),
                    cause);
        }
        if (cause instanceof TimeoutException && cause.getMessage().contains("not present in metadata")) {
            if (cause.getMessage().startsWith("Partition")) {
                return new IOException(
                        first.label() + ": topic " + topic + " has no "
                                + (partition == null ? "such partition" : "partition " + partition)
                                + "; 'millrace topic describe " + topic + "' shows its partitions" + writtenSuffix(),
                        cause);
            }
            // Without a broker's error as the cause, no broker responded at all.
            if (cause.getCause() instanceof UnknownTopicOrPartitionException
                    || cause.getCause() instanceof LeaderNotAvailableException) {
                return new IOException(
                        "topic " + topic + " does not exist after " + MAX_BLOCK_MS / 1000
                                + " s: automatic topic creation is disabled or slow; create it with 'millrace topic"
                                + " create "
                                + topic + "'",
                        cause);
            }
        }
        if (cause instanceof TimeoutException && cause.getMessage().startsWith("Expiring")) {
            // The producer has metadata, so TLS and authentication work. It does not tell which error it has retried.
            return new IOException(
                    first.label() + " (" + first.bytes() + " bytes) was not acknowledged within delivery.timeout.ms;"
                            + " check 'millrace status' for too few in-sync replicas, an offline partition or a full"
                            + " disk, and max.message.bytes of topic " + topic + writtenSuffix(),
                    cause);
        }
        return new IOException(
                first.label() + ": " + KafkaResults.toIOException(cause).getMessage() + writtenSuffix(), cause);
    }

    @Override
    public void close() {
        producer.close();
    }
}
