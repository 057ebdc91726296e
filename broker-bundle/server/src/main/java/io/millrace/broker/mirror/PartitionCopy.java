package io.millrace.broker.mirror;

import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.State;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Decides what to fetch and to append for one partition, as long as the source's leader and the connection stay the
 * same. It first confirms that the source still has the log's last batch, so it needs no state but the log. Whatever
 * has to be recorded in the metadata ends it with an {@link Outcome}. Has no threads, clocks or I/O; not thread-safe.
 */
final class PartitionCopy {

    static final long NEVER = Long.MIN_VALUE / 2;

    /** Identifies a batch's content; the checksum does not cover the leader epoch. */
    record BatchId(long baseOffset, long lastOffset, long checksum) {

        static BatchId of(RecordBatch batch) {
            return new BatchId(batch.baseOffset(), batch.lastOffset(), batch.checksum());
        }
    }

    /**
     * The target's log when the copy begins.
     *
     * @param last empty if there is nothing to confirm
     * @param deleteRetentionMs -1 unless the topic is compacted
     * @param safeSince when the log last was empty or had all of the source's records, or {@link #NEVER}
     * @param openTransactions asked only when all earlier results are appended
     */
    record Target(
            long end,
            Optional<BatchId> last,
            long deleteRetentionMs,
            long safeSince,
            Supplier<List<ActiveProducer>> openTransactions) {}

    /** @param records complete and {@linkplain SourceBatches#translate translated} */
    record Fetched(MemoryRecords records, long startOffset, long highWatermark, long lastStableOffset) {}

    sealed interface Outcome {
        /** The source's start offset must be recorded, so that a later gap is noticed. */
        record Begins(long offset) implements Outcome {}

        /** The last batch differs. Only a {@link LogComparison} can tell compaction from divergence. */
        record Unconfirmed() implements Outcome {}

        /** {@link MirrorPartition#unchecked} must be recorded before more is appended. */
        record Unchecked() implements Outcome {}

        /** During a cutover: both logs end at the same offset, and no transaction is open. */
        record Equal() implements Outcome {}

        record Stopped(Stop stop) implements Outcome {}

        /** Worth another attempt. */
        record Failed(String problem) implements Outcome {}
    }

    private final MirrorPartition stored;
    private final boolean cuttingOver;
    private final Target target;
    private Outcome outcome;
    private BatchId unconfirmed;
    private long end;
    private long position = -1;
    private long sourceStart = -1;
    private long sourceEnd = -1;
    private long safeSince;
    private boolean caughtUp;
    private int unsafeSkips;
    /** Open transactions of which the source has not shown a record yet; null unless they are being fetched again. */
    private Map<Long, ActiveProducer> vanished;
    /** A last stable offset of the source, and a later high watermark, below which all its markers are. */
    private long stableOffset = -1;

    private long markersEnd = -1;

    PartitionCopy(MirrorPartition stored, boolean cuttingOver, Target target) {
        this.stored = stored;
        this.cuttingOver = cuttingOver;
        this.target = target;
        this.end = target.end;
        this.safeSince = target.safeSince;
    }

    /** Until it has them, there is no {@link #position}. */
    boolean needsBounds() {
        return position < 0;
    }

    /** @param latest from ListOffsets, which unlike a high watermark never moves back after a clean election */
    void onBounds(long earliest, long latest) {
        sourceEnd = latest;
        if (stored.state() == State.NEW) {
            finish(new Outcome.Begins(earliest));
        } else if (latest < Math.max(end, stored.begin())) {
            stop(Reason.DIVERGED, "the source ends at offset " + latest + ", so it has lost records that it had");
        } else if (earliest > Math.max(end, stored.begin())) {
            stop(
                    Reason.GAP,
                    "the source deleted offsets " + Math.max(end, stored.begin()) + " to " + (earliest - 1)
                            + " before they were copied");
        } else {
            unconfirmed =
                    target.last.filter(last -> last.lastOffset >= earliest).orElse(null);
            position = Math.max(earliest, unconfirmed == null ? end : unconfirmed.baseOffset);
        }
    }

    /**
     * Takes the response to a fetch from {@link #position}.
     *
     * @return what to append, in order, before the next call
     */
    List<MemoryRecords> onFetch(Fetched fetched, long sentAt, long now) {
        sourceEnd = fetched.highWatermark;
        safeSince = end == 0 ? sentAt : safeSince;
        checkMarkers(fetched);
        MemoryRecords fresh = dropKnown(fetched.records);
        if (outcome != null || unconfirmed != null) {
            return List.of();
        }
        sourceStart = fetched.startOffset;
        List<MemoryRecords> appends;
        if (fresh.sizeInBytes() > 0) {
            appends = mayCopy(fresh, now) ? take(fresh) : List.of();
        } else if (sourceStart == sourceEnd && sourceEnd > end) {
            appends = take(SourceBatches.empty(sourceEnd - 1));
        } else {
            appends = List.of();
        }
        caughtUp = end >= sourceEnd;
        safeSince = caughtUp ? sentAt : safeSince;
        if (cuttingOver
                && appends.isEmpty()
                && end == sourceEnd
                && fetched.lastStableOffset == end
                && !stored.unchecked()
                && target.openTransactions.get().isEmpty()) {
            finish(new Outcome.Equal());
        }
        return appends;
    }

