package io.millrace.sql.index;

import io.millrace.sql.state.SortBytes;
import io.millrace.sql.state.State;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * The rows of a relation in the order of an index, and their recent changes. A read at earlier offsets takes the current
 * rows and undoes the changes since. Reads may run at once; any other call must run alone.
 */
public record VersionedRows(State state, IndexLayout layout) {

    /** Beyond the ids of the source operators that share the state. */
    private static final int ID = -2;

    /** The copies of each item, in {@link Bucket buckets}. */
    private static final byte[] ROWS = State.group(ID, 0);

    /** By item, partition and offset, the copies that a record has added. */
    private static final byte[] CHANGES = State.group(ID, 1);

    private static final int POSITION_BYTES = Integer.BYTES + Long.BYTES;
    private static final int PAGE_BYTES = 128 << 10;

    /** Stands for one copy. */
    private static final byte[] ONE = {};

    /** The copies of each item from the start of a span to {@code to}. A count may be 0. */
    public record Page(NavigableMap<byte[], Long> counts, byte[] to) {}

    /** The changes of a partition by offset and item, so that the oldest can be found. */
    private static byte[] byOffset(int partition) {
        return State.group(ID, 2, SortBytes.ofTime(partition));
    }

    /** Applies a change that precedes the offsets of all reads. */
    public void load(Object[] row, long weight) {
        add(layout.item(row), weight);
    }

    public void change(Object[] row, long weight, int partition, long offset) {
        byte[] item = layout.item(row);
        add(item, weight);
        byte[] change = change(item, partition, offset);
        long count = count(state.get(CHANGES, change)) + weight;
        state.put(CHANGES, change, count == 0 ? null : count == 1 ? ONE : SortBytes.ofTime(count));
        state.put(
                byOffset(partition),
                ByteBuffer.allocate(Long.BYTES + item.length)
                        .putLong(offset)
                        .put(item)
                        .array(),
                ONE);
    }

    private static byte[] change(byte[] item, int partition, long offset) {
        return ByteBuffer.allocate(item.length + POSITION_BYTES)
                .put(item)
                .putInt(partition)
                .putLong(offset)
                .array();
    }

    private void add(byte[] item, long weight) {
        byte[] key = layout.bucket(item);
        NavigableMap<byte[], Long> counts = Bucket.decode(key, state.get(ROWS, key));
        counts.merge(item, weight, PendingRows::sum);
        state.put(ROWS, key, Bucket.encode(key, counts));
    }

    private static long count(byte[] value) {
        return value == null ? 0 : value.length == 0 ? 1 : SortBytes.time(value);
    }

    /** Forgets up to a number of the changes from {@code from} on and before {@code end}. Returns the offset to continue at. */
    public long forget(int partition, long from, long end, int limit) {
        byte[] group = byOffset(partition);
        int left = limit;
        for (State.Entry entry :
                state.scan(group, ByteBuffer.allocate(Long.BYTES).putLong(from).array())) {
            long offset = ByteBuffer.wrap(entry.item()).getLong();
            if (offset >= end || left-- == 0) {
                return Math.min(offset, end);
            }
            byte[] item = Arrays.copyOfRange(entry.item(), Long.BYTES, entry.item().length);
            state.put(CHANGES, change(item, partition, offset), null);
            state.put(group, entry.item(), null);
        }
        return end;
    }

    /** @param ends by partition; null if no change at or beyond them has been applied */
    public Page read(IndexLayout.Span span, List<Long> ends, int limit) {
        Page current = readCurrent(span, limit);
        NavigableMap<byte[], Long> counts = current.counts;
        byte[] to = current.to;
        for (State.Entry entry : ends == null ? List.<State.Entry>of() : state.range(CHANGES, span.from(), to)) {
            int length = entry.item().length - POSITION_BYTES;
            byte[] item = Arrays.copyOf(entry.item(), length);
            ByteBuffer position = ByteBuffer.wrap(entry.item(), length, POSITION_BYTES);
            if (Arrays.compareUnsigned(item, to) >= 0) {
                break;
            } else if (ends.get(position.getInt()) <= position.getLong()) {
                counts.merge(item, -count(entry.value()), Long::sum);
                to = counts.size() > limit ? counts.pollLastEntry().getKey() : to;
            }
        }
        return new Page(counts, to);
    }

    private Page readCurrent(IndexLayout.Span span, int limit) {
        NavigableMap<byte[], Long> counts = IndexLayout.newCounts();
        long bytes = 0;
        Iterable<State.Entry> buckets = span.isPoint()
                ? List.of(new State.Entry(span.firstBucket(), state.lookup(ROWS, span.firstBucket())))
                : state.range(ROWS, span.firstBucket(), span.to());
        for (State.Entry bucket : buckets) {
            Map<byte[], Long> items =
                    Bucket.decode(bucket.item(), bucket.value()).tailMap(span.from());
            for (Map.Entry<byte[], Long> item : items.entrySet()) {
                if (counts.size() == limit || bytes > PAGE_BYTES) {
                    return new Page(counts, item.getKey());
                }
                counts.put(item.getKey(), item.getValue());
                bytes += item.getKey().length;
            }
        }
        return new Page(counts, span.to());
    }
}
