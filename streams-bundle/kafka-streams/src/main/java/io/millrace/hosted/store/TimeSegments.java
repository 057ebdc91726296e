package io.millrace.hosted.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;

/**
 * Indexes entries by key and time, in time segments that expire as a whole. Within a segment, the entries of a key are
 * linked from newest to oldest, because nearly all updates affect the newest.
 */
final class TimeSegments {

    private final long retention;
    private final long segmentInterval;
    private final boolean exactExpiry;
    private final NavigableMap<Long, Map<Bytes, TimedEntry>> segments = new TreeMap<>();
    private long cachedSegmentId = Long.MIN_VALUE;
    private Map<Bytes, TimedEntry> cachedSegment;
    private long observedStreamTime = -1;
    private long size;
    private long bytes;

    /**
     * @param retention       the retention period in ms, measured from the observed stream time
     * @param segmentInterval the time span of a segment in ms
     * @param exactExpiry     whether expired entries are hidden immediately, rather than when their segment is dropped
     */
    TimeSegments(long retention, long segmentInterval, boolean exactExpiry) {
        this.retention = retention;
        this.segmentInterval = segmentInterval;
        this.exactExpiry = exactExpiry;
    }

    /** Advances stream time, drops expired segments, and returns whether the given time is still retained. */
    boolean observe(long time) {
        if (time > observedStreamTime) {
            observedStreamTime = time;
            while (!segments.isEmpty() && (segments.firstKey() + 1) * segmentInterval <= oldestRetainedTime()) {
                segments.pollFirstEntry().getValue().values().forEach(newest -> {
                    for (TimedEntry entry = newest; entry != null; entry = entry.older) {
                        size--;
                        bytes -= StoreEntry.heapBytes(entry.key.get().length, entry.value);
                    }
                });
                cachedSegment = null;
            }
        }
        return time >= oldestRetainedTime();
    }

    boolean isWithinRetention(long time) {
        return time > observedStreamTime - retention;
    }

    private long oldestRetainedTime() {
        return exactExpiry
                ? observedStreamTime - retention + 1
                : Math.floorDiv(observedStreamTime - retention, segmentInterval) * segmentInterval;
    }

    private Map<Bytes, TimedEntry> segment(long time) {
        long segmentId = Math.floorDiv(time, segmentInterval);
        if (cachedSegment == null || segmentId != cachedSegmentId) {
            cachedSegment = segments.get(segmentId);
            cachedSegmentId = segmentId;
        }
        return cachedSegment;
    }

    /** Returns the entry, or null if there is none. */
    TimedEntry find(Bytes key, long time, long tieBreaker) {
        if (time < oldestRetainedTime()) {
            return null;
        }
        Map<Bytes, TimedEntry> segment = segment(time);
        TimedEntry entry = segment == null ? null : segment.get(key);
        while (entry != null && entry.isAfter(time, tieBreaker)) {
            entry = entry.older;
        }
        return entry != null && entry.time == time && entry.tieBreaker == tieBreaker ? entry : null;
    }

    /** Returns the entry, and creates it if there is none. */
    TimedEntry getOrCreate(Bytes key, long time, long tieBreaker) {
        Map<Bytes, TimedEntry> segment = segment(time);
        if (segment == null) {
            segment = new HashMap<>();
            segments.put(cachedSegmentId, segment);
            cachedSegment = segment;
        }
        TimedEntry newer = null;
        TimedEntry entry = segment.get(key);
        while (entry != null && entry.isAfter(time, tieBreaker)) {
            newer = entry;
            entry = entry.older;
        }
        if (entry != null && entry.time == time && entry.tieBreaker == tieBreaker) {
            return entry;
        }
        TimedEntry created = new TimedEntry(key, time, tieBreaker);
        created.older = entry;
        if (newer == null) {
            segment.put(key, created);
        } else {
            newer.older = created;
        }
        size++;
        return created;
    }

    void remove(TimedEntry removed) {
        Map<Bytes, TimedEntry> segment = segment(removed.time);
        TimedEntry newest = segment == null ? null : segment.get(removed.key);
        if (newest == null) {
            return;
        }
        if (newest == removed) {
            if (removed.older == null) {
                segment.remove(removed.key);
            } else {
                segment.put(removed.key, removed.older);
            }
            size--;
            return;
        }
        for (TimedEntry newer = newest; newer.older != null; newer = newer.older) {
            if (newer.older == removed) {
                newer.older = removed.older;
                size--;
                return;
            }
        }
    }

    /** Returns the live entries of a key in a time range, oldest first. Both bounds are inclusive. */
    List<TimedEntry> fetch(Bytes key, long from, long to) {
        List<TimedEntry> found = new ArrayList<>();
        long first = Math.max(from, oldestRetainedTime());
        if (to < first || segments.isEmpty()) {
            return found;
        }
        // Entries are linked from newest to oldest, so collect them in that order.
        for (Map<Bytes, TimedEntry> segment : segments.subMap(
                        Math.floorDiv(first, segmentInterval), true, Math.floorDiv(to, segmentInterval), true)
                .descendingMap()
                .values()) {
            for (TimedEntry entry = segment.get(key); entry != null && entry.time >= first; entry = entry.older) {
                if (entry.time <= to && entry.value != null) {
                    found.add(entry);
                }
            }
        }
        Collections.reverse(found);
        return found;
    }

    /** Returns the live entries in a key range and time range, oldest first. A null key leaves that end unbounded. */
    List<TimedEntry> fetch(Bytes fromKey, Bytes toKey, long from, long to) {
        if (fromKey != null && fromKey.equals(toKey)) {
            return fetch(fromKey, from, to);
        }
        List<TimedEntry> found = new ArrayList<>();
        long first = Math.max(from, oldestRetainedTime());
        if (to < first) {
            return found;
        }
        for (Map<Bytes, TimedEntry> segment : segments.subMap(
                        Math.floorDiv(first, segmentInterval), true, Math.floorDiv(to, segmentInterval), true)
                .values()) {
            segment.forEach((key, newest) -> {
                if ((fromKey == null || key.compareTo(fromKey) >= 0) && (toKey == null || key.compareTo(toKey) <= 0)) {
                    for (TimedEntry entry = newest; entry != null && entry.time >= first; entry = entry.older) {
                        if (entry.time <= to && entry.value != null) {
                            found.add(entry);
                        }
                    }
                }
            });
        }
        found.sort(Comparator.<TimedEntry>comparingLong(entry -> entry.time)
                .thenComparing(entry -> entry.key)
                .thenComparingLong(entry -> entry.tieBreaker));
        return found;
    }

    /** Updates the heap usage. Call it before the entry's value changes. */
    void updateHeapUsage(TimedEntry entry, byte[] value) {
        bytes += StoreEntry.heapBytes(entry.key.get().length, value)
                - StoreEntry.heapBytes(entry.key.get().length, entry.value);
    }

    /** Returns, for each segment, the newest entry of each key. */
    List<Collection<TimedEntry>> newestEntries() {
        return segments.values().stream().map(Map::values).toList();
    }

    /** Returns the highest time that was observed, or -1. */
    long observedStreamTime() {
        return observedStreamTime;
    }

    long bytes() {
        return bytes;
    }

    long size() {
        return size;
    }

    void clear() {
        segments.clear();
        cachedSegment = null;
        size = 0;
    }
}
