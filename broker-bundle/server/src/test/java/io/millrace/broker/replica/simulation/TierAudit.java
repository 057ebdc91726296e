package io.millrace.broker.replica.simulation;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import io.millrace.broker.tier.Manifest;
import io.millrace.broker.tier.PartitionKeys;
import io.millrace.broker.tier.RemoteIndex;
import io.millrace.broker.tier.RemoteSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Compares a partition's objects, and its replicas over both tiers, with the {@link AppendHistory}. */
final class TierAudit {

    private final SimulatedCluster cluster;
    private final RealLogs logs;
    private final SimulatedTier tier;
    private final int partition;
    /** The batches of each segment that a manifest has ever named. */
    private final Map<RemoteSegment, List<AppendedBatch>> segments = new HashMap<>();

    private final Set<AppendedBatch> everRecorded = new HashSet<>();
    private final Set<AppendedBatch> recorded = new HashSet<>();
    /** The keys that the manifest names. */
    private final Set<String> named = new HashSet<>();

    private Manifest manifest = Manifest.empty(0);
    private long deletedBefore;

    TierAudit(SimulatedCluster cluster, RealLogs logs, SimulatedTier tier, int partition) {
        this.cluster = cluster;
        this.logs = logs;
        this.tier = tier;
        this.partition = partition;
    }

    Manifest manifest() {
        return manifest;
    }

    /** DeleteRecords has succeeded. */
    void deleted(long offset) {
        deletedBefore = Math.max(deletedBefore, offset);
    }

    void onChange(String key) {
        PartitionKeys keys = tier.keys(partition);
        if (key.equals(keys.manifest())) {
            try {
                onManifest(tier.bucket.direct(), keys);
            } catch (IOException e) {
                throw violation("the manifest names an object that is missing or damaged: " + e);
            }
        } else if (named.contains(key) && object(key).isEmpty()) {
            throw violation(key + " was deleted, but the manifest names it");
        } else if (key.startsWith(keys.prefix()) && object(key).isEmpty()) {
            cluster.traceAll("%s is deleted", key);
            if (segments.keySet().stream().noneMatch(segment -> key.contains(segment.name()))) {
                tier.note(SimulatedTier.Event.ORPHAN_DELETED);
            }
        }
    }

