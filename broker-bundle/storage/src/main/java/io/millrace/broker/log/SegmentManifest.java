package io.millrace.broker.log;

import io.millrace.broker.log.file.CheckpointLines;
import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that lists a log's sealed segments with their sizes, so that startup detects one that is missing or
 * short. Offsets cannot show that, because compaction and retention also leave gaps.
 *
 * <p>Code that removes or replaces segments calls {@link #invalidate} for them first, and the next checkpoint completes
 * the list. Lost segments stay listed until the log is repaired. Used with the log's {@code renaming} lock held.
 */
final class SegmentManifest {

    static final String NAME = "segment-checkpoint";

    private static final Logger LOG = LoggerFactory.getLogger(SegmentManifest.class);
    private static final int FIELDS = 2;
    private static final long NONE = -1;

    private final LogPlace place;
    private final Segments segments;
    private final Runnable onStale;
    /** The sizes that damaged segments should have, by base offset. */
    private final TreeMap<Long, Long> lost = new TreeMap<>();

    /** The keys of {@link #lost}, for readers without the lock. */
    private volatile List<Long> lostBases = List.of();
    /** The file lists the segments before this offset; {@link #NONE} if it has to be written. */
    private volatile long listedUntil = NONE;
    /** The greatest base offset that {@link #verify} found in the file. */
    private long lastVerified = NONE;

    SegmentManifest(LogPlace place, Segments segments, Runnable onStale) {
        this.place = place;
        this.segments = segments;
        this.onStale = onStale;
    }

    /** Returns the base offsets that the file in that directory lists. */
    static List<Long> listed(PartitionFolder folder) throws IOException {
        return List.copyOf(read(folder).keySet());
    }

    private static TreeMap<Long, Long> read(PartitionFolder folder) throws IOException {
        TreeMap<Long, Long> sizes = new TreeMap<>();
        CheckpointLines.readSummed(folder.path().resolve(NAME), FIELDS)
                .orElse(List.of())
                .forEach(line -> sizes.put(Long.parseLong(line[0]), Long.parseLong(line[1])));
        return sizes;
    }

    /** Compares the list with the files. To be called before recovery changes any of them. */
    void verify(List<Long> bases) throws IOException {
        int intact = 0;
        for (Map.Entry<Long, Long> size : read(place.folder()).entrySet()) {
            long base = size.getKey();
            long expected = size.getValue();
            lastVerified = base;
            Path segment = place.folder().log(base);
            boolean exists = Files.exists(segment);
            if (exists && Files.size(segment) == expected) {
                intact++;
            } else {
                LOG.error(
                        "{} {}: this replica lacks records at or after offset {}",
                        segment,
                        exists ? "does not have the size that it was written with" : "is missing",
                        base);
                lost.put(base, expected);
            }
        }
        changed();
        if (lost.isEmpty() && intact == bases.size() - 1) {
            listedUntil = bases.getLast();
        }
    }

    /** Called after recovery. What it truncated from the end of the log is not a hole: the log is merely shorter. */
    void recovered() throws IOException {
        long active = segments.active().baseOffset();
        if (lastVerified >= active) {
            lost.tailMap(active).clear();
            changed();
            invalidateFrom(active);
        }
    }

    /** The active segment is about to be sealed although records are missing at its end. */
    void sealedShort() {
        long active = segments.active().baseOffset();
        lost.put(active, NONE);
        changed();
        try {
            invalidateFrom(active);
        } catch (IOException e) {
            LOG.warn("cannot write {}, will retry at the next checkpoint: {}", file(), e.toString());
        }
    }

    /** The base offset of the first segment that is missing or short. Needs no lock. */
    OptionalLong firstLost() {
        List<Long> bases = lostBases;
        return bases.isEmpty() ? OptionalLong.empty() : OptionalLong.of(bases.getFirst());
    }

    /** The base offset of the segment that follows the last missing or short one. Needs no lock. */
    OptionalLong lostUntil() {
        List<Long> bases = lostBases;
        if (bases.isEmpty()) {
            return OptionalLong.empty();
        }
        return segments.from(bases.getLast()).stream()
                .mapToLong(Segment::baseOffset)
                .filter(base -> base > bases.getLast())
                .findFirst();
    }

    /** As {@link #firstLost}, of the segments that may have had records at or after the offset. Needs no lock. */
    OptionalLong lostFrom(long offset) {
        for (long base : lostBases) {
            Segment holding = segments.holding(offset);
            if (holding == null || base >= holding.baseOffset()) {
                return OptionalLong.of(base);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * The segments with base offsets in that range are about to change. The others stay listed, so that their loss is
     * noticed even after a crash, unless the disk is full. Durable on return.
     *
     * @param until exclusive
     */
    void invalidate(long from, long until) throws IOException {
        listedUntil = NONE;
        onStale.run();
        TreeMap<Long, Long> sizes = read(place.folder());
        sizes.subMap(from, until).clear();
        sizes.putAll(lost);
        try {
            replace(sizes);
        } catch (IOException e) {
            if (!DiskSpace.isFull(e) && !place.dir().space().isScarce()) {
                throw e;
            }
            // Retention must still be able to free space.
            delete();
        }
    }

    void invalidateFrom(long offset) throws IOException {
        invalidate(offset, Long.MAX_VALUE);
    }

    /** The log was truncated to that offset, so segments that were lost after it no longer count. */
    void truncatedTo(long offset) throws IOException {
        if (!lost.tailMap(offset).isEmpty()) {
            lost.tailMap(offset).clear();
            changed();
            invalidateFrom(offset);
        }
    }

    /** The records before that offset were deleted, so segments that were lost before it no longer count. */
    void startedAt(long offset) throws IOException {
        Segment first = segments.holding(offset);
        if (first != null && !lost.headMap(first.baseOffset()).isEmpty()) {
            lost.headMap(first.baseOffset()).clear();
            changed();
            invalidate(0, first.baseOffset());
        }
    }

    /** Whether {@link #store} has something to do. Needs no lock. */
    boolean isStale(long syncedOffset) {
        Segment unsynced = segments.holding(syncedOffset);
        return unsynced != null && unsynced.baseOffset() != listedUntil;
    }

    /** Lists the segments that are completely on stable storage, and returns whether it wrote the file. */
    boolean store(long syncedOffset) throws IOException {
        if (!isStale(syncedOffset)) {
            return false;
        }
        long until = segments.holding(syncedOffset).baseOffset();
        TreeMap<Long, Long> sizes = new TreeMap<>(lost);
        for (Segment segment : segments.all()) {
            if (segment.baseOffset() < until) {
                sizes.putIfAbsent(segment.baseOffset(), (long) segment.bytes());
            }
        }
        boolean wrote = replace(sizes);
        listedUntil = until;
        return wrote;
    }

    /** Returns whether the file changed. */
    private boolean replace(TreeMap<Long, Long> sizes) throws IOException {
        if (sizes.isEmpty()) {
            return delete();
        }
        if (sizes.equals(read(place.folder()))) {
            return false;
        }
        List<String> lines = sizes.entrySet().stream()
                .map(size -> size.getKey() + " " + size.getValue())
                .toList();
        DurableFile.replace(file(), CheckpointLines.writeSummed(lines, FIELDS));
        return true;
    }

    private boolean delete() throws IOException {
        boolean existed = Files.deleteIfExists(file());
        if (existed) {
            DurableFile.syncFolder(place.folder().path());
        }
        return existed;
    }

    private void changed() {
        lostBases = List.copyOf(lost.keySet());
    }

    private Path file() {
        return place.folder().path().resolve(NAME);
    }
}
