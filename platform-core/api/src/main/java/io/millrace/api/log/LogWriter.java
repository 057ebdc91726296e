package io.millrace.api.log;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An in-process transactional producer (KIP-98, KIP-890) for one transactional id. It bypasses the socket for
 * partitions that this node leads. Validation, durability and fencing are the same as for a client: writes are
 * idempotent with {@code acks=all}, and the first write to a partition adds it to the transaction.
 *
 * <p>Batches of one partition are stored in call order. Their futures complete in the same order on a writer thread, so
 * callbacks must be fast. If one operation must precede another, the caller waits for its future. A rejected operation
 * completes with a {@link RefusedWriteException}. Thread-safe.
 */
public interface LogWriter extends AutoCloseable {

    /**
     * The producer id and epoch.
     *
     * @param epoch bumped with each transaction, which resets the sequence numbers to 0
     */
    record Producer(long id, short epoch) {}

    /**
     * A record batch to append to a partition.
     *
     * @param records one complete transactional batch (magic 2) with the producer id, epoch and sequence, and base
     *                offset 0. It needs its own array, which the writer owns and modifies until the future completes.
     */
    record Batch(String topic, int partition, ByteBuffer records) {}

    /**
     * The result of appending a batch.
     *
     * @param error         Kafka's error code; 0 if the batch is appended and durable
     * @param message       the error message, or null
     * @param baseOffset    the offset of the first record; -1 after an error
     * @param logAppendTime in milliseconds; -1 unless the topic uses {@code LogAppendTime}
     */
    record Appended(short error, String message, long baseOffset, long logAppendTime) {}

    /**
     * The consumer group metadata for an offset commit. A commit from outside the group uses an empty member id and
     * generation -1.
     *
     * @param instance the {@code group.instance.id} of a static member
     */
    record Committer(String group, String member, int generation, Optional<String> instance) {}

    /**
     * An offset to commit for a partition.
     *
     * @param leaderEpoch the leader epoch of the last consumed record; -1 if unknown
     */
    record Position(String topic, int partition, long offset, int leaderEpoch, String metadata) {}

    /**
     * The topic metadata that a producer needs.
     *
     * @param maxBatchBytes the size of the largest batch that the topic accepts
     */
    record Topic(int partitions, int maxBatchBytes) {}

    /** Returns the topic's current metadata without blocking; empty if the topic does not exist. */
    Optional<Topic> topic(String name);

    /** Creates a missing topic if {@code auto.create.topics.enable} allows it. */
    CompletableFuture<Void> create(String topic);

    /**
     * Fences the previous producer of the transactional id and ends its open transaction (InitProducerId).
     *
     * @param timeout the transaction timeout, after which the broker aborts an open transaction
     */
    CompletableFuture<Producer> open(Duration timeout);

    /**
     * Appends batches to different partitions. Blocks while a few megabytes are in flight.
     *
     * @param timeout limits both the blocking and the retries after a retriable error, such as a full disk or a
     *                missing leader; later batches for the partition wait during the retries
     * @return one result per batch, in order; the future itself fails only if nothing was written
     */
    CompletableFuture<List<Appended>> append(List<Batch> batches, Duration timeout) throws InterruptedException;

    /** Adds a group's offsets to the transaction (TxnOffsetCommit). They take effect when it commits. */
    CompletableFuture<Void> commit(Producer producer, Committer committer, List<Position> positions);

    /**
     * Ends the transaction. After a commit, {@code read_committed} consumers see all of it once the future completes.
     *
     * @param commit true to commit, false to abort; all appends must have completed
     * @return the producer id and epoch for the next transaction
     */
    CompletableFuture<Producer> end(Producer producer, boolean commit);

    /**
     * Closes immediately and fails pending operations. The next producer of the transactional id, or the transaction
     * timeout, ends an open transaction.
     */
    @Override
    void close();
}
