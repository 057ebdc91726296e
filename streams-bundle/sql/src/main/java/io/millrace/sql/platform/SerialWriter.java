package io.millrace.sql.platform;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.table.ConsumerFactory;
import io.millrace.table.FencedWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes read-modify-write cycles on a topic with one partition, across all nodes. A node that starts to write fences
 * the previous one, whose cycle then fails and is repeated. Thread-safe.
 */
public final class SerialWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SerialWriter.class);
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(15);
    private static final int ATTEMPTS = 20;

    /** @param value null for a tombstone */
    public record Write(byte[] key, byte[] value) {

        public long bytes() {
            return (key == null ? 0L : key.length) + (value == null ? 0 : value.length);
        }
    }

    private final String topic;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final FencedWriter writer;

    public SerialWriter(Node node, String topic) {
        this.topic = topic;
        ConsumerFactory consumers =
                settings -> ConsumerFactory.of(node.clientSettings()).create(settings);
        this.writer = new FencedWriter("millrace-sql-" + topic, TRANSACTION_TIMEOUT, node::producer, consumers);
    }

    /** @param cycle reads the topic to its high watermark and returns what to write; it may be called again */
    public void write(Cancellation cancellation, Supplier<List<Write>> cycle) {
        write(List.of(this), cancellation, 0, () -> List.of(cycle.get()), () -> true);
    }

    /**
     * Writes several topics in the transaction of the first. The writers of the others are fenced only once its records are
     * in their topics: a cycle that starts later waits for those records, and an earlier one has either committed or fails.
     *
     * @param writers in an order that all callers share
     * @param cycle returns the writes of each
     * @param mayCommit must return false if an earlier cycle has committed since this one has read
     */
    public static void write(
            List<SerialWriter> writers,
            Cancellation cancellation,
            long lockTimeoutMillis,
            Supplier<List<List<Write>>> cycle,
            BooleanSupplier mayCommit) {
        List<SerialWriter> locked = new ArrayList<>();
        try {
            for (SerialWriter writer : writers) {
                Locks.acquire(writer.lock, cancellation, lockTimeoutMillis);
                locked.add(writer);
            }
            for (int attempt = 1; !writers.getFirst().attempt(writers, cycle, mayCommit); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw SqlState.SERIALIZATION_FAILURE.error(
                            "other nodes keep writing to topic " + writers.getFirst().topic + "; try again");
                }
                cancellation.check();
                // Nodes that pause equally long would fence each other again.
                Node.pause(Math.floorMod(System.nanoTime() / 1000, 20L * attempt * attempt));
            }
        } finally {
            locked.forEach(writer -> writer.lock.unlock());
        }
    }

    private boolean attempt(List<SerialWriter> writers, Supplier<List<List<Write>>> cycle, BooleanSupplier mayCommit) {
        boolean isReused = writer.isOpen();
        try {
            if (!isReused) {
                writer.fence();
            }
            List<List<Write>> writes = cycle.get();
            List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
            for (int i = 0; i < writers.size(); i++) {
                for (Write write : writes.get(i)) {
                    records.add(new ProducerRecord<>(writers.get(i).topic, 0, write.key, write.value));
                }
            }
            return records.isEmpty()
                    || writer.commit(records, () -> {
                        writers.subList(1, writers.size()).forEach(other -> other.writer.fence());
                        return mayCommit.getAsBoolean();
                    });
        } catch (KafkaException | IllegalStateException e) {
            writers.forEach(SerialWriter::close);
            boolean isUnknown = e instanceof FencedWriter.UnknownOutcomeException;
            if (!isUnknown && (isReused || FencedWriter.isFenced(e))) {
                LOG.debug("repeating a write to topic {}", topic, e);
                return false;
            }
            throw new SqlException(
                    SqlState.IO_ERROR,
                    "cannot write to topic " + topic
                            + (isUnknown ? ", and it is unknown whether the change is committed: " : ": ")
                            + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
