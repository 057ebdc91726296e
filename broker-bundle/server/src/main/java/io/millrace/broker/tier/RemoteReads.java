package io.millrace.broker.tier;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.PartitionLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * A node's reads from the remote store: chunks are cached on disk, and indexes on the heap. Has no threads and no files
 * while nobody reads. Thread-safe.
 */
public final class RemoteReads implements HealthCheck, AutoCloseable {

    private static final long INDEX_CACHE_BYTES = 16 << 20;
    private static final long MIN_INDEX_WEIGHT = 16 << 10;
    private static final int INDEX_ENTRY_BYTES = 56;
    /** Bounds the number of open files. */
    private static final long MIN_CHUNK_WEIGHT = 1 << 20;
    /** No reserve takes more than this part of a disk. */
    private static final int MAX_RESERVE_DIVISOR = 20;

    /**
     * @param bytes downloaded since the start, without indexes
     * @param cacheBytes the room that cached and loading chunks take
     */
    public record Counters(long bytes, long requests, long errors, long cacheBytes) {}

    private final TieredStorage storage;
    private final Path directory;
    private final long diskReserve;
    private final ReadCache<RemoteIndex> indexes;
    private final ReadCache<ChunkFile> chunks;
    /** The slices that have not been released. */
    private final Map<Records, ReadCache<ChunkFile>.Lease> lent = new ConcurrentHashMap<>();

    private final LongAdder bytes = new LongAdder();
    private final LongAdder requests = new LongAdder();
    private final LongAdder errors = new LongAdder();
    /** Promised to running downloads. */
    private final LongAdder downloading = new LongAdder();

    /**
     * @param directory created on first use
     * @param diskReserve {@code disk.reserve.bytes}
     */
    public RemoteReads(TieredStorage storage, Path directory, long cacheBytes, long diskReserve) {
        this(
                storage,
                directory,
                cacheBytes,
                diskReserve,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                // A directory that hangs would block the carriers of virtual threads, and with them all connections.
                Executors.newCachedThreadPool(
                        Thread.ofPlatform().daemon().name("remote read ", 0).factory()),
                CompletableFuture.delayedExecutor(
                        ReadCache.TICK_MS, TimeUnit.MILLISECONDS, Thread::startVirtualThread));
    }

    RemoteReads(
            TieredStorage storage,
            Path directory,
            long cacheBytes,
            long diskReserve,
            LongSupplier clock,
            Executor loaders,
            Executor nextTick) {
        this.storage = storage;
        this.directory = directory;
        this.diskReserve = diskReserve;
        this.indexes = new ReadCache<>(INDEX_CACHE_BYTES, _ -> {}, clock, loaders, nextTick);
        this.chunks = new ReadCache<>(cacheBytes, this::discard, clock, loaders, nextTick);
    }

    /** Returns the log over both tiers of a partition that this node is about to lead. */
    public PartitionLog lead(PartitionLog local, int leaderEpoch) {
        TieredLog log = new TieredLog(local, storage.lead(local, leaderEpoch), this);
        log.tier().addListener(log::onManifestChanged);
        return log;
    }

    /** @throws io.millrace.broker.log.RemoteReadException if it is not in the cache */
    RemoteIndex index(TieredLog log, RemoteSegment segment) {
        try (var lease = indexes.acquire(new IndexPart(this, log, segment))) {
            return lease.value();
        }
    }

    /** Returns null if the index is not there yet. */
    RemoteIndex readAhead(TieredLog log, RemoteSegment segment) {
        return indexes.readAhead(new IndexPart(this, log, segment));
    }

    /** @throws io.millrace.broker.log.RemoteReadException if it is not in the cache */
    ReadCache<ChunkFile>.Lease chunk(TieredLog log, RemoteSegment segment, RemoteIndex.Chunk chunk) {
        return chunks.acquire(new ChunkPart(this, log, segment, chunk));
    }

    void readAhead(TieredLog log, RemoteSegment segment, RemoteIndex.Chunk chunk) {
        chunks.readAhead(new ChunkPart(this, log, segment, chunk));
    }

    /** Keeps the chunk in the cache until the slice's records are {@linkplain #release released}. */
    ChunkFile.Slice slice(
            TieredLog log, RemoteSegment segment, RemoteIndex.Chunk chunk, Function<ChunkFile, ChunkFile.Slice> read) {
        var lease = chunk(log, segment, chunk);
        ChunkFile.Slice slice = null;
        try {
            slice = read.apply(lease.value());
            return slice;
        } finally {
            if (slice != null && slice.isLast()) {
                lease.finish();
            }
            if (slice != null && slice.records() instanceof FileRecords) {
                lent.put(slice.records(), lease);
            } else {
                lease.close();
            }
        }
    }

