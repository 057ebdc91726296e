package io.millrace.broker.share.state;

import io.millrace.broker.share.queue.StateRange;
import io.millrace.broker.share.queue.StateUpdate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The durable state of one share partition. It holds the unfinished ranges between {@code start} and {@code end}; the
 * other offsets before {@code end} are complete. Not thread-safe.
 *
 * <p>An update can only move a record forward in its life. So it does no harm if an update is repeated, or arrives
 * after a later one.
 *
 * <p>No range crosses the border of a page of {@link #PAGE} offsets. Each page is a record of its own in the state
 * topic, so the cost of an update does not grow with the number of waiting records.
 */
public final class StoredState {

    static final int PAGE = 256;
    /** More than a leader can have unfinished. It bounds the memory that one request can claim. */
    private static final long MAX_UNFINISHED = 1 << 24;

    private final NavigableMap<Long, StateRange> unfinished = new TreeMap<>();
    /** The epoch of the group when it initialized this state. */
    int groupEpoch;
    /** Changes whenever the state is reset, which fences the leader that loaded it before. */
    int stateEpoch;

    int leaderEpoch = -1;
    long start = StateUpdate.NO_START;
    long end = StateUpdate.NO_START;

    /**
     * Merges an update into the state.
     *
     * @return the first offsets of the pages that have changed
     */
    public Set<Long> apply(StateUpdate update) {
        List<StateRange> ranges = new ArrayList<>(update.ranges());
        ranges.sort(Comparator.comparingLong(StateRange::first));
        check(update.start(), ranges);
        Set<Long> pages = new TreeSet<>();
        if (update.start() > start) {
            merge(StateRange.complete(0, update.start() - 1), pages);
            end = Math.max(end, update.start());
        }
        for (StateRange range : ranges) {
            if (range.last() >= end) {
                // Offsets that the leader has read but not reported on are locked or waiting, and so unfinished.
                append(new StateRange(end, range.first() - 1, StateRange.State.AVAILABLE, 0, 0), pages);
                append(range.over(Math.max(end, range.first()), range.last()), pages);
                end = range.last() + 1;
            }
            merge(range, pages);
        }
        start = unfinished.isEmpty() ? end : unfinished.firstKey();
        return pages;
    }

    private void check(long newStart, List<StateRange> ranges) {
        long reached = Math.max(end, newStart);
        long added = 0;
        for (StateRange range : ranges) {
            if (reached < 0
                    || range.first() < 0
                    || range.last() < range.first()
                    || range.last() == Long.MAX_VALUE
                    || range.count() < 0) {
                throw new InvalidRequestException("invalid state batch " + range);
            }
            long unfinishedEnd = range.state() == StateRange.State.COMPLETE ? range.first() : range.last() + 1;
            added += Math.clamp(unfinishedEnd - reached, 0, MAX_UNFINISHED + 1);
            reached = Math.max(reached, range.last() + 1);
        }
        if (added > MAX_UNFINISHED) {
            throw new InvalidRequestException("the update leaves more than " + MAX_UNFINISHED + " offsets unfinished");
        }
    }

    private void append(StateRange range, Set<Long> pages) {
        long first = range.first();
        while (range.state() != StateRange.State.COMPLETE && first <= range.last()) {
            long last = Math.min(range.last(), page(first) + PAGE - 1);
            unfinished.put(first, range.over(first, last));
            pages.add(page(first));
            first = last + 1;
        }
    }

    private void merge(StateRange range, Set<Long> pages) {
        if (range.last() < range.first()) {
            return;
        }
        Long floor = unfinished.floorKey(range.first());
        for (StateRange old : List.copyOf(unfinished
                .subMap(floor == null ? range.first() : floor, true, range.last(), true)
                .values())) {
            if (old.last() < range.first() || !range.isAfter(old)) {
                continue;
            }
            long first = Math.max(old.first(), range.first());
            long last = Math.min(old.last(), range.last());
            unfinished.remove(old.first());
            append(old.over(old.first(), first - 1), pages);
            append(range.over(first, last), pages);
            append(old.over(last + 1, old.last()), pages);
            pages.add(page(first));
        }
    }

    /** Returns the whole state, with a range for every offset from the start to the end. */
    public StateUpdate snapshot() {
        List<StateRange> ranges = new ArrayList<>();
        long next = start;
        for (StateRange range : unfinished.values()) {
            if (range.first() > next) {
                ranges.add(StateRange.complete(next, range.first() - 1));
            }
            StateRange previous = ranges.isEmpty() ? null : ranges.getLast();
            if (previous != null && previous.over(range.first(), range.last()).equals(range)) {
                ranges.set(ranges.size() - 1, range.over(previous.first(), range.last()));
            } else {
                ranges.add(range);
            }
            next = range.last() + 1;
        }
        if (next < end) {
            ranges.add(StateRange.complete(next, end - 1));
        }
        return new StateUpdate(start, ranges);
    }

    /** Returns the number of complete offsets after the start. */
    long completeCount() {
        return end
                - start
                - unfinished.values().stream().mapToLong(StateRange::size).sum();
    }

    private static long page(long offset) {
        return offset - offset % PAGE;
    }

    /** Returns the first offsets of the pages that have ranges. */
    Set<Long> pages() {
        Set<Long> pages = new TreeSet<>();
        unfinished.keySet().forEach(first -> pages.add(page(first)));
        return pages;
    }

    Collection<StateRange> ranges(long page) {
        return unfinished.subMap(page, true, page + PAGE - 1, true).values();
    }

    void restore(long page, List<StateRange> ranges) {
        ranges(page).clear();
        ranges.forEach(range -> unfinished.put(range.first(), range));
    }
}
