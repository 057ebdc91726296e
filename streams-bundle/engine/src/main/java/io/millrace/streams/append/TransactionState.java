package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** How far a producer's transaction is, and what it may do then, as with Kafka's own. Thread-safe. */
final class TransactionState {

    private enum Phase { NEW, READY, OPEN, ABORTABLE, BROKEN }

    private final String transactionalId;
    private Phase phase = Phase.NEW;
    private Producer producer;
    private RuntimeException failure;
    /** Whether the broker may know of the open transaction. */
    private boolean touched;
    /** Whether something was written in the open transaction and nothing has failed: looked at for each record. */
    private volatile boolean writing;

    TransactionState(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    synchronized void opened(Producer now) {
        producer = now;
        phase = Phase.READY;
    }

    synchronized Producer producer() {
        return producer;
    }

    synchronized boolean isNew() {
        check();
        return phase == Phase.NEW;
    }

    synchronized boolean isOpen() {
        return phase == Phase.OPEN || phase == Phase.ABORTABLE;
    }

    synchronized void begin() {
        check();
        expect(Phase.READY, "a transaction can begin");
        phase = Phase.OPEN;
    }

    /** Something is written in the transaction. */
    void touch() {
        if (!writing) {
            firstTouch();
        }
    }

    private synchronized void firstTouch() {
        check();
        expect(Phase.OPEN, "something can be written");
        touched = true;
        writing = true;
    }

    /** @return whether the broker has to end it */
    synchronized boolean commits() {
        check();
        expect(Phase.OPEN, "a transaction can be committed");
        return touched;
    }

    /** @return as above */
    synchronized boolean aborts() {
        if (phase != Phase.ABORTABLE) {
            check();
            expect(Phase.OPEN, "a transaction can be aborted");
        }
        return touched;
    }

    /** @param next who writes the next one */
    synchronized void ended(Producer next) {
        producer = next;
        phase = Phase.READY;
        failure = null;
        touched = false;
        writing = false;
    }

    /** Why the open transaction cannot be committed; null if it can. */
    synchronized RuntimeException failure() {
        return failure;
    }

    /** The open transaction has to be aborted, or there will never be another one. */
    synchronized void failed(RuntimeException why) {
        if (why instanceof ClusterAuthorizationException || why instanceof TransactionalIdAuthorizationException || why instanceof ProducerFencedException
                || why instanceof UnsupportedVersionException || why instanceof InvalidPidMappingException || why instanceof InvalidTxnStateException) {
            broken(why);
        } else if (phase == Phase.OPEN) {
            phase = Phase.ABORTABLE;
            failure = why;
            writing = false;
        }
    }

    synchronized void broken(RuntimeException why) {
        if (phase != Phase.BROKEN) {
            phase = Phase.BROKEN;
            failure = why;
            writing = false;
        }
    }

    /** @throws RuntimeException if an error keeps it from going on */
    private void check() {
        if (phase != Phase.ABORTABLE && phase != Phase.BROKEN) {
            return;
        }
        String who = "Producer with transactionalId '" + transactionalId + "' and " + producer;
        throw switch (failure) {
            case ProducerFencedException _ -> new ProducerFencedException(who + " has been fenced by another producer with the same transactionalId");
            case InvalidProducerEpochException _ -> new InvalidProducerEpochException(who + " attempted to produce with an old epoch");
            default -> new KafkaException("Cannot execute transactional method because we are in an error state", failure);
        };
    }

    private void expect(Phase expected, String what) {
        if (phase != expected) {
            throw new IllegalStateException("transactional id " + transactionalId + " is " + phase + ", " + what + " when it is " + expected);
        }
    }
}
