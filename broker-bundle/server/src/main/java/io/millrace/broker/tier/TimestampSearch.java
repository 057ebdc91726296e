package io.millrace.broker.tier;

import io.millrace.broker.log.NativeLz4;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.record.internal.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Finds records by time in remote segments, for one log start offset. It loads one index and one chunk, unless deleted
 * records have the timestamps that led it there. Thread-safe.
 */
final class TimestampSearch {

    private record ChunkOf(RemoteSegment segment, RemoteIndex.Chunk chunk) {}

    private final TieredLog log;
    private final RemoteReads reads;
    private final long startOffset;
    /** Corrected maximum timestamps of segments and chunks, so that a repeated search need not load them again. */
    private final Map<Object, Long> maxTimestamps = new ConcurrentHashMap<>();

    TimestampSearch(TieredLog log, RemoteReads reads, long startOffset) {
        this.log = log;
        this.reads = reads;
        this.startOffset = startOffset;
    }

    long startOffset() {
        return startOffset;
    }

    /** Returns the first record with the greatest timestamp, if that is at least {@code min}. */
    Optional<TimestampAndOffset> greatest(List<RemoteSegment> segments, long min) {
        while (true) {
            long max = segments.stream().mapToLong(this::maxTimestamp).max().orElse(-1);
            if (max < min) {
                return Optional.empty();
            }
            // A search that finds nothing has lowered the maximum.
            Optional<TimestampAndOffset> found = atOrAfter(segments, max);
            if (found.isPresent()) {
                return found;
            }
        }
    }

    Optional<TimestampAndOffset> atOrAfter(List<RemoteSegment> segments, long timestamp) {
        return segments.stream()
                .filter(segment -> maxTimestamp(segment) >= timestamp)
                .flatMap(segment -> search(segment, timestamp).stream())
                .findFirst();
    }

    private long maxTimestamp(RemoteSegment segment) {
        return maxTimestamps.getOrDefault(segment, segment.maxTimestamp());
    }

    private long maxTimestamp(ChunkOf at) {
        return at.chunk.endOffset() <= startOffset ? -1 : maxTimestamps.getOrDefault(at, at.chunk.maxTimestamp());
    }

    private Optional<TimestampAndOffset> search(RemoteSegment segment, long timestamp) {
        long max = -1;
        for (RemoteIndex.Chunk chunk : reads.index(log, segment).chunks()) {
            ChunkOf at = new ChunkOf(segment, chunk);
            Optional<TimestampAndOffset> found =
                    maxTimestamp(at) >= timestamp ? search(at, timestamp) : Optional.empty();
            if (found.isPresent()) {
                return found;
            }
            max = Math.max(max, maxTimestamp(at));
        }
        maxTimestamps.merge(segment, max, Math::min);
        return Optional.empty();
    }

    private Optional<TimestampAndOffset> search(ChunkOf at, long timestamp) {
        long max = -1;
        try (var lease = reads.chunk(log, at.segment, at.chunk)) {
            for (RecordBatch batch : lease.value().batches()) {
                if (batch.lastOffset() < startOffset) {
                    continue;
                }
                if (batch.maxTimestamp() < timestamp) {
                    max = Math.max(max, batch.maxTimestamp());
                    continue;
                }
                NativeLz4.loadFor(batch.compressionType());
                try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    while (records.hasNext()) {
                        Record record = records.next();
                        long time = record.offset() < startOffset ? -1 : record.timestamp();
                        if (time >= timestamp) {
                            Optional<Integer> epoch =
                                    Optional.of(batch.partitionLeaderEpoch()).filter(known -> known >= 0);
                            return Optional.of(new TimestampAndOffset(time, record.offset(), epoch));
                        }
                        max = Math.max(max, time);
                    }
                }
            }
            lease.finish();
        }
        maxTimestamps.merge(at, max, Math::min);
        return Optional.empty();
    }
}