    private Optional<ObjectStore.Versioned> object(String key) {
        try {
            return tier.bucket.direct().get(key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void onManifest(ObjectStore store, PartitionKeys keys) throws IOException {
        Manifest previous = manifest;
        manifest = Manifest.load(store, keys).orElseThrow().manifest();
        cluster.traceAll(
                "the manifest of partition %d has offsets %d to %d in %d segments, by epoch %d",
                partition,
                manifest.startOffset(),
                manifest.endOffset(),
                manifest.segments().size(),
                manifest.leaderEpoch());
        if (manifest.leaderEpoch() < previous.leaderEpoch()) {
            throw violation("a former leader has replaced the manifest of epoch " + previous.leaderEpoch());
        }
        recorded.clear();
        named.clear();
        AppendedBatch last = null;
        for (RemoteSegment segment : manifest.segments()) {
            if (!segments.containsKey(segment)) {
                segments.put(segment, read(keys, segment, RemoteIndex.load(store, keys, segment)));
            }
            List<AppendedBatch> batches = segments.get(segment);
            if (last != null && !batches.getFirst().follows(last)) {
                throw violation("the manifest has " + batches.getFirst() + " after " + last + ", as no leader had");
            }
            last = batches.getLast();
            recorded.addAll(batches);
            named.addAll(List.of(keys.log(segment), keys.index(segment)));
        }
        named.stream().filter(key -> object(key).isEmpty()).findAny().ifPresent(key -> {
            throw violation("the manifest names " + key + ", which is missing");
        });
        everRecorded.addAll(recorded);
        boolean isCutBack = manifest.endOffset() < previous.endOffset();
        if (isCutBack) {
            tier.note(SimulatedTier.Event.MANIFEST_CUT_BACK);
        }
        if (isCutBack || manifest.startOffset() != previous.startOffset()) {
            for (Machine machine : cluster.machines) {
                logs.of(machine)
                        .log(partition)
                        .ifPresent(log -> logs.of(machine).run(() -> checkReplica(machine, log)));
            }
        }
    }

    /** Returns the batches, which must be those of the offset range, as one leader had them. */
    private List<AppendedBatch> read(PartitionKeys keys, RemoteSegment segment, RemoteIndex index) {
        byte[] bytes =
                object(keys.log(segment)).map(ObjectStore.Versioned::bytes).orElse(new byte[0]);
        List<AppendedBatch> batches = new ArrayList<>();
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            batch.ensureValid();
            AppendedBatch original = history().find(batch.partitionLeaderEpoch(), batch.nextOffset());
            if (original == null
                    || batch.checksum()
                            != original.content.toRecords().firstBatch().checksum()
                    || (!batches.isEmpty() && original.previous != batches.getLast())) {
                throw violation(segment + " has a batch at offset " + batch.baseOffset() + " that no leader had there");
            }
            batches.add(original);
            if (original.transaction != null && !mayBeDeleted(original, original.baseOffset)) {
                checkTransaction(original, index);
            }
        }
        if (batches.isEmpty()
                || batches.getFirst().baseOffset > segment.baseOffset()
                || batches.getLast().nextOffset != segment.endOffset()) {
            throw violation(segment + " has only " + batches);
        }
        return batches;
    }

    private void checkTransaction(AppendedBatch batch, RemoteIndex index) {
        boolean isHidden = index.aborted().stream()
                .anyMatch(aborted -> aborted.producerId() == batch.content.producer()
                        && aborted.firstOffset() <= batch.baseOffset
                        && aborted.lastOffset() > batch.baseOffset);
        if (batch.transaction.outcome != (isHidden ? AppendedBatch.Kind.ABORT : AppendedBatch.Kind.COMMIT)) {
            throw violation("the store " + (isHidden ? "hides " : "shows ") + batch + ", whose outcome is "
                    + batch.transaction.outcome);
        }
    }

    private boolean mayBeDeleted(AppendedBatch batch, long offset) {
        long retentionMs = logs.settings.retentionMs();
        return offset < history().deletedBefore() || (retentionMs >= 0 && tier.now() - batch.appendedAt > retentionMs);
    }

    /**
     * A replica lacks a record only if it was recorded or may be deleted. If it may lead, the manifest has the record
     * now, and the replica knows the producers and leader epochs of both tiers.
     */
    void checkReplica(Machine machine, PartitionLog log) {
        boolean mayLead = logs.mayLead(machine, partition);
        AppendedBatch last = history().find(log.epochAt(log.endOffset() - 1), log.endOffset());
        if (last == null && mayLead) {
            last = history().last(log);
        }
        // The first unclean leader cuts the manifest back to its log. The next one may have relied on what is gone.
        if (history().uncleanElections() > 1) {
            return;
        }
        String replica = machine + ", with " + RealStorage.summary(log) + ",";
        // An unclean leader may continue at a log start offset that was inside a batch.
        long end = log.endOffset();
        for (AppendedBatch batch = last; batch != null; end = batch.baseOffset, batch = batch.previous) {
            long offset = Math.max(batch.baseOffset, history().deletedBefore());
            if (offset >= Math.min(end, batch.nextOffset) || mayBeDeleted(batch, offset)) {
                break;
            }
            if (offset < log.startOffset() && !everRecorded.contains(batch)) {
                throw violation(replica + " lacks " + batch + ", which no manifest has recorded");
            }
            // An unclean leader appends before it has cut the manifest back, after which this check runs again.
            boolean isHidden = offset < manifest.startOffset()
                    && (history().uncleanElections() == 0 || batch.leaderEpoch <= manifest.leaderEpoch());
            if (mayLead && (isHidden || (offset < log.startOffset() && !recorded.contains(batch)))) {
                throw violation(replica + " may lead, but neither tier has " + batch);
            }
            if (mayLead && log.epochAt(offset) != batch.leaderEpoch) {
                throw violation(replica + " has epoch " + log.epochAt(offset) + " for " + batch);
            }
        }
        // An unclean election may choose a replica that crashed while it replaced its log and its producers.
        if (mayLead && (history().uncleanElections() == 0 || !log.replica().lacksState())) {
            checkProducers(replica, log, last);
        }
    }

    private void checkProducers(String replica, PartitionLog log, AppendedBatch last) {
        for (long id : RealClients.PRODUCERS) {
            Optional<ActiveProducer> known = log.producers().active().stream()
                    .filter(producer -> producer.producerId() == id)
                    .findAny();
            AppendedBatch data = AppendedBatch.latest(last, content -> content.producer() == id && !content.isMarker())
                    .orElse(null);
            if (data == null || mayBeDeleted(data, data.baseOffset)) {
                continue;
            }
            int sequence = data.content.sequence() + data.content.entries().size() - 1;
            boolean isOpen = data.transaction != null
                    && AppendedBatch.openBatch(last, id).isPresent();
            if (known.isEmpty()
                    || known.get().lastSequence() != sequence
                    || (known.get().currentTransactionStart() >= 0) != isOpen) {
                throw violation(replica + " knows " + known + " after " + data + ", " + data.content);
            }
        }
    }

    void checkFinalState() {
        if (manifest.startOffset() < deletedBefore && history().uncleanElections() == 0) {
            throw violation("the log starts at offset " + manifest.startOffset() + ", but DeleteRecords has answered "
                    + deletedBefore);
        }
    }

    boolean hasNoOrphans() {
        try {
            // The manifest has no pages, because it never has that many segments.
            return tier.bucket.direct().list(tier.keys(partition).prefix()).size() == named.size() + 1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AppendHistory history() {
        return logs.history(partition);
    }

    private Violation violation(String what) {
        return new Violation("partition " + partition + ": " + what);
    }
}
