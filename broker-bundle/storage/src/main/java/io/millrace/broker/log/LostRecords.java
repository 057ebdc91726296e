package io.millrace.broker.log;

import io.millrace.broker.log.journal.JournalEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a log back what was acknowledged and is not in its own files: the journal's batches behind the end of its last segment, and of one before that,
 * since the power may take the end of a segment and leave what was written to the next one. For one start.
 */
final class LostRecords {

    private static final Logger LOG = LoggerFactory.getLogger(LostRecords.class);

    /** Where a batch goes that is behind the end. */
    private interface Target {
        long endOffset();

        /** Of the last batch. */
        int leaderEpoch();

        void append(MemoryRecords records, MutableRecordBatch batch) throws IOException;

        /** Offsets were lost before that one. */
        default void skipTo(long offset) throws IOException {
        }
    }

    private final Path folder;
    private final List<JournalEntry> journaled;
    private boolean incomplete;

    /** @param journaled in the order of writing */
    LostRecords(Path folder, List<JournalEntry> journaled) {
        this.folder = folder;
        this.journaled = journaled;
    }

    /** Records that were on stable storage are nowhere. */
    void areGone() {
        incomplete = true;
    }

    /** Whether some are. */
    boolean areIncomplete() {
        return incomplete;
    }

    /** Between a segment's end and the next segment. Blocks. */
    void restore(Segment segment, long next, int indexIntervalBytes) throws IOException {
        restore(next, new Target() {
            @Override
            public long endOffset() {
                return segment.endOffset();
            }

            @Override
            public int leaderEpoch() {
                return segment.lastLeaderEpoch();
            }

            @Override
            public void append(MemoryRecords records, MutableRecordBatch batch) throws IOException {
                segment.append(records, batch.nextOffset(), indexIntervalBytes);
            }
        });
    }

    /** Behind the log's end. Blocks. @param hole run before records are skipped that are nowhere @return whether there was any */
    boolean restore(LogTail tail, LogLimits limits, long now, Runnable hole) throws IOException {
        return restore(Long.MAX_VALUE, new Target() {
            @Override
            public long endOffset() {
                return tail.endOffset();
            }

            @Override
            public int leaderEpoch() {
                return tail.lastRecordsEpoch();
            }

            @Override
            public void append(MemoryRecords records, MutableRecordBatch batch) throws IOException {
                tail.follow(records, batch.baseOffset(), batch.nextOffset(), batch.maxTimestamp(), batch.partitionLeaderEpoch(), limits, now);
            }

            @Override
            public void skipTo(long offset) throws IOException {
                areGone();
                LOG.error("{}: offsets {} to {} were on stable storage, and are neither in the log nor in the journal: the disk lost them, or a file"
                        + " was removed", folder, tail.endOffset(), offset - 1);
                hole.run();
                tail.skipTo(offset);
            }
        });
    }

    private boolean restore(long until, Target target) throws IOException {
        long before = target.endOffset();
        for (JournalEntry stretch : journaled) {
            if (stretch.endOffset() > target.endOffset() && stretch.baseOffset() < until) {
                restore(stretch, until, target);
            }
        }
        boolean any = target.endOffset() > before;
        if (any) {
            LOG.warn("{}: restored offsets {} to {} from the journal{}", folder, before, target.endOffset() - 1,
                    incomplete ? ", except for any that are in neither the log nor the journal" : "");
        }
        return any;
    }

    /**
     * A batch that was damaged before it was journaled, when it was read from the log's own file, is not given back, nor what is behind it in its stretch.
     * Nor is one of an earlier leader than the last batch that is there: it was cut off.
     */
    private void restore(JournalEntry stretch, long until, Target target) throws IOException {
        // Offsets that are missing in a stretch never were in the log: it followed a compacted one.
        boolean lostSome = stretch.baseOffset() > target.endOffset();
        try {
            for (MutableRecordBatch batch : MemoryRecords.readableRecords(stretch.read()).batches()) {
                if (batch.baseOffset() >= target.endOffset() && batch.nextOffset() <= Math.min(until, stretch.endOffset())) {
                    batch.ensureValid();
                    if (batch.partitionLeaderEpoch() < target.leaderEpoch()) {
                        LOG.warn("{}: not restoring offsets from {} on from the journal: they have leader epoch {}, but the log is at epoch {}", folder, batch.baseOffset(),
                                batch.partitionLeaderEpoch(), target.leaderEpoch());
                        return;
                    }
                    if (lostSome) {
                        target.skipTo(batch.baseOffset());
                        lostSome = false;
                    }
                    ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
                    batch.writeTo(bytes);
                    target.append(MemoryRecords.readableRecords(bytes.flip()), batch);
                }
            }
        } catch (CorruptRecordException damaged) {
            areGone();
            LOG.error("{}: offsets {} to {} are missing from the log and damaged in {} at byte {}: {}", folder, target.endOffset(), stretch.endOffset() - 1,
                    stretch.file(), stretch.position(), damaged.getMessage());
        }
    }
}
