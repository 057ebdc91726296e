package io.millrace.hosted.store;

import java.util.ArrayList;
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
final class Timeline {

    private final long retention;
    private final long span;
    private final boolean exact;
    private final NavigableMap<Long, Map<Bytes, TimedCell>> segments = new TreeMap<>();
    private long lastNumber = Long.MIN_VALUE;
    private Map<Bytes, TimedCell> last;
    private long now = -1;
    private long size;
    private long bytes;

    /**
     * @param retention       the retention period in ms, measured from the observed stream time
     * @param segmentInterval the time span of a segment in ms
     * @param exactExpiry     whether expired entries are hidden immediately, rather than when their segment is dropped
     */
    Timeline(long retention, long span, boolean exact) {
        this.retention = retention;
        this.span = span;
        this.exact = exact;
    }

    /** Advances stream time, drops expired segments, and returns whether the given time is still retained. */
    boolean observe(long time) {
        if (time > now) {
            now = time;
            while (!segments.isEmpty() && (segments.firstKey() + 1) * span <= oldest()) {
                segments.pollFirstEntry().getValue().values().forEach(newest -> {
                    for (TimedCell cell = newest; cell != null; cell = cell.older) {
                        size--;
                        bytes -= Cell.bytes(cell.key.get().length, cell.value);
                    }
                });
                last = null;
            }
        }
        return time >= oldest();
    }

    boolean isWithinRetention(long time) {
        return time > now - retention;
    }

    private long oldest() {
        return exact ? now - retention + 1 : Math.floorDiv(now - retention, span) * span;
    }

    private Map<Bytes, TimedCell> segment(long time) {
        long number = Math.floorDiv(time, span);
        if (last == null || number != lastNumber) {
            last = segments.get(number);
            lastNumber = number;
        }
        return last;
    }

    /** Returns the entry, or null if there is none. */
    TimedCell find(Bytes key, long time, long minor) {
        if (time < oldest()) {
            return null;
        }
        Map<Bytes, TimedCell> segment = segment(time);
        TimedCell cell = segment == null ? null : segment.get(key);
        while (cell != null && cell.isAfter(time, minor)) {
            cell = cell.older;
        }
        return cell != null && cell.time == time && cell.minor == minor ? cell : null;
    }

    /** Returns the entry, and creates it if there is none. */
    TimedCell at(Bytes key, long time, long minor) {
        Map<Bytes, TimedCell> segment = segment(time);
        if (segment == null) {
            segment = new HashMap<>();
            segments.put(lastNumber, segment);
            last = segment;
        }
        TimedCell newer = null;
        TimedCell cell = segment.get(key);
        while (cell != null && cell.isAfter(time, minor)) {
            newer = cell;
            cell = cell.older;
        }
        if (cell != null && cell.time == time && cell.minor == minor) {
            return cell;
        }
        TimedCell made = new TimedCell(key, time, minor);
        made.older = cell;
        if (newer == null) {
            segment.put(key, made);
        } else {
            newer.older = made;
        }
        size++;
        return made;
    }

    void remove(TimedCell gone) {
        Map<Bytes, TimedCell> segment = segment(gone.time);
        TimedCell newest = segment == null ? null : segment.get(gone.key);
        if (newest == null) {
            return;
        }
        if (newest == gone) {
            if (gone.older == null) {
                segment.remove(gone.key);
            } else {
                segment.put(gone.key, gone.older);
            }
            size--;
            return;
        }
        for (TimedCell newer = newest; newer.older != null; newer = newer.older) {
            if (newer.older == gone) {
                newer.older = gone.older;
                size--;
                return;
            }
        }
    }

    /** Returns the live entries of a key in a time range, oldest first. Both bounds are inclusive. */
    List<TimedCell> of(Bytes key, long from, long to) {
        List<TimedCell> found = new ArrayList<>();
        long first = Math.max(from, oldest());
        if (to < first || segments.isEmpty()) {
            return found;
        }
        // Entries are linked from newest to oldest, so collect them in that order.
        for (Map<Bytes, TimedCell> segment : segments.subMap(Math.floorDiv(first, span), true, Math.floorDiv(to, span), true).descendingMap().values()) {
            for (TimedCell cell = segment.get(key); cell != null && cell.time >= first; cell = cell.older) {
                if (cell.time <= to && cell.value != null) {
                    found.add(cell);
                }
            }
        }
        Collections.reverse(found);
        return found;
    }

    /** Returns the live entries in a key range and time range, oldest first. A null key leaves that end unbounded. */
    List<TimedCell> of(Bytes fromKey, Bytes toKey, long from, long to) {
        if (fromKey != null && fromKey.equals(toKey)) {
            return of(fromKey, from, to);
        }
        List<TimedCell> found = new ArrayList<>();
        long first = Math.max(from, oldest());
        if (to < first) {
            return found;
        }
        for (Map<Bytes, TimedCell> segment : segments.subMap(Math.floorDiv(first, span), true, Math.floorDiv(to, span), true).values()) {
            segment.forEach((key, newest) -> {
                if ((fromKey == null || key.compareTo(fromKey) >= 0) && (toKey == null || key.compareTo(toKey) <= 0)) {
                    for (TimedCell cell = newest; cell != null && cell.time >= first; cell = cell.older) {
                        if (cell.time <= to && cell.value != null) {
                            found.add(cell);
                        }
                    }
                }
            });
        }
        found.sort(Comparator.<TimedCell>comparingLong(cell -> cell.time).thenComparing(cell -> cell.key).thenComparingLong(cell -> cell.minor));
        return found;
    }

    /** Updates the heap usage. Call it before the entry's value changes. */
    void count(TimedCell cell, byte[] value) {
        bytes += Cell.bytes(cell.key.get().length, value) - Cell.bytes(cell.key.get().length, cell.value);
    }

    long bytes() {
        return bytes;
    }

    long size() {
        return size;
    }

    void clear() {
        segments.clear();
        last = null;
        size = 0;
    }
}