    void release(Records slice) {
        // The hash code of MemoryRecords is that of their content.
        var lease = slice instanceof FileRecords ? lent.remove(slice) : null;
        if (lease != null) {
            lease.close();
        }
    }

    private void discard(ChunkFile file) {
        lent.values().removeIf(lease -> lease.value().equals(file));
        file.close();
    }

    private interface Download<V> {
        V from(ObjectStore store) throws IOException;
    }

    private <V> V download(Download<V> download) throws IOException {
        requests.increment();
        try {
            return download.from(storage.store());
        } catch (IOException | RuntimeException e) {
            errors.increment();
            throw e;
        }
    }

    private ChunkFile download(String key, RemoteIndex.Chunk chunk) throws IOException {
        downloading.add(chunk.bytes());
        try {
            Files.createDirectories(directory);
            if (!hasSpace()) {
                chunks.shrink();
            }
            if (!hasSpace()) {
                throw new IOException("the disk of " + directory + " is full (disk.reserve.bytes); free some space");
            }
            return download(from -> {
                try (InputStream content = from.read(key, chunk.position(), chunk.bytes())) {
                    ChunkFile file = ChunkFile.download(key, chunk, content, directory);
                    bytes.add(chunk.bytes());
                    return file;
                }
            });
        } finally {
            downloading.add(-chunk.bytes());
        }
    }

    private boolean hasSpace() {
        long total = directory.toFile().getTotalSpace();
        long reserve = Math.min(diskReserve, total / MAX_RESERVE_DIVISOR);
        return total == 0 || directory.toFile().getUsableSpace() - downloading.sum() >= reserve;
    }

    /** A part of a segment's objects, for the readers of one leadership. */
    private interface SegmentPart<V> extends ReadCache.Part<V> {

        RemoteReads reads();

        TieredLog log();

        RemoteSegment segment();

        @Override
        default boolean isLive() {
            return reads().storage
                    .partition(log().topicPartition())
                    .filter(log().tier()::equals)
                    .flatMap(TieredPartition::manifest)
                    .flatMap(manifest -> manifest.segmentAt(segment().endOffset() - 1))
                    .filter(segment()::equals)
                    .isPresent();
        }

        @Override
        default void wakeReaders() {
            log().notifyListeners();
        }
    }

    private record IndexPart(RemoteReads reads, TieredLog log, RemoteSegment segment)
            implements SegmentPart<RemoteIndex> {

        @Override
        public String object() {
            return log.tier().keys().index(segment);
        }

        @Override
        public long weight() {
            return MIN_INDEX_WEIGHT;
        }

        @Override
        public long weight(RemoteIndex index) {
            long entries = (long) index.chunks().size() + index.aborted().size();
            return Math.max(MIN_INDEX_WEIGHT, entries * INDEX_ENTRY_BYTES);
        }

        @Override
        public RemoteIndex load() throws IOException {
            RemoteIndex whole =
                    reads.download(store -> RemoteIndex.load(store, log.tier().keys(), segment));
            return new RemoteIndex(whole.chunks(), whole.aborted(), List.of(), ByteBuffer.allocate(0));
        }
    }

    private record ChunkPart(RemoteReads reads, TieredLog log, RemoteSegment segment, RemoteIndex.Chunk chunk)
            implements SegmentPart<ChunkFile> {

        @Override
        public String object() {
            return log.tier().keys().log(segment);
        }

        @Override
        public long weight() {
            return Math.max(MIN_CHUNK_WEIGHT, chunk.bytes());
        }

        @Override
        public ChunkFile load() throws IOException {
            return reads.download(object(), chunk);
        }
    }

    public Counters counters() {
        return new Counters(bytes.sum(), requests.sum(), errors.sum(), chunks.weight());
    }

    /** Returns one finding for each partition whose remote records cannot be read. */
    @Override
    public List<Finding> findings() {
        Map<String, Finding> byPartition = new TreeMap<>();
        Stream.concat(indexes.problems().stream(), chunks.problems().stream()).forEach(problem -> {
            SegmentPart<?> part = (SegmentPart<?>) problem.part();
            String name = part.log().topicPartition().toString();
            String detail = "reads of offsets " + part.segment().baseOffset() + " to "
                    + (part.segment().endOffset() - 1) + " fail: " + problem.reason();
            byPartition.putIfAbsent(name, new Finding("remote read", name, State.DEGRADED, detail));
        });
        return List.copyOf(byPartition.values());
    }

    @Override
    public void close() {
        indexes.close();
        chunks.close();
    }
}
