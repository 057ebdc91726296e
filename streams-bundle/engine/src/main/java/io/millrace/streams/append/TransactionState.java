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

    private enum Phase {
        UNINITIALIZED,
        READY,
        IN_TRANSACTION,
        ABORTABLE_ERROR,
        FATAL_ERROR
    }

    private final String transactionalId;
    private Phase phase = Phase.UNINITIALIZED;
    private Producer producer;
    private RuntimeException failure;
    /** Whether the transaction coordinator may know of the open transaction. */
    private boolean started;
    /** Whether the open transaction has a write and no error. This is the lock-free check for each record. */
    private volatile boolean writing;

    TransactionState(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    synchronized void onInitialized(Producer initialized) {
        producer = initialized;
        phase = Phase.READY;
    }

    synchronized Producer producer() {
        return producer;
    }

    synchronized boolean isUninitialized() {
        throwIfFailed();
        return phase == Phase.UNINITIALIZED;
    }

    synchronized boolean isInTransaction() {
        return phase == Phase.IN_TRANSACTION || phase == Phase.ABORTABLE_ERROR;
    }

    synchronized void begin() {
        throwIfFailed();
        requirePhase(Phase.READY, "begin a transaction");
        phase = Phase.IN_TRANSACTION;
    }

    /** Checks that a write is allowed, and marks the transaction as started. */
    void beforeWrite() {
        if (!writing) {
            beforeFirstWrite();
        }
    }

    private synchronized void beforeFirstWrite() {
        throwIfFailed();
        requirePhase(Phase.IN_TRANSACTION, "write");
        started = true;
        writing = true;
    }

    /** Checks that a commit is allowed, and returns whether it needs an EndTxn request. */
    synchronized boolean beginCommit() {
        throwIfFailed();
        requirePhase(Phase.IN_TRANSACTION, "commit a transaction");
        return started;
    }

    /** Checks that an abort is allowed, and returns whether it needs an EndTxn request. */
    synchronized boolean beginAbort() {
        if (phase != Phase.ABORTABLE_ERROR) {
            throwIfFailed();
            requirePhase(Phase.IN_TRANSACTION, "abort a transaction");
        }
        return started;
    }

    /** @param next the producer id and epoch for the next transaction */
    synchronized void onCompleted(Producer next) {
        producer = next;
        phase = Phase.READY;
        failure = null;
        started = false;
        writing = false;
    }

    /** Returns the error that prevents a commit, or null if there is none. */
    synchronized RuntimeException failure() {
        return failure;
    }

    /** Records an error. Depending on its type, the error is fatal or the open transaction must be aborted. */
    synchronized void onError(RuntimeException error) {
        if (error instanceof ClusterAuthorizationException
                || error instanceof TransactionalIdAuthorizationException
                || error instanceof ProducerFencedException
                || error instanceof UnsupportedVersionException
                || error instanceof InvalidPidMappingException
                || error instanceof InvalidTxnStateException) {
            onFatalError(error);
        } else if (phase == Phase.IN_TRANSACTION) {
            phase = Phase.ABORTABLE_ERROR;
            failure = error;
            writing = false;
        }
    }

    synchronized void onFatalError(RuntimeException error) {
        if (phase != Phase.FATAL_ERROR) {
            phase = Phase.FATAL_ERROR;
            failure = error;
            writing = false;
        }
    }

    /** @throws RuntimeException if the producer is in an error state */
    private void throwIfFailed() {
        if (phase != Phase.ABORTABLE_ERROR && phase != Phase.FATAL_ERROR) {
            return;
        }
        String description = "Producer with transactionalId '" + transactionalId + "' and " + producer;
        throw switch (failure) {
            case ProducerFencedException _ ->
                new ProducerFencedException(
                        description + " has been fenced by another producer with the same transactionalId");
            case InvalidProducerEpochException _ ->
                new InvalidProducerEpochException(description + " attempted to produce with an old epoch");
            default ->
                new KafkaException("Cannot execute transactional method because we are in an error state", failure);
        };
    }

    private void requirePhase(Phase expected, String action) {
        if (phase != expected) {
            throw new IllegalStateException("cannot " + action + ": transactional id " + transactionalId
                    + " is in state " + phase + ", expected " + expected);
        }
    }
}
