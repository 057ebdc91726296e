package io.millrace.broker.log;

import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.log.follow.ReplicaStorage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * One partition's log on this node. Thread-safe: appends are serial, reads run beside them without a lock.
 *
 * <p>Failures of the protocol's kind are thrown as the {@link org.apache.kafka.common.errors.ApiException} whose code goes on the wire;
 * {@link org.apache.kafka.common.errors.KafkaStorageException} means the log is offline.
 */
public interface PartitionLog {

    TopicPartition topicPartition();

    Uuid topicId();

    /** The topic properties in force, as set: reads see a later change. */
    LogConfig config();

    void reconfigure(LogConfig config);

    /**
     * Validates the batches (CRC, offsets, magic 2, timestamps, size, sequence and epoch of idempotent producers), assigns offsets and
     * {@code leaderEpoch}, and writes them to the page cache. The buffer's headers are changed in place. Does not wait for the disk,
     * unless the topic has {@code flush.messages} and so many records are not there yet.
     *
     * <p>With {@code durable} readers see the records when they are on stable storage, which the caller has to ask for: {@link #requestDurable}.
     *
     * <p>A batch that repeats one of the producer's last five is not written: the answer has the offsets of the first time.
     */
    default Appended append(MemoryRecords records, Origin origin, int leaderEpoch, boolean durable) {
        return append(records, origin, leaderEpoch, durable, null);
    }

    /**
     * As above, of a client's transaction.
     *
     * @param verification of {@link PartitionProducers#verify}, or null if the transaction is open here
     * @throws org.apache.kafka.common.errors.InvalidTxnStateException if it is not open here and the verification is from before it ended
     */
    Appended append(MemoryRecords records, Origin origin, int leaderEpoch, boolean durable, Verification verification);

    /**
     * This node leads the partition in that epoch: what is appended from now on is of it. Known at once, before any record is there (KAFKA-7415), since
     * followers ask where the epochs before it ended. Does not wait for the disk: an epoch that a crash makes the log forget had no records, and who leads
     * next has a later one.
     *
     * @throws org.apache.kafka.common.errors.FencedLeaderEpochException if the log knows a later epoch
     */
    void lead(int leaderEpoch);

    /**
     * As {@link #lead(int)}, when other nodes have the partition, too. What is called durable here is what {@code commitment} calls committed from now on, and
     * what is written in an earlier epoch is refused.
     *
     * @param readable up to where consumers may read for the time being, see {@link #allowReads}
     */
    void lead(int leaderEpoch, CommitTracker commitment, long readable);

    /**
     * This node does not lead the partition: nobody but {@link #appendAsReplica} writes.
     *
     * @param committed up to where records stay whoever leads, so that they may be compacted and deleted; it may rise with each call
     */
    void follow(long committed);

    /**
     * Consumers may read up to the offset, as far as this log's own rules let them. It never goes back as long as this node leads.
     *
     * @param by with what it leads; if that is over, nothing happens
     */
    void allowReads(CommitTracker by, long offset);

    /** Whether {@link #highWatermark} is not behind what consumers were told by former leaders; see {@link CommitTracker#isLatestOffsetKnown}. */
    boolean knowsEnd();

    /** Up to where records are on stable storage here, or need not be because of {@code write.caching=true}; see {@link WriteCache}. */
    long storedOffset();

    /**
     * Appends batches of the leader's log as they are, so that both are equal byte for byte: offsets, epochs, timestamps and codec stay, offsets may be
     * missing where the leader's log was compacted, and no limit of size holds. As with {@link #append} it does not wait for the disk, and the caller asks for
     * it if {@code durable}.
     *
     * @param records whole batches; some of them may have been appended when this throws. To an empty log the first one may begin before
     *                {@link #endOffset()}: the leader's log begins within it
     * @return the end offset
     * @throws org.apache.kafka.common.errors.CorruptRecordException if a batch is damaged
     * @throws org.apache.kafka.common.InvalidRecordException        if they are not from {@link #endOffset()} on, or of an earlier epoch than the last one
     *                                                               here: the log has to be cut first
     */
    long appendAsReplica(MemoryRecords records, boolean durable);

