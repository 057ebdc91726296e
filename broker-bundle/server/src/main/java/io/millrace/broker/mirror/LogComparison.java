package io.millrace.broker.mirror;

import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import io.millrace.broker.mirror.MirrorPartition.Reason;
import io.millrace.broker.mirror.MirrorPartition.Stop;
import io.millrace.broker.mirror.RecordCursor.Entry;
import io.millrace.broker.mirror.RecordCursor.Log;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Compares the target's log with the source's, record by record. Of an uncompacted topic it reads only the end, back to
 * a long run of equal records. A compacted topic is read whole: either side may lack a record, but only if a later
 * committed one supersedes it, and a tombstone only if it has no value of that key left. Has no threads, clocks or I/O
 * of its own.
 */
final class LogComparison {

    private static final long NONE = Long.MAX_VALUE;
    private static final int KEY_OVERHEAD_BYTES = 160;

    /**
     * @param runBytes so many equal bytes in a row show that all before them is equal too
     * @param keyBytes the memory for keys; more of them take more passes
     */
    record Limits(long runBytes, long keyBytes) {
        static final Limits DEFAULT = new Limits(1 << 20, 32 << 20);
    }

    /**
     * @param truncateTo the log equals the source's up to here; 0 if nothing of it can be kept
     * @param lostFrom the first offset that may hold a record which the source lacks
     * @param agreed both sides have the same records before this offset
     * @param undecided by producer, the first offset of a committed transaction whose marker the source lacks, and
     *     whose outcome there is not known
     */
    record Alignment(long truncateTo, long lostFrom, long agreed, Map<Long, Long> undecided) {

        private boolean sharesMarkerOf(Entry entry) {
            return entry.offset() < undecided.getOrDefault(entry.batch().producerId(), agreed);
        }
    }

    /**
     * @param stop why the target cannot continue as a copy of the source
     * @param provisional the source lacks records of a transaction that is open here. That is harmless if it is
     *     aborted, so only a comparison after its end can tell compaction from divergence.
     */
    record Verdict(Optional<Stop> stop, boolean provisional) {}

    private final Log target;
    private final Log source;
    private final boolean compacted;
    private final Limits limits;
    private final long end;
    private final Map<Long, Long> openSince = new HashMap<>();
    private final long sourceEnd;
    private final long floor;

    /** @param open the target's open transactions, read after {@code end} */
    LogComparison(Log target, long end, List<ActiveProducer> open, Log source, boolean compacted, Limits limits) {
        this.target = target;
        this.source = source;
        this.compacted = compacted;
        this.limits = limits;
        this.end = end;
        open.forEach(producer -> openSince.put(producer.producerId(), producer.currentTransactionStart()));
        this.sourceEnd = source.endOffset();
        this.floor = Math.max(target.startOffset(), source.startOffset());
    }

    Verdict check() {
        Scan scan = compare();
        if (!scan.differs && Math.min(scan.targetOnly, scan.sourceOnly) != NONE) {
            // A cleaner that passes between two reads can leave the same picture.
            scan = compare();
        }
        return new Verdict(stopFor(scan), scan.lacksOpenRecords);
    }

    private Optional<Stop> stopFor(Scan scan) {
        long first = Math.min(
                Math.min(scan.differs ? scan.agreed : NONE, scan.otherOutcome),
                Math.min(scan.sourceOnly, scan.lostTombstone));
        if (first != NONE) {
            return Optional.of(new Stop(Reason.DIVERGED, end, "the source has other records from offset " + first));
        }
        return scan.targetOnly == NONE
                ? Optional.empty()
                : Optional.of(new Stop(
                        Reason.MISSED_DELETIONS,
                        end,
                        "the source no longer has a key of the batch at offset " + scan.targetOnly
                                + "; it has probably removed the tombstone before that was copied"));
    }

    /** Open transactions are always copied again, because the source may have removed their markers. */
    Alignment align() {
        Scan scan = compare();
        long lostFrom = Stream.of(
                        List.of(scan.agreed, scan.otherOutcome, scan.targetOnly, scan.lostTombstone),
                        openSince.values(),
                        scan.undecided.values())
                .flatMap(Collection::stream)
                .min(Long::compare)
                .orElseThrow();
        long truncateTo = beforeAbortedTransactions(Math.min(lostFrom, scan.sourceOnly));
        long start = target.startOffset();
        return new Alignment(
                truncateTo <= floor ? 0 : truncateTo,
                scan.agreedBytes == 0 ? start : Math.max(lostFrom, floor),
                scan.agreed,
                Map.copyOf(scan.undecided));
    }

    /**
     * Moves a truncation point back until it cuts no abort marker off its records. A compacted source may have removed
     * those records and then lost the marker, and the producer's next commit would then expose them here.
     */
    private long beforeAbortedTransactions(long offset) {
        long point = offset;
        while (compacted && point > floor) {
            long first = firstAborted(target, point);
            if (first >= point) {
                break;
            }
            point = first;
        }
        return point;
    }

