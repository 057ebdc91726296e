package io.millrace.sql.index;

import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.state.SortBytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RowCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Encodes rows as items whose unsigned bytes sort in the order of an index. An item has the keys, a zero, the row and the
 * row's length, so none is a prefix of another.
 *
 * @param positions of the keys in a row
 * @param unique whether rows with equal keys are rare enough to share a {@link Bucket}
 */
public record IndexLayout(List<Index.Key> keys, List<Integer> positions, boolean unique) {

    /** Precedes a value that is not NULL; see {@link SortBytes}. */
    private static final int PRESENT = 1;

    /** Greater than the byte after any key. */
    private static final int AFTER = 0xff;

    /**
     * The items from one on, and before another.
     *
     * @param firstBucket none of them is in an earlier bucket
     * @param isPoint whether all are in that bucket
     */
    public record Span(byte[] from, byte[] to, byte[] firstBucket, boolean isPoint) {

        Span(byte[] from, byte[] to) {
            this(from, to, from, false);
        }

        boolean isEmpty() {
            return Arrays.compareUnsigned(from, to) >= 0;
        }
    }

    public static IndexLayout of(Index index, List<Column> columns, List<String> primaryKey) {
        return new IndexLayout(
                index.keys(),
                Exprs.map(index.columns(), Exprs.map(columns, Column::name)::indexOf),
                !primaryKey.isEmpty() && index.columns().containsAll(primaryKey));
    }

    static NavigableMap<byte[], Long> newCounts() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }

    byte[] item(Object[] row) {
        byte[] key = key(Exprs.map(positions, position -> row[position]));
        byte[] encoded = RowCodec.encode(row);
        return ByteBuffer.allocate(key.length + 1 + encoded.length + Integer.BYTES)
                .put(key)
                .put((byte) 0)
                .put(encoded)
                .putInt(encoded.length)
                .array();
    }

    static Object[] row(byte[] item) {
        int end = item.length - Integer.BYTES;
        return RowCodec.decode(
                Arrays.copyOfRange(item, end - ByteBuffer.wrap(item).getInt(end), end));
    }

    /** Returns the key of an item's bucket, which is a prefix of the item. */
    byte[] bucket(byte[] item) {
        int end = item.length - Integer.BYTES;
        return unique ? Arrays.copyOf(item, end - ByteBuffer.wrap(item).getInt(end) - 1) : item;
    }

    /** Returns the part of a span from one of its items on. */
    Span rest(Span span, byte[] item) {
        return new Span(item, span.to, bucket(item), span.isPoint);
    }

    private byte[] key(List<Object> values) {
        SortBytes bytes = new SortBytes();
        for (int i = 0; i < values.size(); i++) {
            bytes.add(values.get(i), keys.get(i).descending(), keys.get(i).nullsFirst());
        }
        return bytes.toBytes();
    }

    /** Returns the spans of the ranges in order, without overlaps. */
    List<Span> spans(List<KeyRange> ranges) {
        List<Span> sorted = new ArrayList<>(Exprs.map(ranges, this::span));
        sorted.removeIf(Span::isEmpty);
        sorted.sort(Comparator.comparing(Span::from, Arrays::compareUnsigned));
        List<Span> merged = new ArrayList<>();
        for (Span span : sorted) {
            if (merged.isEmpty() || Arrays.compareUnsigned(merged.getLast().to, span.from) < 0) {
                merged.add(span);
            } else if (Arrays.compareUnsigned(merged.getLast().to, span.to) < 0) {
                merged.add(new Span(merged.removeLast().from, span.to));
            }
        }
        return merged;
    }

    private Span span(KeyRange range) {
        byte[] prefix = key(range.prefix());
        if (range.lower() == null && range.upper() == null) {
            return new Span(
                    prefix,
                    append(prefix, AFTER),
                    prefix,
                    unique && range.prefix().size() == keys.size());
        }
        boolean descending = keys.get(range.prefix().size()).descending();
        KeyRange.Bound first = descending ? range.upper() : range.lower();
        KeyRange.Bound last = descending ? range.lower() : range.upper();
        return new Span(
                first == null ? append(prefix, PRESENT) : edge(range, first.value(), !first.inclusive()),
                last == null ? append(prefix, PRESENT + 1) : edge(range, last.value(), last.inclusive()));
    }

    private byte[] edge(KeyRange range, Object value, boolean after) {
        List<Object> values = new ArrayList<>(range.prefix());
        values.add(value);
        return after ? append(key(values), AFTER) : key(values);
    }

    private static byte[] append(byte[] bytes, int last) {
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        longer[bytes.length] = (byte) last;
        return longer;
    }
}
