package io.millrace.sql.function;

import io.millrace.sql.plan.Plan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** The output rows of a {@link Plan.Expand} for one input row. */
final class Expansion implements Iterator<Object[]> {

    private final Plan.Expand node;
    private final Object[] row;
    private final List<Iterator<?>> sets = new ArrayList<>();
    private long count;

    Expansion(Plan.Expand node, Object[] row, Object[] results) {
        this.node = node;
        this.row = row;
        for (Object result : results) {
            sets.add(result == null ? Collections.emptyIterator() : ((Iterable<?>) result).iterator());
        }
    }

    @Override
    public boolean hasNext() {
        return (count == 0 && node.outer()) || hasElements();
    }

    private boolean hasElements() {
        for (Iterator<?> set : sets) {
            if (set.hasNext()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Object[] next() {
        Object[] out = Arrays.copyOf(row, row.length + sets.size() + (node.ordinality() ? 1 : 0));
        count++;
        if (node.ordinality() && hasElements()) {
            out[out.length - 1] = count;
        }
        for (int i = 0; i < sets.size(); i++) {
            out[row.length + i] = sets.get(i).hasNext() ? sets.get(i).next() : null;
        }
        return out;
    }
}
