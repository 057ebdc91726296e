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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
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
    private static final long LOCK_WAIT_MS = 100;

    /** @param value null for a tombstone */
    public record Write(byte[] key, byte[] value) {}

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
        acquire(cancellation);
        try {
            for (int attempt = 1; !attempt(cycle); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw SqlState.SERIALIZATION_FAILURE.error(
                            "other nodes keep writing to topic " + topic + "; try again");
                }
                cancellation.check();
                // Nodes that pause equally long would fence each other again.
                Node.pause(Math.floorMod(System.nanoTime() / 1000, 20L * attempt * attempt));
            }
        } finally {
            lock.unlock();
        }
    }

    private void acquire(Cancellation cancellation) {
        try {
            while (!lock.tryLock(LOCK_WAIT_MS, TimeUnit.MILLISECONDS)) {
                cancellation.check();
            }
        } catch (InterruptedException e) {
            throw Node.interrupted(e);
        }
    }

    private boolean attempt(Supplier<List<Write>> cycle) {
        boolean committing = false;
        boolean reused = producer != null;
        try {
            Producer<byte[], byte[]> writer = reused ? producer : open();
            List<Write> writes = cycle.get();
            if (writes.isEmpty()) {
                return true;
            }
            writer.beginTransaction();
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            writes.forEach(write -> sent.add(writer.send(new ProducerRecord<>(topic, 0, write.key, write.value))));
            writer.flush();
            sent.forEach(Node::await);
            committing = true;
            writer.commitTransaction();
            return true;
        } catch (KafkaException | IllegalStateException e) {
            abort();
            if (isFenced(e) || (reused && !committing)) {
                LOG.debug("repeating a write to topic {}", topic, e);
                return false;
            }
            throw new SqlException(
                    SqlState.IO_ERROR,
                    "cannot write to topic " + topic
                            + (committing ? ", and it is unknown whether the change is committed: " : ": ")
                            + e.getMessage(),
                    e);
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
