package io.millrace.broker.log;

import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.ReplicaRole;
import io.millrace.broker.log.follow.ReplicaStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ReplicaStorage} of a {@link SegmentedLog}. */
final class ReplicaFiles implements ReplicaStorage {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);
    private static final long INTACT = Long.MAX_VALUE;

    private final SegmentedLog log;
    private final ReplicaRole role;
    private final SegmentManifest manifest;
    private final AtomicLong corruptFrom = new AtomicLong(INTACT);

    private volatile long checkpointed;
    /** The log end offset when the producers were last restored, at the start or after a truncation. */
    private volatile long producersRestoredAt;

    private volatile boolean retainsTombstones;
    private volatile Runnable damageListener = () -> {};
    /** Where the log ended before a repair; -1 if no segments are kept. An earlier process may have left some. */
    private volatile long repairingUntil;
    /** The high watermark before a repair; 0 if an earlier process began it. */
    private volatile long committedBeforeRepair;

    ReplicaFiles(SegmentedLog log, ReplicaRole role, SegmentManifest manifest) {
        this.log = log;
        this.role = role;
        this.manifest = manifest;
    }

    /**
     * Called once the log is open.
     *
     * @param created whether the log is new; a stored high watermark then belongs to a deleted topic
     */
    void opened(boolean created) {
        long stored = created ? 0 : log.dir().highWatermarks().stored(log.topicPartition());
        checkpointed = Math.min(stored, log.endOffset());
        producersRestoredAt = log.endOffset();
        repairingUntil = created ? -1 : 0;
    }

    /** Whether the node belongs to a cluster and has been assigned a role for this log. */
    boolean isReplica() {
        return role.commitTracker() != null;
    }

    @Override
    public long checkpointedHighWatermark() {
        return Math.min(checkpointed, log.endOffset());
    }

    long highWatermarkToStore() {
        return isReplica() ? Math.min(log.highWatermark(), log.flush().durableOffset()) : checkpointed;
    }

    /** Called before a truncation. The log's own high watermark is already lower. */
    void lowerHighWatermark(long offset) {
        checkpointed = Math.min(checkpointed, offset);
        producersRestoredAt = Math.min(offset, log.endOffset());
        log.producers().markReloaded();
        try {
            if (log.dir().highWatermarks().stored(log.topicPartition()) > offset) {
                log.dir().highWatermarks().lower();
            }
        } catch (IOException e) {
            throw new KafkaStorageException(log.topicPartition() + ": cannot lower its stored high watermark: " + e, e);
        }
    }

    /**
     * Whether the last stable offset may have passed a transaction whose marker is not committed. A producer snapshot
     * counts a transaction as ended as soon as its marker is in the log.
     */
    boolean mayHaveUncommittedMarkers() {
        return log.highWatermark() < Math.min(producersRestoredAt, log.endOffset());
    }

    /** Part of each checkpoint. Returns whether it wrote the file. */
    boolean storeManifest() throws IOException {
        if (!manifest.isStale(log.flush().syncedOffset())) {
            return false;
        }
        log.files().renaming().lock();
        try {
            return log.isOnline() && manifest.store(log.flush().syncedOffset());
        } finally {
            log.files().renaming().unlock();
        }
    }

    /** After segments were replaced or deleted. A start would not notice the loss of a segment that is not listed. */
    void renewManifest() {
        try {
            storeManifest();
        } catch (IOException e) {
            LOG.debug(
                    "{}: cannot write {}, will retry at the next checkpoint: {}",
                    log.topicPartition(),
                    SegmentManifest.NAME,
                    e.toString());
        }
    }

    @Override
    public void retainTombstones(boolean retain) {
        retainsTombstones = retain;
    }

    boolean retainsTombstones() {
        return retainsTombstones;
    }

    @Override
    public boolean mayHaveBeenCompacted() {
        PartitionFolder directory = log.files().folder();
        return directory.wasCompacted() || (log.config().compacted() && (log.segments() > 1 || directory.hasGaps()));
    }

    @Override
    public boolean isOrWasCompacted() {
        return log.config().compacted() || log.files().folder().wasCompacted();
    }

    @Override
    public OptionalLong lostSegmentFrom(long offset) {
        return manifest.lostFrom(offset);
    }

    @Override
    public OptionalLong damagedFrom() {
        long first = Math.min(corruptFrom().orElse(INTACT), manifest.firstLost().orElse(INTACT));
        return first == INTACT ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public OptionalLong gapsEnd() {
        return manifest.lostUntil();
    }

    /** As {@link #damagedFrom}, without the missing segments that every start finds by itself. */
    OptionalLong corruptFrom() {
        long corrupt = corruptFrom.get();
        return corrupt == INTACT || corrupt < log.startOffset() ? OptionalLong.empty() : OptionalLong.of(corrupt);
    }

    @Override
    public void markDamaged(long offset) {
        long start = log.startOffset();
        corruptFrom.updateAndGet(known -> known < start ? offset : Math.min(known, offset));
        log.dir().corruptOffsets().onChange();
        damageListener.run();
    }

    @Override
    public void onDamage(Runnable listener) {
        damageListener = listener;
    }

    /** @return the error for the reader; a retriable one if another replica can take over */
    RuntimeException readFailed(long offset, RuntimeException failure) {
        if (!isDamage(failure)) {
            return failure;
        }
        corrupt(offset, failure);
        return isReplica() && role.commitTracker().hasOtherCompleteReplica()
                ? new NotLeaderOrFollowerException(
                        log.topicPartition() + ": this replica is damaged at offset " + offset
                                + ", and another one is about to lead",
                        failure)
                : failure;
    }

    private static boolean isDamage(RuntimeException failure) {
        return failure instanceof CorruptRecordException || failure.getCause() instanceof NoSuchFileException;
    }

    void corrupt(long offset, Exception cause) {
        if (damagedFrom().isEmpty()) {
            LOG.error(
                    "{}: this replica is damaged at or after offset {}, and will be repaired from another in-sync"
                            + " replica if there is one: {}",
                    log.topicPartition(),
                    offset,
                    cause.getMessage());
        }
        markDamaged(offset);
    }

    @Override
    public Verified verify(long offset, int maxBytes) {
        long next = offset;
        int bytes = 0;
        long stamp = log.files().segments().stamp();
        try {
            long end = log.endOffset();
            Records records = log.read(offset, maxBytes, end, true);
            ByteBuffer batches = ByteBuffer.allocate(records.sizeInBytes());
            if (records instanceof FileRecords file) {
                file.readInto(batches, 0);
            }
            ValidBatches valid = ValidBatches.of(batches, offset, end);
            next = valid.nextOffset();
            bytes = valid.bytes();
            BatchEpochs.Mismatch mismatch = BatchEpochs.firstMismatch(
                            MemoryRecords.readableRecords(batches.slice(0, bytes)), log)
                    .orElse(null);
            if (mismatch != null) {
                next = Math.max(offset, mismatch.offset());
                bytes = mismatch.position();
                throw new CorruptRecordException("the batch has leader epoch " + mismatch.epoch()
                        + ", but leader-epoch-checkpoint has " + mismatch.expected());
            }
            if (bytes < records.sizeInBytes()) {
                throw new CorruptRecordException("the batch has a wrong CRC, length or offset");
            }
        } catch (CorruptRecordException e) {
            // A truncation changes a file under its readers.
            if (!log.files().segments().replacedSince(stamp)) {
                corrupt(next, e);
            }
        } catch (KafkaException | IOException e) {
            LOG.debug("{}: cannot verify offset {}: {}", log.topicPartition(), next, e.toString());
        }
        return new Verified(next, bytes);
    }

    @Override
    public void truncateDamage() {
        long damaged = damagedFrom().orElse(INTACT);
        if (damaged == INTACT) {
            return;
        }
        Segments segments = log.files().segments();
        // The leader may have compacted away a tombstone after the damage, for a key that this log has before it.
        boolean compacted = isOrWasCompacted();
        Segment first = compacted ? segments.first() : segments.holding(damaged);
        boolean missing = manifest.firstLost().equals(OptionalLong.of(damaged)) && !compacted;
        long offset = first == null || missing ? damaged : Math.min(damaged, first.baseOffset());
        long end = log.endOffset();
        keep(offset, SegmentCopies.REPAIRING);
        repairingUntil = end;
        committedBeforeRepair = Math.max(committedBeforeRepair, log.highWatermark());
        log.truncateTo(offset);
        corruptFrom.set(INTACT);
        LOG.warn(
                "{}: copying offsets {} to {} again from the leader; until then the old segments are kept as *{}",
                log.topicPartition(),
                offset,
                end - 1,
                SegmentCopies.REPAIRING);
    }

    @Override
    public void repaired() {
        long end = log.endOffset();
        boolean lostRecords = end < committedBeforeRepair;
        if (repairingUntil < 0 || (end < repairingUntil && !lostRecords)) {
            return;
        }
        if (repairingUntil > 0 && !lostRecords) {
            LOG.info("{}: repaired", log.topicPartition());
        }
        repairingUntil = -1;
        committedBeforeRepair = 0;
        log.dir().housekeeping().later(0, () -> {
            log.files().renaming().lock();
            try {
                if (log.isOnline() && repairingUntil < 0) {
                    List<Path> kept = SegmentCopies.endRepair(log.files().folder(), lostRecords ? 0 : end);
                    if (!kept.isEmpty()) {
                        LOG.error(
                                "{}: the repair ended at offset {}, before the end of the old segments, as after an"
                                        + " unclean leader election; they are kept in {}",
                                log.topicPartition(),
                                end,
                                kept);
                    }
                }
            } finally {
                log.files().renaming().unlock();
            }
        });
    }

    @Override
    public void restartWith(LogState state) {
        log.closeLater(log.files().restartWith(state));
    }

    @Override
    public boolean lacksState() {
        long end = log.endOffset();
        return end > 0
                && log.startOffset() == end
                && log.files().segments().active().bytes() == 0
                && !log.checkpoint().hasSnapshotAt(end);
    }

    @Override
    public List<Path> copyFrom(long offset) {
        return keep(offset, SegmentCopies.TRUNCATED);
    }

    private List<Path> keep(long offset, String suffix) {
        log.dir().space().check();
        log.files().renaming().lock();
        try {
            return SegmentCopies.keep(log.files().folder(), log.files().segments(), offset, suffix);
        } catch (IOException e) {
            throw new KafkaStorageException(
                    log.topicPartition() + ": cannot keep a copy of the records from offset " + offset + " on: " + e,
                    e);
        } finally {
            log.files().renaming().unlock();
        }
    }
}
