package io.millrace.sql.platform;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes read-modify-write cycles on a topic with one partition, across all nodes. They share a transactional id, so
 * a node that starts to write fences the previous one, whose cycle then fails and is repeated (KIP-98). Thread-safe.
 */
public final class FencedWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FencedWriter.class);

    /** Readers wait this long for a writer that died in a transaction. */
    private static final int TRANSACTION_TIMEOUT_MS = 15_000;

    private static final int ATTEMPTS = 20;

    /** @param value null for a tombstone */
    public record Write(byte[] key, byte[] value) {

        public long bytes() {
            return (key == null ? 0L : key.length) + (value == null ? 0 : value.length);
        }
    }

    private final Node node;
    private final String topic;
    private final ReentrantLock lock = new ReentrantLock(true);
    private volatile Producer<byte[], byte[]> producer;

    public FencedWriter(Node node, String topic) {
        this.node = node;
        this.topic = topic;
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
            List<FencedWriter> writers,
            Cancellation cancellation,
            long lockTimeoutMillis,
            Supplier<List<List<Write>>> cycle,
            BooleanSupplier mayCommit) {
        List<FencedWriter> locked = new ArrayList<>();
        try {
            for (FencedWriter writer : writers) {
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

    private boolean attempt(List<FencedWriter> writers, Supplier<List<List<Write>>> cycle, BooleanSupplier mayCommit) {
        boolean inTransaction = false;
        boolean committing = false;
        boolean reused = producer != null;
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try {
            Producer<byte[], byte[]> writer = reused ? producer : open();
            List<List<Write>> writes = cycle.get();
            if (writes.stream().allMatch(List::isEmpty)) {
                return true;
            }
            writer.beginTransaction();
            inTransaction = true;
            for (int i = 0; i < writers.size(); i++) {
                for (Write write : writes.get(i)) {
                    sent.add(writer.send(new ProducerRecord<>(writers.get(i).topic, 0, write.key, write.value)));
                }
            }
            writer.flush();
            sent.forEach(Node::await);
            for (FencedWriter other : writers.subList(1, writers.size())) {
                other.close();
                other.open();
            }
            committing = mayCommit.getAsBoolean();
            if (committing) {
                writer.commitTransaction();
                inTransaction = false;
            }
            return committing;
        } catch (KafkaException | IllegalStateException e) {
            abort();
            writers.forEach(FencedWriter::close);
            if (isFenced(e) || (reused && !committing)) {
                LOG.debug("repeating a write to topic {}", topic, e);
                return false;
            }
            CommitOutcome outcome = committing ? outcome(Node.await(sent.getLast())) : CommitOutcome.UNKNOWN;
            if (outcome != CommitOutcome.UNKNOWN) {
                LOG.info("a commit to topic {} failed, and the log shows it as {}: {}", topic, outcome, e.getMessage());
                return outcome == CommitOutcome.COMMITTED;
            }
            throw new SqlException(
                    SqlState.IO_ERROR,
                    "cannot write to topic " + topic
                            + (committing ? ", and it is unknown whether the change is committed: " : ": ")
                            + e.getMessage(),
                    e);
        } finally {
            if (inTransaction) {
                abort();
            }
        }
    }

    private CommitOutcome outcome(RecordMetadata last) {
        Duration timeout = Duration.ofMillis(TRANSACTION_TIMEOUT_MS);
        try {
            return CommitOutcome.read(new Topics(node).reader(last.topic(), 0), last.offset(), timeout);
        } catch (RuntimeException e) {
            LOG.debug("cannot read the outcome of a commit to topic {}", topic, e);
            return CommitOutcome.UNKNOWN;
        }
    }

    private static boolean isFenced(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof ProducerFencedException
                        || cause instanceof InvalidProducerEpochException
                        || cause instanceof InvalidTxnStateException);
    }

    private Producer<byte[], byte[]> open() {
        Producer<byte[], byte[]> opened = node.producer(
                Map.of("transactional.id", "millrace-sql-" + topic, "transaction.timeout.ms", TRANSACTION_TIMEOUT_MS));
        producer = opened;
        opened.initTransactions();
        return opened;
    }

    private void abort() {
        Producer<byte[], byte[]> failed = producer;
        try {
            if (failed != null) {
                failed.abortTransaction();
            }
        } catch (KafkaException | IllegalStateException e) {
            LOG.debug("the next writer of topic {} aborts the transaction, if there is one", topic, e);
        }
        close();
    }

    @Override
    public void close() {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }
}
