package io.millrace.broker.tier;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.log.Verification;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * A led partition's log over both tiers: offsets before the local start offset are read from the remote store. While
 * the topic is not tiered, it is the local log. Thread-safe.
 *
 * <p>No read waits for the store. What is not at hand is loaded, and the read throws {@link RemoteReadException}. The
 * manifest changes before the local start offset does, so each method takes that offset first.
 */
final class TieredLog extends ForwardingLog {

    private static final int READ_AHEAD_CHUNKS = 3;

    private final TieredPartition tier;
    private final RemoteReads reads;
    private final AtomicReference<CompletableFuture<Void>> nextManifest =
            new AtomicReference<>(new CompletableFuture<>());
    private volatile TimestampSearch search;

    TieredLog(PartitionLog local, TieredPartition tier, RemoteReads reads) {
        super(local);
        this.tier = tier;
        this.reads = reads;
    }

    void onManifestChanged() {
        nextManifest.getAndSet(new CompletableFuture<>()).complete(null);
        local.notifyListeners();
    }

    TieredPartition tier() {
        return tier;
    }

    private Manifest manifest() {
        CompletableFuture<Void> retry = nextManifest.get();
        return tier.manifest().orElseThrow(() -> {
            Optional<String> problem = tier.problem();
            return new RemoteReadException(
                    topicPartition() + ": " + problem.orElse("its manifest is being loaded"), problem.isEmpty(), retry);
        });
    }

    private RemoteReadException gap(long offset) {
        return new RemoteReadException(
                topicPartition() + ": offset " + offset + " is neither on this node nor in the manifest",
                false,
                nextManifest.get());
    }

    @Override
    public long startOffset() {
        long localStart = local.startOffset();
        return tier.isEnabled() ? manifest().startOffset() : localStart;
    }

    @Override
    public long knownStartOffset() {
        long localStart = local.startOffset();
        return tier.isEnabled() ? tier.manifest().map(Manifest::startOffset).orElse(-1L) : localStart;
    }

    @Override
    public OptionalLong tieredEndOffset() {
        if (!tier.isEnabled()) {
            return OptionalLong.empty();
        }
        Manifest manifest = manifest();
        return OptionalLong.of(manifest.segments().isEmpty() ? -1 : manifest.endOffset());
    }

    @Override
    public long truncationPoint(long offset) {
        if (!tier.isEnabled() || offset >= manifest().endOffset()) {
            return offset;
        }
        Manifest manifest = manifest();
        long base = manifest.segmentAt(offset).map(RemoteSegment::baseOffset).orElse(0L);
        return base <= manifest.startOffset() ? 0 : base;
    }

    @Override
    public Appended append(
            MemoryRecords records, Origin origin, int leaderEpoch, boolean durable, Verification verification) {
        requireEnd();
        Appended done = local.append(records, origin, leaderEpoch, durable, verification);
        return tier.isEnabled()
                ? new Appended(
                        done.firstOffset(),
                        done.lastOffset(),
                        done.logAppendTime(),
                        knownStartOffset(),
                        done.duplicate())
                : done;
    }

    /** The uploader restarts a lost log at the tiered end before it publishes the manifest. */
    private boolean awaitsRestart() {
        return local.endOffset() == 0 && knownStartOffset() < 0;
    }

    private void requireEnd() {
        if (awaitsRestart()) {
            manifest();
        }
    }

    @Override
    public boolean knowsEnd() {
        return !awaitsRestart() && local.knowsEnd();
    }

    @Override
    public CompletableFuture<Long> deleteBeforeAsync(long offset) {
        if (!tier.isEnabled()) {
            return local.deleteBeforeAsync(offset);
        }
        long start = knownStartOffset();
        return offset <= start ? CompletableFuture.completedFuture(start) : tier.deleteBefore(offset);
    }

