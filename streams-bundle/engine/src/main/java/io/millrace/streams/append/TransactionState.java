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

/** The producer's transaction state machine. It allows the same transitions as KafkaProducer. Thread-safe. */
final class TransactionState {

    private enum Phase { NEW, READY, OPEN, ABORTABLE, BROKEN }

    private final String transactionalId;
    private Phase phase = Phase.NEW;
    private Producer producer;
    private RuntimeException failure;
    /** Whether the transaction coordinator may know of the open transaction. */
    private boolean touched;
    /** Whether the open transaction has a write and no error. This is the lock-free check for each record. */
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
        expect(Phase.READY, "begin a transaction");
        phase = Phase.OPEN;
    }

    /** Checks that a write is allowed, and marks the transaction as started. */
    void touch() {
        if (!writing) {
            firstTouch();
        }
    }

    private synchronized void firstTouch() {
        check();
        expect(Phase.OPEN, "write");
        touched = true;
        writing = true;
    }

    /** Checks that a commit is allowed, and returns whether it needs an EndTxn request. */
    synchronized boolean commits() {
        check();
        expect(Phase.OPEN, "commit a transaction");
        return touched;
    }

    /** Checks that an abort is allowed, and returns whether it needs an EndTxn request. */
    synchronized boolean aborts() {
        if (phase != Phase.ABORTABLE) {
            check();
            expect(Phase.OPEN, "abort a transaction");
        }
        return touched;
    }

    /** @param next the producer id and epoch for the next transaction */
    synchronized void ended(Producer next) {
        producer = next;
        phase = Phase.READY;
        failure = null;
        touched = false;
        writing = false;
    }

    /** Returns the error that prevents a commit, or null if there is none. */
    synchronized RuntimeException failure() {
        return failure;
    }

    /** Records an error. Depending on its type, the error is fatal or the open transaction must be aborted. */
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

    /** @throws RuntimeException if the producer is in an error state */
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

    private void expect(Phase expected, String action) {
        if (phase != expected) {
            throw new IllegalStateException("cannot " + action + ": transactional id " + transactionalId + " is in state " + phase + ", expected " + expected);
        }
    }
}
