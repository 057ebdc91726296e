package io.millrace.broker.log;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/** Requests commits of a log and waits for them. Thread-safe. */
record CommitRequests(
        TopicPartition partition,
        LogFlush flush,
        DurableOffset durable,
        LogOffsets offsets,
        Availability availability) {

    /** Requests a commit of everything that is appended until it starts. */
    void request() {
        if (durable.get() < offsets.end()) {
            flush.groupCommit().request(flush);
        }
    }

    /** Like {@link #request}, but may block to do the commit on this thread. */
    void commit() {
        if (durable.get() < offsets.end()) {
            flush.groupCommit().commit(flush);
        }
    }

    /** Applies {@code flush.messages} and {@code flush.ms} to an append whose acknowledgement needs no commit. */
    void applyFlushSettings(long endOffset, LogLimits limits) {
        if (endOffset - durable.get() >= limits.flushRecords()) {
            try {
                await(endOffset);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new KafkaStorageException(
                        partition + ": the node is shutting down; the appended records may not be on disk", e);
            }
        } else if (limits.flushMs() < Long.MAX_VALUE) {
            flush.groupCommit().requestAfter(flush, limits.flushMs());
        }
    }

    /** Requests a commit if the offset needs one, and blocks until it is durable. */
    void await(long offset) throws InterruptedException {
        if (durable.get() < offset) {
            request();
            if (!durable.await(offset, () -> checkReachable(offset))) {
                throw truncated(offset);
            }
        }
    }

    /** Blocks until the offset of an earlier request is durable, or never will be. */
    void awaitRequested(long offset) {
        try {
            durable.await(offset, () -> checkReachable(offset));
        } catch (KafkaStorageException | NotLeaderOrFollowerException neverDurable) {
            // The failure or truncation has already been reported.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** See {@link PartitionLog#whenDurable}. */
    boolean whenDurable(long offset, Runnable callback) {
        if (durable.get() >= offset) {
            return false;
        }
        request();
        return durable.whenReached(offset, () -> checkReachable(offset), callback);
    }

    private void checkReachable(long offset) {
        availability.check();
        if (offset > offsets.end()) {
            throw truncated(offset);
        }
    }

    private NotLeaderOrFollowerException truncated(long offset) {
        return new NotLeaderOrFollowerException(partition + ": the records before offset " + offset
                + " were truncated, because this node now follows another leader");
    }
}