    /**
     * Removes what begins at or after the offset, and a batch that reaches beyond it, with all that is known of it. The rest is on stable storage on return,
     * and what was removed does not come back after a crash. Who waits for it to be durable is told that it never will be; who asks only afterwards, when
     * other records have taken its offsets, has to look at {@link #epochAt}. Called by whoever appends; blocks.
     *
     * @param offset before {@link #startOffset()} everything goes, and the log begins there
     * @return the end offset
     * @throws org.apache.kafka.common.errors.KafkaStorageException if nothing can be removed now; unless the log is offline it can be tried again
     */
    long truncateTo(long offset);

    /**
     * Removes everything, as {@link #truncateTo}, and begins anew at the offset, before or behind what was there: the leader's log has nothing that could
     * follow this one. Producers and epochs are forgotten.
     */
    void restartAt(long offset);

    /** @throws org.apache.kafka.common.errors.KafkaStorageException if the log has not been online since the start */
    ReplicaStorage replica();

    /** Those who write here, as far as it knows of them. */
    PartitionProducers producers();

    /**
     * Has everything that was appended brought to stable storage, and does not wait. Whoever appends to several logs asks when all of them have their
     * records: then one write to the disk serves all. With {@code write.caching=true}, only transaction markers and decisions are.
     */
    void requestDurable();

    /**
     * As {@link #requestDurable}, for who has appended to this log only and has time: the calling thread writes to the disk itself if nobody else does.
     * Must not be a thread that is ever interrupted.
     */
    void commit();

    /**
     * Blocks until everything before {@code offset} is on stable storage; one fsync serves all who wait on a disk. With {@code write.caching=true},
     * it waits only for transaction markers and decisions.
     *
     * @throws org.apache.kafka.common.errors.KafkaStorageException         if the disk failed; then it is unknown what is stored
     * @throws org.apache.kafka.common.errors.NotLeaderOrFollowerException if it was cut off, see {@link #truncateTo}
     */
    void awaitDurable(long offset) throws InterruptedException;

    /**
     * Has {@code then} run, once, as soon as {@link #awaitDurable} returns or throws at once.
     *
     * @param then run by any thread, maybe before this returns: quick, does not block
     * @return false if it does so already; then nothing is run
     */
    boolean whenDurable(long offset, Runnable then);

    /** @throws RemoteReadException if the log is tiered and has not loaded its manifest; so do all reads and searches that need the remote store */
    long startOffset();

    /** As {@link #startOffset}, but -1 while that is unknown. */
    default long knownStartOffset() {
        return startOffset();
    }

    /** The part of this log that is on this node's disk: the log itself, unless it is tiered. */
    default PartitionLog local() {
        return this;
    }

    /** The offset after the last one in the remote store; -1 if nothing is there, and empty unless the log is tiered. */
    default OptionalLong tieredEndOffset() {
        return OptionalLong.empty();
    }

    /** The nearest offset, not above this one, to which {@link #local} can be truncated without leaving a hole after the remote records. */
    default long truncationPoint(long offset) {
        return offset;
    }

    /** Offset of the next record. */
    long endOffset();

    /**
     * Up to where consumers read: everything before was either appended with {@code durable=false} and nothing durable is missing before it,
     * or is on stable storage.
     */
    long highWatermark();

    /** Offset of the first record of the oldest open transaction, at most {@link #highWatermark()}. */
    long lastStableOffset();

    int leaderEpoch();

