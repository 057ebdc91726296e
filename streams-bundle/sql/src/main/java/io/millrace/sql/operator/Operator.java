package io.millrace.sql.operator;

/** One step of a view in one task. */
public interface Operator {

    /** How many changes an operator gathers before it passes on their net effect, even between commits. */
    int BATCH = 20_000;

    Receiver input(int index);

    /** Passes on the rows that the result has before any input. Called once in the life of a view, in one task. */
    default void initialize() {}

    /**
     * Passes on all gathered changes, and then closes what the new watermark closes. Operators are flushed from the
     * sources on, and {@link Context#watermark} changes only afterwards.
     */
    default void flush(long watermark) {}

    /** As {@link #flush}, but between commits. Changes may stay behind if the new watermark cannot make them late. */
    default void advance(long watermark) {
        flush(watermark);
    }
}
