package io.millrace.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
 * Writes transactions under a transactional id that all nodes share, so that only the last one to call {@link #fence}
 * can commit (KIP-98). A node that fences, reads to the end, decides and commits has therefore seen every earlier
 * commit. Methods block, and throw what the producer throws. One thread writes at a time; any may close.
 */
public final class FencedWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FencedWriter.class);

    /** A commit failed, and the log does not show whether it took effect. */
    public static final class UnknownOutcomeException extends KafkaException {

        private static final long serialVersionUID = 1;

        UnknownOutcomeException(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private final String transactionalId;
    private final Duration timeout;
    private final Function<Map<String, Object>, Producer<byte[], byte[]>> producers;
    private final ConsumerFactory consumers;
    private volatile Producer<byte[], byte[]> producer;
    private volatile long endOffset;

    /**
     * @param timeout of transactions; readers wait this long for a writer that died in one
     * @param producers adds the bundle's connection and tuning to the settings
     */
    public FencedWriter(
            String transactionalId,
            Duration timeout,
            Function<Map<String, Object>, Producer<byte[], byte[]>> producers,
            ConsumerFactory consumers) {
        this.transactionalId = transactionalId;
        this.timeout = timeout;
        this.producers = producers;
        this.consumers = consumers;
    }

    /** Makes this the only writer. An earlier writer's transaction is then either committed or will never be. */
    public void fence() {
        close();
        Producer<byte[], byte[]> opened = producers.apply(
                Map.of("transactional.id", transactionalId, "transaction.timeout.ms", (int) timeout.toMillis()));
        producer = opened;
        opened.initTransactions();
    }

    /** False before the first {@link #fence}, and after a failed commit or a {@link #close}. */
    public boolean isOpen() {
        return producer != null;
    }

    /** The offset after the last record of the last commit; 0 after a {@link #close}. */
    public long endOffset() {
        return endOffset;
    }

    /**
     * Commits all records or none. Any failure closes the writer.
     *
     * @param records at least one
     * @param mayCommit null, or asked when the records are in their topics; false aborts the transaction
     * @return false if nothing was committed, and another attempt may succeed after fencing and reading again
     * @throws UnknownOutcomeException if the records may have been committed; after other exceptions they are not
     */
    public boolean commit(List<ProducerRecord<byte[], byte[]>> records, BooleanSupplier mayCommit) {
        Producer<byte[], byte[]> writer = producer;
        if (writer == null) {
            return false;
        }
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        boolean isCommitting = false;
        try {
            writer.beginTransaction();
            records.forEach(record -> sent.add(writer.send(record)));
            if (mayCommit != null) {
                writer.flush();
                sent.forEach(send -> CompactedTopic.await(send, timeout));
                if (!mayCommit.getAsBoolean()) {
                    abort(writer);
                    return false;
                }
            }
            isCommitting = true;
            writer.commitTransaction();
        } catch (RuntimeException e) {
            abort(writer);
            if (isFenced(e)) {
                LOG.debug("another node has fenced {}", transactionalId, e);
                return false;
            } else if (!isCommitting || sent.stream().anyMatch(send -> send.state() == Future.State.FAILED)) {
                throw e;
            } else if (!isCommitted(sent.getLast(), e)) {
                return false;
            }
        } catch (Error e) {
            abort(writer);
            throw e;
        }
        endOffset = sent.getLast().resultNow().offset() + 1;
        return true;
    }

    private boolean isCommitted(Future<RecordMetadata> last, RuntimeException failure) {
        CommitOutcome outcome = last.state() == Future.State.SUCCESS
                ? CommitOutcome.read(consumers, last.resultNow(), timeout)
                : CommitOutcome.UNKNOWN;
        if (outcome == CommitOutcome.UNKNOWN) {
            throw new UnknownOutcomeException(failure);
        }
        LOG.info("the log shows a failed commit of {} as {}: {}", transactionalId, outcome, failure.getMessage());
        return outcome == CommitOutcome.COMMITTED;
    }

    /** The client reports being fenced with several kinds of exception. */
    public static boolean isFenced(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof ProducerFencedException
                        || cause instanceof InvalidProducerEpochException
                        || cause instanceof InvalidTxnStateException);
    }

    /** Readers would otherwise wait for the transaction's timeout. */
    private void abort(Producer<byte[], byte[]> writer) {
        try {
            writer.abortTransaction();
        } catch (KafkaException | IllegalStateException e) {
            LOG.debug("the next writer of {} aborts the transaction, if there is one", transactionalId, e);
        }
        close();
    }

    /** It can {@link #fence} again afterwards. */
    @Override
    public void close() {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        endOffset = 0;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }
}