    /**
     * Whole batches from the one that contains {@code offset}, as a slice of a segment's file that stays readable until closed by the log's
     * delayed delete. Empty if nothing is there.
     *
     * @param maxBytes     bound of the slice
     * @param maxOffset    exclusive; no batch that begins at or after it is returned
     * @param minOneBatch  whether one batch larger than {@code maxBytes} is returned
     * @throws org.apache.kafka.common.errors.OffsetOutOfRangeException outside of [{@link #startOffset()}, {@link #endOffset()}]
     */
    Records read(long offset, int maxBytes, long maxOffset, boolean minOneBatch);

    /**
     * As {@link #read}, with the aborted transactions whose records are among what was read, by first offset, and maybe some beyond. Both are of one
     * moment: of a transaction that is cleaned or deleted meanwhile there are records and mention, or neither.
     */
    Committed readCommitted(long offset, int maxBytes, long maxOffset, boolean minOneBatch);

    /** The caller is done with what it has read. Until then, a slice of remote records takes room in the node's cache. */
    default void release(Records read) {
    }

    /** Aborted transactions that overlap [fromOffset, toOffset), by first offset. */
    List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset);

    /** The first record at or after the time, in the log up to {@code maxOffset}. */
    Optional<TimestampAndOffset> offsetForTimestamp(long timestamp, long maxOffset);

    /** The record of the greatest timestamp. */
    Optional<TimestampAndOffset> maxTimestamp();

    /** Largest epoch at most {@code leaderEpoch}, and where the next one begins (KIP-101, KIP-320). {@code (-1, -1)} if unknown. */
    EpochEnd endOfEpoch(int leaderEpoch);

    /** The leader epoch that the offset was or will be written in; -1 if nothing was ever written. */
    int epochAt(long offset);

    /** Removes what is before the offset, durably. @return the new start offset */
    long deleteBefore(long offset);

    /** As {@link #deleteBefore}, without waiting for a remote store. */
    default CompletableFuture<Long> deleteBeforeAsync(long offset) {
        return CompletableFuture.completedFuture(offset <= startOffset() ? startOffset() : deleteBefore(offset));
    }

    /** Bytes on disk. */
    long size();

    int segments();

    /** Producers remembered; may be a little out of date. */
    int producerCount();

    /** Whether it takes and gives records: not after its disk failed. */
    boolean isOnline();

    /** Whether it is online, and its disk has space. */
    boolean takesRecords();

    /** Called after {@link #highWatermark()} or {@link #lastStableOffset()} moved, on the thread that moved them: be quick, do not block. */
    void addListener(Runnable moved);

    void removeListener(Runnable moved);

    /** Runs the listeners. {@link #follow} does not, because most followers have no consumers. */
    default void notifyListeners() {
    }

    /** Where a batch comes from, which decides how far it is trusted. */
    enum Origin {
        /** A mirror's source: whole batches keep everything but their leader epoch, as if from a leader. */
        MIRROR,
        /** A client: control batches and producer epochs of others are refused. */
        CLIENT,
        /** A copy of another log: the batches keep their offsets, gaps, timestamps and codec, and have no producer. */
        IMPORT,
        /** A coordinator of this cluster: may append control batches; sequences are its own business. */
        COORDINATOR,
        /**
         * As before, on behalf of a producer that gets a new epoch with each transaction: a marker of an epoch that was seen already comes too
         * late (KIP-1228).
         */
        COORDINATOR_OF_NEW_EPOCHS;

        boolean isCoordinator() {
            return this == COORDINATOR || this == COORDINATOR_OF_NEW_EPOCHS;
        }
    }

    /**
     * @param firstOffset   of the first record; of the first time if a duplicate
     * @param lastOffset    of the last record
     * @param logAppendTime in milliseconds, or -1 unless the topic stamps records itself; the batch's own time if a duplicate
     * @param startOffset   of the log
     * @param duplicate     whether nothing was written because the producer had written it before
     */
    record Appended(long firstOffset, long lastOffset, long logAppendTime, long startOffset, boolean duplicate) {}

    record Committed(Records records, List<AbortedTransaction> aborted) {}

    record EpochEnd(int leaderEpoch, long endOffset) {}
}