    /** Waits for the store if the topic is tiered. */
    @Override
    public long deleteBefore(long offset) {
        try {
            return deleteBeforeAsync(offset).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public Records read(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        return read(offset, new Limits(maxBytes, maxOffset, minOneBatch, false)).records();
    }

    @Override
    public Committed readCommitted(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        return read(offset, new Limits(maxBytes, maxOffset, minOneBatch, true));
    }

    private record Limits(int maxBytes, long maxOffset, boolean minOneBatch, boolean committed) {}

    private Committed read(long offset, Limits limits) {
        requireEnd();
        for (long from = offset; ; ) {
            boolean isLocal = from >= local.startOffset();
            long start = knownStartOffset();
            if (from < start) {
                throw new OffsetOutOfRangeException(topicPartition() + ": offset " + from + " is outside the range "
                        + start + " to " + endOffset());
            }
            if (isLocal) {
                try {
                    return readLocal(from, limits);
                } catch (OffsetOutOfRangeException e) {
                    if (from >= local.startOffset()) {
                        throw e;
                    }
                    // Local retention has just passed the offset.
                    continue;
                }
            }
            Manifest manifest = manifest();
            if (from < manifest.startOffset()) {
                continue;
            }
            Optional<RemoteSegment> segment = manifest.segmentAt(from);
            if (segment.isEmpty()) {
                throw gap(from);
            }
            Optional<Committed> read = readRemote(manifest, segment.get(), from, limits);
            if (read.isPresent()) {
                return read.get();
            }
            from = segment.get().endOffset();
        }
    }

    private Committed readLocal(long offset, Limits limits) {
        return limits.committed
                ? local.readCommitted(offset, limits.maxBytes, limits.maxOffset, limits.minOneBatch)
                : new Committed(local.read(offset, limits.maxBytes, limits.maxOffset, limits.minOneBatch), List.of());
    }

    /** Returns empty if the segment has no batch at or after the offset. */
    private Optional<Committed> readRemote(Manifest manifest, RemoteSegment segment, long offset, Limits limits) {
        if (!isOnline()) {
            throw new KafkaStorageException(topicPartition() + " is offline");
        }
        RemoteIndex index = reads.index(this, segment);
        RemoteIndex.Chunk chunk = index.chunks().stream()
                .filter(one -> one.endOffset() > offset)
                .findFirst()
                .orElse(null);
        if (chunk == null) {
            return Optional.empty();
        }
        ChunkFile.Slice slice;
        try {
            slice = reads.slice(
                    this,
                    segment,
                    chunk,
                    file -> file.read(offset, limits.maxBytes, limits.maxOffset, limits.minOneBatch));
        } finally {
            readAhead(manifest, chunk.endOffset());
        }
        boolean needsAborted = limits.committed && slice.records().sizeInBytes() > 0;
        return Optional.of(
                new Committed(slice.records(), needsAborted ? aborted(index, offset, slice.endOffset()) : List.of()));
    }

    private void readAhead(Manifest manifest, long offset) {
        long localStart = local.startOffset();
        int left = READ_AHEAD_CHUNKS;
        for (RemoteSegment segment : manifest.from(offset)) {
            if (left <= 0 || segment.baseOffset() >= localStart) {
                return;
            }
            RemoteIndex index = reads.readAhead(this, segment);
            if (index == null) {
                left -= segment.bytes() > RemoteIndex.CHUNK_BYTES ? left : 1;
                continue;
            }
            for (RemoteIndex.Chunk chunk : index.chunks()) {
                if (chunk.endOffset() > offset && left-- > 0) {
                    reads.readAhead(this, segment, chunk);
                }
            }
        }
    }

    @Override
    public void release(Records read) {
        reads.release(read);
    }

    private static List<AbortedTransaction> aborted(RemoteIndex index, long fromOffset, long toOffset) {
        return index.aborted().stream()
                .takeWhile(one -> one.firstOffset() < toOffset)
                .filter(one -> one.lastOffset() >= fromOffset)
                .map(one ->
                        new AbortedTransaction().setProducerId(one.producerId()).setFirstOffset(one.firstOffset()))
                .toList();
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset) {
        return atOneLocalStart(localStart -> {
            List<AbortedTransaction> all = new ArrayList<>(local.abortedTransactions(fromOffset, toOffset));
            if (tier.isEnabled() && fromOffset < localStart) {
                remoteSegments(manifest(), fromOffset, Math.min(toOffset, localStart))
                        .forEach(segment -> all.addAll(aborted(reads.index(this, segment), fromOffset, toOffset)));
            }
            return all.stream()
                    .distinct()
                    .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                    .toList();
        });
    }

    @Override
    public Optional<TimestampAndOffset> offsetForTimestamp(long timestamp, long maxOffset) {
        return atOneLocalStart(localStart -> {
            Optional<TimestampAndOffset> remote = Optional.empty();
            if (tier.isEnabled()) {
                Manifest manifest = manifest();
                remote = search(manifest).atOrAfter(remoteSegments(manifest, 0, localStart), timestamp);
            }
            return remote.or(() -> local.offsetForTimestamp(timestamp, maxOffset))
                    .filter(found -> found.offset < maxOffset);
        });
    }

    @Override
    public Optional<TimestampAndOffset> maxTimestamp() {
        return atOneLocalStart(localStart -> {
            Optional<TimestampAndOffset> newest = local.maxTimestamp();
            if (!tier.isEnabled()) {
                return newest;
            }
            Manifest manifest = manifest();
            long min = newest.map(found -> found.timestamp).orElse(0L);
            return search(manifest)
                    .greatest(remoteSegments(manifest, 0, localStart), min)
                    .or(() -> newest);
        });
    }

    private TimestampSearch search(Manifest manifest) {
        TimestampSearch current = search;
        if (current == null || current.startOffset() != manifest.startOffset()) {
            current = new TimestampSearch(this, reads, manifest.startOffset());
            search = current;
        }
        return current;
    }

    /** Repeats a query over both tiers if local retention has meanwhile removed records that it expected locally. */
    private <T> T atOneLocalStart(LongFunction<T> query) {
        while (true) {
            long localStart = local.startOffset();
            T result = query.apply(localStart);
            if (localStart == local.startOffset()) {
                return result;
            }
        }
    }

    /** Returns the segments with the range's records. Throws if some are lost, so that no result ignores them. */
    private List<RemoteSegment> remoteSegments(Manifest manifest, long fromOffset, long toOffset) {
        long next = Math.max(fromOffset, manifest.startOffset());
        List<RemoteSegment> segments = manifest.from(next);
        int count = 0;
        for (; next < toOffset; next = segments.get(count++).endOffset()) {
            if (count == segments.size() || segments.get(count).baseOffset() > next) {
                throw gap(next);
            }
        }
        return segments.subList(0, count);
    }

    @Override
    public int epochAt(long offset) {
        int epoch = local.epochAt(offset);
        if (epoch >= 0 || !tier.isEnabled()) {
            return epoch;
        }
        Manifest manifest = manifest();
        return offset >= manifest.startOffset() && offset < manifest.endOffset() ? manifest.epochAt(offset) : -1;
    }

    /** The local log may lack the epochs before its start offset, and may have some before the log start offset. */
    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) {
        requireEnd();
        EpochEnd end = local.endOfEpoch(leaderEpoch);
        int firstLocal = local.epochAt(local.startOffset());
        if (!tier.isEnabled() || end.leaderEpoch() < 0 || (firstLocal >= 0 && leaderEpoch >= firstLocal)) {
            return end;
        }
        Manifest manifest = manifest();
        int floor = leaderEpoch;
        for (EpochStart epoch : manifest.epochs()) {
            if (epoch.epoch() > leaderEpoch) {
                return new EpochEnd(floor, Math.max(epoch.startOffset(), manifest.startOffset()));
            }
            floor = epoch.epoch();
        }
        return new EpochEnd(floor, Math.max(end.endOffset(), manifest.startOffset()));
    }
}
