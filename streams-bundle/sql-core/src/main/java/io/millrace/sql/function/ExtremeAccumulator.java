package io.millrace.sql.function;

import io.millrace.sql.type.Values;
import java.util.Collections;
import java.util.List;

/** The minimum or maximum of rows that are never retracted. */
final class ExtremeAccumulator implements Accumulator {

    private final int direction;
    private Object best;

    /** @param direction 1 for the maximum, -1 for the minimum */
    ExtremeAccumulator(int direction) {
        this.direction = direction;
    }

    @Override
    public void add(Object[] arguments, long weight) {
        // Of equal values such as 1.0 and 1.00, PostgreSQL keeps the last.
        if (arguments[0] != null && (best == null || Integer.signum(Values.compare(best, arguments[0])) != direction)) {
            best = arguments[0];
        }
    }

    @Override
    public Object result() {
        return best;
    }

    @Override
    public List<Object> state() {
        return Collections.singletonList(best);
    }

    @Override
    public void merge(List<?> state) {
        add(state.toArray(), 1);
    }
}
