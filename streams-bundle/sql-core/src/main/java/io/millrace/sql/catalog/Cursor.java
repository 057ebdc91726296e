package io.millrace.sql.catalog;

import java.util.Iterator;

/** A sequence of rows, for one thread. Nobody modifies a row once it has been returned. */
public interface Cursor extends AutoCloseable {

    /** Returns the next row, or null at the end. May block. */
    Object[] next();

    /** Returns false if {@link #next} may wait for long, so that the rows so far should be sent to the client. */
    default boolean ready() {
        return true;
    }

    /** Releases the cursor's resources. May be called more than once. */
    @Override
    default void close() {}

    /** Returns the values at some positions of each row. Closing the result closes this cursor. */
    default Cursor select(int[] positions) {
        return new Cursor() {
            @Override
            public Object[] next() {
                Object[] row = Cursor.this.next();
                Object[] selected = row == null ? null : new Object[positions.length];
                for (int i = 0; row != null && i < positions.length; i++) {
                    selected[i] = row[positions[i]];
                }
                return selected;
            }

            @Override
            public void close() {
                Cursor.this.close();
            }
        };
    }

    static Cursor of(Iterable<Object[]> rows) {
        Iterator<Object[]> iterator = rows.iterator();
        return () -> iterator.hasNext() ? iterator.next() : null;
    }
}
