package io.millrace.broker.share.queue;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The unfinished offsets of a share partition, by offset and by state. An offset in no span is complete or unread. */
final class Spans {

    private static final Comparator<Span> BY_OFFSET = (a, b) -> Long.compare(a.first, b.first);
    private static final Comparator<Span> BY_TIME =
            (a, b) -> a.time != b.time ? Long.compare(a.time, b.time) : Long.compare(a.first, b.first);

    private final NavigableMap<Long, Span> all = new TreeMap<>();
    final NavigableSet<Span> available = new TreeSet<>(BY_OFFSET);
    final NavigableSet<Span> waiting = new TreeSet<>(BY_TIME);
    final NavigableSet<Span> acquired = new TreeSet<>(BY_TIME);
    final NavigableSet<Span> archiving = new TreeSet<>(BY_TIME);
    private final long[] records = new long[Span.State.values().length];

    /** Returns the span with the lowest offsets, or null. */
    Span first() {
        return all.isEmpty() ? null : all.firstEntry().getValue();
    }

    /** Returns the span that contains the offset, or null. */
    Span at(long offset) {
        Map.Entry<Long, Span> floor = all.floorEntry(offset);
        return floor == null || floor.getValue().last < offset ? null : floor.getValue();
    }

    long records(Span.State state) {
        return records[state.ordinal()];
    }

    long records() {
        long sum = 0;
        for (long inState : records) {
            sum += inState;
        }
        return sum;
    }

    Span add(Span span) {
        all.put(span.first, span);
        index(span);
        return span;
    }

    void remove(Span span) {
        all.remove(span.first);
        unindex(span);
    }

    void set(Span span, Span.State state, long time, String member) {
        unindex(span);
        span.state = state;
        span.time = time;
        span.member = member;
        index(span);
    }

    /** Splits the span so that one part lies between the offsets, and returns that part. They must overlap it. */
    Span cut(Span span, long first, long last) {
        Span part = first > span.first ? split(span, first) : span;
        if (last < part.last) {
            split(part, last + 1);
        }
        return part;
    }

    /** Moves the offsets of {@code next} into the span directly before it. */
    void join(Span span, Span next) {
        remove(next);
        records[span.state.ordinal()] += next.size();
        span.last = next.last;
    }

    private Span split(Span span, long at) {
        Span rest = new Span(at, span.last);
        rest.state = span.state;
        rest.count = span.count;
        rest.time = span.time;
        rest.member = span.member;
        rest.origin = span.origin;
        records[span.state.ordinal()] -= rest.size();
        span.last = at - 1;
        return add(rest);
    }

    private void index(Span span) {
        setOf(span.state).add(span);
        records[span.state.ordinal()] += span.size();
    }

    private void unindex(Span span) {
        setOf(span.state).remove(span);
        records[span.state.ordinal()] -= span.size();
    }

    private Set<Span> setOf(Span.State state) {
        return switch (state) {
            case AVAILABLE -> available;
            case WAITING -> waiting;
            case ACQUIRED -> acquired;
            case REJECTED, EXHAUSTED -> archiving;
        };
    }
}
