package io.millrace.sql.state;

import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.IntStream;

/** Bags of rows in a {@link State}, one for each group. Rows are sorted by a prefix that the caller chooses. */
public record Bags(State state) {

    /** A changelog record holds a row and its key, and must fit into Kafka's default limit of 1 MB. */
    public static final int MAX_ROW_BYTES = 300 << 10;

    /** The value of a row with one copy and no matches, by the length of its prefix. Most rows share one of these. */
    private static final byte[][] SINGLE =
            IntStream.range(0, 64).mapToObj(length -> value(1, length, 0)).toArray(byte[][]::new);

    /** Where such a value has the length, as a zigzag varint. */
    private static final int LENGTH_INDEX = 4;

    /**
     * The copies of one row.
     *
     * @param item    the prefix and then the encoded row
     * @param matches for a join, the number of rows on the other side that match
     */
    public record Copies(byte[] item, int prefixLength, long count, long matches) {

        /** @throws SqlException if the row is too large */
        public static Copies of(byte[] prefix, Object[] row, long count) {
            byte[] encoded = checked(RowCodec.encode(row));
            return new Copies(
                    checked(prefix).length == 0
                            ? encoded
                            : ByteBuffer.allocate(prefix.length + encoded.length)
                                    .put(prefix)
                                    .put(encoded)
                                    .array(),
                    prefix.length,
                    count,
                    0);
        }

        public static Copies of(Object[] row, long count) {
            return of(State.FIRST, row, count);
        }

        public Object[] row() {
            return RowCodec.decode(prefixLength == 0 ? item : Arrays.copyOfRange(item, prefixLength, item.length));
        }

        public boolean hasPrefixOf(Copies other) {
            return Arrays.equals(item, 0, prefixLength, other.item, 0, other.prefixLength);
        }

        public Copies with(long newCount, long newMatches) {
            return new Copies(item, prefixLength, newCount, newMatches);
        }

        public Copies plus(Copies other) {
            return with(count + other.count, matches);
        }
    }

    /** @throws SqlException if the bytes of a row or key are too many to store */
    public static byte[] checked(byte[] encoded) {
        if (encoded.length > MAX_ROW_BYTES) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("a row of " + encoded.length + " bytes exceeds the limit of "
                    + MAX_ROW_BYTES + " for a view's state");
        }
        return encoded;
    }

    /** A negative count means that a row was retracted which the view never had, so its result is wrong. */
    public static long checkedCount(long count) {
        if (count < 0) {
            throw new IllegalStateException(
                    "the view's state has a negative row count; drop the view and create it again");
        }
        return count;
    }

    private static byte[] value(long count, long prefixLength, long matches) {
        return RowCodec.encode(new Object[] {count, prefixLength, matches});
    }

    private static Copies copies(byte[] item, byte[] value) {
        int length = (value[LENGTH_INDEX] >> 1) & (SINGLE.length - 1);
        if (Arrays.equals(value, SINGLE[length])) {
            return new Copies(item, length, 1, 0);
        }
        Object[] fields = RowCodec.decode(value);
        return new Copies(item, ((Long) fields[1]).intValue(), (Long) fields[0], (Long) fields[2]);
    }

    public long count(byte[] group, Copies row) {
        byte[] value = state.get(group, row.item());
        return value == null ? 0 : copies(row.item(), value).count();
    }

    /** Adds copies, or removes them if their count is negative. Returns the new count. */
    public long add(byte[] group, Copies change) {
        long count = count(group, change) + change.count();
        put(group, change.with(count, change.matches()));
        return count;
    }

    public void put(byte[] group, Copies row) {
        boolean single = checkedCount(row.count()) == 1 && row.prefixLength() < SINGLE.length && row.matches() == 0;
        state.put(
                group,
                row.item(),
                row.count() == 0
                        ? null
                        : single ? SINGLE[row.prefixLength()] : value(row.count(), row.prefixLength(), row.matches()));
    }

    /** Returns the first row at or after the prefix, or null. */
    public Copies first(byte[] group, byte[] prefix) {
        Iterator<Copies> rows = scan(group, prefix).iterator();
        return rows.hasNext() ? rows.next() : null;
    }

    public Copies first(byte[] group) {
        return first(group, State.FIRST);
    }

    public Iterable<Copies> scan(byte[] group) {
        return scan(group, State.FIRST);
    }

    public Iterable<Copies> scan(byte[] group, byte[] from) {
        return () -> new Iterator<>() {
            private final Iterator<State.Entry> entries =
                    state.scan(group, from).iterator();

            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public Copies next() {
                State.Entry entry = entries.next();
                return copies(entry.item(), entry.value());
            }
        };
    }
}
