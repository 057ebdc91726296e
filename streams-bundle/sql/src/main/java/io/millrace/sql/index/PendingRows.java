package io.millrace.sql.index;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.state.Key;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/** The net changes that a transaction has made to one table, and not yet committed. For one thread. */
public final class PendingRows {

    /** By encoded row, the copies that are added. It is negative if they are removed. */
    private final Map<Key, Long> counts = new LinkedHashMap<>();

    /** The same, for the indexes that the transaction has read. */
    private final Map<IndexLayout, NavigableMap<byte[], Long>> sorted = new HashMap<>();

    public boolean isEmpty() {
        return counts.isEmpty();
    }

    public void add(Object[] row, long weight) {
        counts.merge(new Key(RowCodec.encode(row)), weight, PendingRows::sum);
        sorted.forEach((layout, items) -> items.merge(layout.item(row), weight, PendingRows::sum));
    }

    /** Returns null for 0, so that a merge removes the entry. */
    static Long sum(Long first, Long second) {
        return first + second == 0 ? null : first + second;
    }

    NavigableMap<byte[], Long> items(IndexLayout layout) {
        return sorted.computeIfAbsent(layout, _ -> {
            NavigableMap<byte[], Long> items = IndexLayout.newCounts();
            counts.forEach((row, count) -> items.put(layout.item(RowCodec.decode(row.bytes())), count));
            return items;
        });
    }

    /** Returns each copy that is added, or with a sign of -1 each that is removed. */
    public List<Object[]> rows(int sign) {
        List<Object[]> rows = new ArrayList<>();
        counts.forEach((row, count) -> {
            if (Long.signum(count) == sign) {
                rows.addAll(Collections.nCopies(Math.toIntExact(sign * count), RowCodec.decode(row.bytes())));
            }
        });
        return rows;
    }

    /** Returns the committed rows with the changes so far.  */
    public Cursor over(Cursor committed) {
        Map<Key, Long> removed = new HashMap<>(counts);
        removed.values().removeIf(count -> count > 0);
        Cursor added = Cursor.of(rows(1));
        return new Cursor() {
            @Override
            public Object[] next() {
                for (Object[] row = committed.next(); row != null; row = committed.next()) {
                    Key key = removed.isEmpty() ? null : new Key(RowCodec.encode(row));
                    if (!removed.containsKey(key)) {
                        return row;
                    }
                    removed.merge(key, 1L, PendingRows::sum);
                }
                removed.values().forEach(PendingRows::checked);
                return added.next();
            }

            @Override
            public void close() {
                committed.close();
            }
        };
    }

    /** A count is negative if another transaction has removed a row that this one removes. */
    static long checked(long count) {
        if (count < 0) {
            throw conflict();
        }
        return count;
    }

    public static SqlException conflict() {
        return SqlState.SERIALIZATION_FAILURE.error(
                "could not serialize access due to concurrent update; run the transaction again");
    }
}