    /** Passes on the target's records that a consumer could read, and that it cannot read at the source. */
    long forEachLost(Alignment alignment, Consumer<Record> lost) {
        RecordCursor ours = new RecordCursor(target, alignment.lostFrom);
        RecordCursor theirs = new RecordCursor(source, Math.max(alignment.lostFrom, floor));
        long count = 0;
        for (Entry own = ours.peek(end); own != null; ours.advance(), own = ours.peek(end)) {
            while (theirs.peek(own.offset()) != null) {
                theirs.advance();
            }
            Entry other = theirs.peek(own.offset() + 1);
            boolean kept = other != null
                    && other.isVisible()
                    && other.matches(own)
                    && (other.isCommitted() || isOpen(own) || alignment.sharesMarkerOf(own));
            if (own.isVisible() && !kept) {
                lost.accept(own.record());
                count++;
            }
        }
        return count;
    }

    private boolean isOpen(Entry own) {
        return own.offset() >= openSince.getOrDefault(own.batch().producerId(), NONE);
    }

    private Scan compare() {
        if (compacted) {
            return compareKeys();
        }
        Scan scan;
        long distance = 16;
        do {
            scan = new Scan(Math.max(floor, Math.min(end, sourceEnd) - distance), 0, 1);
            distance = Math.min(distance, Long.MAX_VALUE / 8) * 4;
        } while (scan.from > floor && (scan.agreedBytes < limits.runBytes || mayBeginInOpenTransaction(scan)));
        // A transaction that spans the point of divergence may have ended differently on the two sides.
        long point = Math.max(floor, scan.agreed);
        long first = Math.min(firstAborted(target, point), firstAborted(source, scan.from));
        return first < scan.from ? new Scan(Math.max(floor, first), 0, 1) : scan;
    }

    private boolean mayBeginInOpenTransaction(Scan scan) {
        return scan.differs && !source.read(scan.from).stable();
    }

    private static long firstAborted(Log log, long offset) {
        return offset >= log.endOffset()
                ? NONE
                : log.read(offset).aborted().stream()
                        .mapToLong(AbortedTransaction::firstOffset)
                        .min()
                        .orElse(NONE);
    }

    private Scan compareKeys() {
        for (int passes = 1; ; passes *= 2) {
            Scan all = new Scan(floor, 0, passes);
            for (int pass = 1; pass < passes && !all.overflowed; pass++) {
                Scan next = new Scan(floor, pass, passes);
                all.overflowed = next.overflowed;
                all.lacksOpenRecords |= next.lacksOpenRecords;
                all.targetOnly = Math.min(all.targetOnly, next.targetOnly);
                all.sourceOnly = Math.min(all.sourceOnly, next.sourceOnly);
                all.lostTombstone = Math.min(all.lostTombstone, next.lostTombstone);
            }
            if (!all.overflowed) {
                return all;
            }
        }
    }

    /** One pass over both logs, up to their first difference. Its offsets are batch boundaries. */
    private final class Scan {
        private final long from;
        private final int pass;
        private final int passes;
        /** Keys whose latest record only one side has, each with the batch of its first such record. */
        private final Map<ByteBuffer, Long> targetKeys = new HashMap<>();

        private final Map<ByteBuffer, Long> sourceKeys = new HashMap<>();
        /** Keys whose latest record is a committed tombstone that only one side has, each with its batch. */
        private final Map<ByteBuffer, Long> targetTombstones = new HashMap<>();

        private final Map<ByteBuffer, Long> sourceTombstones = new HashMap<>();
        private final Map<Long, Long> undecided = new HashMap<>();
        private long keyBytes;
        private boolean overflowed;
        private boolean differs;
        private boolean lacksOpenRecords;
        private long agreed;
        private long agreedBytes;
        /** The first batch that is aborted on one side only. */
        private long otherOutcome = NONE;

        private long targetOnly;
        private long sourceOnly;
        /** The first batch that deletes a key here which the source still has. */
        private long lostTombstone;

        Scan(long from, int pass, int passes) {
            this.from = from;
            this.pass = pass;
            this.passes = passes;
            this.agreed = from;
            RecordCursor ours = new RecordCursor(target, from);
            RecordCursor theirs = new RecordCursor(source, from);
            while (!differs && !overflowed && (ours.peek(end) != null || theirs.peek(end) != null)) {
                step(ours, theirs);
            }
            differs |= sourceEnd < end;
            supersedeFrom(source, Math.max(floor, differs ? agreed : end));
            if (!differs) {
                supersedeFrom(target, Math.max(floor, end));
            }
            targetOnly = targetKeys.values().stream().min(Long::compare).orElse(NONE);
            sourceOnly = sourceKeys.values().stream().min(Long::compare).orElse(NONE);
            targetKeys.clear();
            sourceKeys.clear();
            sourceOnly = Math.min(sourceOnly, firstUnapplied(sourceTombstones, target));
            lostTombstone = firstUnapplied(targetTombstones, source);
            targetTombstones.clear();
            sourceTombstones.clear();
        }

