package io.millrace.sql.function;

import java.util.List;

/** The state of one aggregate call for one group, for one thread. */
public interface Accumulator {

    /**
     * Adds a row.
     *
     * @param arguments a result of {@link Aggregator#arguments}
     * @param weight    how many times; negative retracts the row, even before it has been added
     */
    void add(Object[] arguments, long weight);

    /** Returns the aggregate of the rows so far. It is undefined while any row has a negative total weight. */
    Object result();

    /** Returns a copy of the state that {@link RowCodec} can encode. Its layout never changes. */
    List<Object> state();

    /** Adds the rows of another accumulator of the same aggregator, given its {@link #state}. */
    void merge(List<?> state);

    /** Estimates the bytes of heap that grow with the number of rows. */
    default long size() {
        return 0;
    }
}
