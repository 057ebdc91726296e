package io.millrace.broker.replica.simulation;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.replica.SteppedReplicas;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a real log once, and compares it with the {@link AppendHistory}. */
final class LogAudit {

    private final String node;
    private final PartitionLog log;
    private final AppendHistory history;
    private final Set<AppendedBatch> present = new HashSet<>();
    private final Set<Long> presentOffsets = new HashSet<>();

    /** @throws Violation unless the log holds nothing but batches of one path, unchanged except for missing records */
    LogAudit(Machine machine, PartitionLog log, AppendHistory history) {
        this.node = machine.toString();
        this.log = log;
        this.history = history;
        AppendedBatch previous = null;
        for (long offset = log.startOffset(); offset < log.endOffset(); ) {
            MemoryRecords records =
                    SteppedReplicas.inMemory(log.read(offset, Integer.MAX_VALUE, log.endOffset(), true));
            if (records.sizeInBytes() == 0) {
                break;
            }
            for (RecordBatch batch : records.batches()) {
                previous = read(batch, previous);
                offset = batch.nextOffset();
            }
        }
    }

    private AppendedBatch read(RecordBatch batch, AppendedBatch previous) {
        batch.ensureValid();
        AppendedBatch original = history.find(batch.partitionLeaderEpoch(), batch.nextOffset());
        if (original == null || original.baseOffset != batch.baseOffset()) {
            throw violation(
                    "has a batch from " + batch.baseOffset() + " to " + batch.lastOffset() + " that no producer sent");
        }
        if (previous != null && (original == previous || !original.follows(previous))) {
            throw violation("has " + original + " after " + previous + ", as no leader had");
        }
        for (Record record : batch) {
            if (!batch.isControlBatch()
                    && !original.content
                            .entries()
                            .get((int) (record.offset() - batch.baseOffset()))
                            .matches(record)) {
                throw violation("has a changed record at offset " + record.offset());
            }
            if (record.offset() >= log.startOffset()) {
                present.add(original);
                presentOffsets.add(record.offset());
            }
        }
        return original;
    }

    /**
     * Checks a replica that may become the leader: it has the acknowledged batches, lacks a record only if compaction or
     * retention may remove it, and shows consumers the right transactions.
     */
    void checkComplete(StorageSettings settings, long now) {
        AppendedBatch last = history.last(log);
        history.lastAcknowledged()
                .filter(batch -> last == null || !last.follows(batch))
                .ifPresent(batch -> {
                    throw violation("ends with " + last + " and so lacks the acknowledged " + batch);
                });
        List<AbortedTransaction> aborted = log.abortedTransactions(log.startOffset(), log.endOffset());
        Map<Long, AppendedBatch> nextMarkers = new HashMap<>();
        // The keys with a later committed record, and whether the latest of those is present.
        Map<Integer, Boolean> superseded = new HashMap<>();
        long end = log.endOffset();
        for (AppendedBatch batch = last; batch != null; end = batch.baseOffset, batch = batch.previous) {
            AppendedBatch.Content content = batch.content;
            if (content.isMarker()) {
                nextMarkers.put(content.producer(), batch);
                continue;
            }
            AppendedBatch.Kind outcome = AppendedBatch.Kind.COMMIT;
            if (content.kind() == AppendedBatch.Kind.TRANSACTIONAL) {
                AppendedBatch marker = nextMarkers.get(content.producer());
                outcome = marker == null ? null : marker.content.kind();
                if (present.contains(batch)) {
                    checkTransaction(batch, marker, aborted);
                }
            }
            boolean isAborted = batch.transaction != null && batch.transaction.outcome == AppendedBatch.Kind.ABORT;
            boolean isExpired = settings.retentionMs() >= 0 && now - batch.appendedAt > settings.retentionMs();
            for (long offset = Math.min(end, batch.nextOffset) - 1; offset >= batch.baseOffset; offset--) {
                AppendedBatch.Entry entry = content.entries().get((int) (offset - batch.baseOffset));
                boolean isPresent = presentOffsets.contains(offset);
                Boolean successor = superseded.get(entry.key());
                boolean isObsolete = isAborted || successor != null || entry.size() < 0;
                // The TierAudit looks for what a tiered log lacks.
                boolean isDeleted = offset < log.startOffset()
                        && (isExpired || offset < history.deletedBefore() || settings.hasTier());
                if (!isPresent
                        && settings.topic().compacted()
                        && (log.replica().damagedFrom().isPresent() || history.mayBeMissedUnnoticed(offset))
                        && history.hasLostSuccessor(batch, entry.key(), last)) {
                    continue;
                }
                if (!isPresent && !isDeleted && !(settings.topic().compacted() && isObsolete)) {
                    throw violation("lacks offset " + offset + " (key " + entry.key() + ") of " + batch);
                }
                if (outcome == AppendedBatch.Kind.COMMIT) {
                    if (isPresent && entry.size() >= 0 && Boolean.FALSE.equals(successor)) {
                        throw violation(
                                "still has key " + entry.key() + " at offset " + offset + ", but not its tombstone");
                    }
                    superseded.merge(entry.key(), isPresent, (later, _) -> later || (isPresent && entry.size() < 0));
                }
            }
        }
    }

    private void checkTransaction(AppendedBatch batch, AppendedBatch marker, List<AbortedTransaction> aborted) {
        if (marker == null) {
            if (log.lastStableOffset() > Math.max(batch.baseOffset, log.startOffset())) {
                throw violation("has the last stable offset " + log.lastStableOffset() + ", although " + batch
                        + " is undecided");
            }
        } else if (!present.contains(marker)) {
            throw violation("has " + batch + ", but not its marker " + marker);
        }
        boolean isAborted = marker != null && marker.content.kind() == AppendedBatch.Kind.ABORT;
        if (isAborted != isSkipped(batch, aborted)) {
            throw violation("lets consumers " + (isAborted ? "see the aborted " : "skip ") + batch);
        }
    }

    /** Decides as a consumer does: it skips a producer's batches from an aborted transaction on, up to an abort marker. */
    private boolean isSkipped(AppendedBatch batch, List<AbortedTransaction> aborted) {
        long producer = batch.content.producer();
        long lastAbort = present.stream()
                .filter(other -> other.content.kind() == AppendedBatch.Kind.ABORT
                        && other.content.producer() == producer
                        && other.baseOffset < batch.baseOffset)
                .mapToLong(other -> other.baseOffset)
                .max()
                .orElse(-1);
        return aborted.stream()
                .anyMatch(transaction -> transaction.producerId() == producer
                        && transaction.firstOffset() > lastAbort
                        && transaction.firstOffset() < batch.nextOffset);
    }

    private Violation violation(String what) {
        return new Violation(node + ", " + log.topicPartition() + " (offsets " + log.startOffset() + " to "
                + log.endOffset() + ") " + what);
    }
}