        private void step(RecordCursor ours, RecordCursor theirs) {
            Entry own = ours.peek(end);
            Entry other = theirs.peek(end);
            if (own != null && other != null && own.matches(other)) {
                onBoth(own, other);
                ours.advance();
                theirs.advance();
            } else if (compacted && other != null && (own == null || other.offset() < own.offset())) {
                onOneSide(other, sourceKeys, sourceTombstones);
                theirs.advance();
            } else if (compacted && own.offset() < (other == null ? sourceEnd : other.offset())) {
                lacksOpenRecords |= isOpen(own);
                if (!isOpen(own)) {
                    onOneSide(own, targetKeys, targetTombstones);
                } else if (own.isVisible() && !own.record().hasValue()) {
                    forget(own.record().key(), targetKeys);
                }
                ours.advance();
            } else {
                differs = true;
                agreed = own == null ? agreed : Math.min(agreed, own.batch().baseOffset());
            }
        }

        private void onBoth(Entry own, Entry other) {
            agreed = own.batch().nextOffset();
            agreedBytes += own.record().sizeInBytes();
            if (own.batch().isControlBatch()) {
                undecided.remove(own.batch().producerId());
            } else if (own.isVisible() && !isOpen(own) && other.isVisible() && !other.isCommitted()) {
                undecided.putIfAbsent(own.batch().producerId(), own.batch().baseOffset());
            }
            if (own.aborted() != other.aborted() && other.stable() && !isOpen(own)) {
                otherOutcome = Math.min(otherOutcome, own.batch().baseOffset());
            } else if (!own.aborted()) {
                supersede(other);
            }
        }

        private void onOneSide(Entry entry, Map<ByteBuffer, Long> keys, Map<ByteBuffer, Long> tombstones) {
            ByteBuffer key = entry.record().key();
            if (!entry.isVisible() || key == null || Math.floorMod(key.hashCode(), passes) != pass) {
                return;
            }
            // A tombstone that can still be aborted excuses nothing, and no cleaner removes it.
            if (entry.record().hasValue() || !entry.isCommitted()) {
                remember(entry, keys);
            } else {
                forget(key, keys);
                forget(key, targetTombstones);
                forget(key, sourceTombstones);
                remember(entry, tombstones);
            }
        }

        private void remember(Entry entry, Map<ByteBuffer, Long> keys) {
            ByteBuffer key = entry.record().key();
            if (!keys.containsKey(key)) {
                keys.put(ByteBuffer.wrap(Utils.toArray(key)), entry.batch().baseOffset());
                keyBytes += key.remaining() + KEY_OVERHEAD_BYTES;
                // Keys with the same hash code cannot be split up.
                overflowed = keyBytes > limits.keyBytes && passes < 1 << 12;
            }
        }

        /**
         * A cleaner removes a key's values before its tombstone, so a log that still has one never had the tombstone.
         * Reading that log again takes less memory than remembering every key that both sides have.
         */
        private long firstUnapplied(Map<ByteBuffer, Long> tombstones, Log lacking) {
            if (overflowed || tombstones.isEmpty()) {
                return NONE;
            }
            Map<ByteBuffer, Long> unapplied = new HashMap<>();
            RecordCursor earlier = new RecordCursor(lacking, from);
            for (long limit = Collections.max(tombstones.values()); earlier.peek(limit) != null; earlier.advance()) {
                Entry entry = earlier.peek(limit);
                ByteBuffer key = entry.record().key();
                Long tombstone = entry.isVisible() ? tombstones.get(key) : null;
                if (tombstone != null && entry.offset() < tombstone) {
                    if (entry.record().hasValue()) {
                        unapplied.put(ByteBuffer.wrap(Utils.toArray(key)), tombstone);
                    } else if (entry.isCommitted()) {
                        unapplied.remove(key);
                    }
                }
            }
            return unapplied.values().stream().min(Long::compare).orElse(NONE);
        }

        /** What follows the compared range will be copied, or already is. */
        private void supersedeFrom(Log log, long offset) {
            if (overflowed || keyBytes == 0) {
                return;
            }
            RecordCursor later = new RecordCursor(log, offset);
            for (long limit = log.endOffset(); keyBytes > 0 && later.peek(limit) != null; later.advance()) {
                supersede(later.peek(limit));
            }
        }

        private void supersede(Entry entry) {
            if (keyBytes > 0 && entry.isCommitted() && entry.record().hasKey()) {
                forget(entry.record().key(), targetKeys);
                forget(entry.record().key(), sourceKeys);
                forget(entry.record().key(), targetTombstones);
                forget(entry.record().key(), sourceTombstones);
            }
        }

        private void forget(ByteBuffer key, Map<ByteBuffer, Long> keys) {
            if (keys.remove(key) != null) {
                keyBytes -= key.remaining() + KEY_OVERHEAD_BYTES;
            }
        }
    }
}