    /** Returns the batches after the log's end, and moves the position past the others. */
    private MemoryRecords dropKnown(MemoryRecords records) {
        int known = 0;
        for (RecordBatch batch : records.batches()) {
            if (unconfirmed != null && batch.lastOffset() >= position) {
                if (!unconfirmed.equals(BatchId.of(batch))) {
                    finish(new Outcome.Unconfirmed());
                }
                unconfirmed = null;
            }
            if (batch.baseOffset() >= end) {
                position = Math.max(position, end);
                break;
            }
            if (batch.lastOffset() >= end && batch.countOrNull() > 0) {
                stop(Reason.DIVERGED, "the source has another batch, from offset " + batch.baseOffset());
            }
            if (vanished != null && batch.countOrNull() > 0) {
                vanished.computeIfPresent(
                        batch.producerId(),
                        (_, open) -> batch.baseOffset() >= open.currentTransactionStart() ? null : open);
            }
            position = Math.max(position, batch.nextOffset());
            known += batch.sizeInBytes();
        }
        return slice(records, known, records.sizeInBytes());
    }

    /**
     * The source keeps tombstones and markers for {@code delete.retention.ms}. A log that has been behind for longer
     * may have records whose tombstone or marker was among the offsets that compaction removed.
     */
    private boolean mayCopy(MemoryRecords fresh, long now) {
        if (target.deleteRetentionMs < 0
                || end == 0
                || now - safeSince < target.deleteRetentionMs / 2
                || !skipsOffsets(fresh)) {
            return true;
        }
        if (!stored.unchecked()) {
            finish(new Outcome.Unchecked());
            return false;
        }
        unsafeSkips++;
        if (vanished != null) {
            return true;
        }
        // A marker is removed only after all records of its transaction, so look whether the source still has one.
        vanished = new LinkedHashMap<>();
        for (ActiveProducer open : target.openTransactions.get()) {
            vanished.put(open.producerId(), open);
            position = Math.min(position, Math.max(sourceStart, open.currentTransactionStart()));
        }
        return vanished.isEmpty();
    }

    private boolean skipsOffsets(MemoryRecords records) {
        long expected = end;
        for (RecordBatch batch : records.batches()) {
            if (batch.nextOffset() - expected > batch.countOrNull()) {
                return true;
            }
            expected = batch.nextOffset();
        }
        return false;
    }

    /**
     * A transaction that has vanished from the source was aborted, or all its records are superseded. It is aborted in
     * the first free offset, because the producer's next marker would otherwise decide it. If its producer appears
     * before any free offset, its marker cannot have been removed.
     */
    private List<MemoryRecords> take(MemoryRecords fresh) {
        Map<Long, ActiveProducer> open = vanished == null ? Map.of() : vanished;
        List<MemoryRecords> appends = new ArrayList<>(1);
        long next = end;
        int from = 0;
        int at = 0;
        for (RecordBatch batch : fresh.batches()) {
            if (!open.isEmpty()) {
                appends.add(slice(fresh, from, at));
                from = at;
                if (batch.baseOffset() - next >= open.size()) {
                    for (ActiveProducer producer : open.values()) {
                        appends.add(SourceBatches.abortMarker(producer, next++));
                    }
                    open.clear();
                } else if (batch.baseOffset() > next) {
                    stop(
                            Reason.MISSED_DELETIONS,
                            "the source may have removed a transaction's marker at offset " + next);
                    return List.of();
                }
                ActiveProducer appeared = open.remove(batch.producerId());
                if (appeared != null && batch.isControlBatch() && batch.countOrNull() == 0) {
                    appends.add(SourceBatches.abortMarker(appeared, batch.baseOffset()));
                    from += batch.sizeInBytes();
                }
            }
            at += batch.sizeInBytes();
            next = batch.nextOffset();
        }
        appends.add(slice(fresh, from, at));
        appends.removeIf(records -> records.sizeInBytes() == 0);
        end = next;
        position = next;
        vanished = null;
        return appends;
    }

    /** A response's two offsets are not read at the same instant, so the high watermark is taken from the next one. */
    private void checkMarkers(Fetched fetched) {
        if (target.deleteRetentionMs < 0 || unconfirmed != null) {
            return;
        }
        if (stableOffset < 0) {
            stableOffset = fetched.lastStableOffset;
        } else if (markersEnd < 0) {
            markersEnd = fetched.highWatermark;
        } else if (end >= markersEnd) {
            for (ActiveProducer open : target.openTransactions.get()) {
                if (Math.max(open.currentTransactionStart(), fetched.startOffset) < stableOffset) {
                    stop(
                            Reason.MISSED_DELETIONS,
                            "the source removed the marker of the transaction at offset "
                                    + open.currentTransactionStart() + " before it was copied");
                }
            }
            stableOffset = -1;
            markersEnd = -1;
        }
    }

    private static MemoryRecords slice(MemoryRecords records, int from, int to) {
        return MemoryRecords.readableRecords(records.buffer().slice().slice(from, to - from));
    }

    private void stop(Reason reason, String detail) {
        finish(new Outcome.Stopped(new Stop(reason, end, detail)));
    }

    /** The first outcome counts. */
    void finish(Outcome reached) {
        outcome = outcome == null ? reached : outcome;
    }

    Optional<Outcome> outcome() {
        return Optional.ofNullable(outcome);
    }

    long position() {
        return position;
    }

    /** Returns the log's end offset once all results are appended. */
    long end() {
        return end;
    }

    /** Returns -1 until the source is confirmed to continue this log. */
    long sourceStart() {
        return sourceStart;
    }

    long sourceEnd() {
        return sourceEnd;
    }

    long safeSince() {
        return safeSince;
    }

    boolean isCaughtUp() {
        return caughtUp;
    }

    /** A comparison clears {@link MirrorPartition#unchecked} only if this count has not changed since it began. */
    int unsafeSkips() {
        return unsafeSkips;
    }
}
