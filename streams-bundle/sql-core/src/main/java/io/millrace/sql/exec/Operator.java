package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.type.Values;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A compiled plan. A subquery opens it once for each outer row. Its cursors keep returning null after their last row. */
interface Operator {

    Object[] NO_COLUMNS = {};

    Cursor open();

    static Cursor cursor(Cursor rows, Runnable onClose) {
        return new Cursor() {
            private boolean ended;

            @Override
            public Object[] next() {
                Object[] row = ended ? null : rows.next();
                ended = row == null;
                return row;
            }

            @Override
            public void close() {
                onClose.run();
            }
        };
    }

    /** Returns an operator that derives its rows from the open cursor of this one. */
    default Operator transform(UnaryOperator<Cursor> transformation) {
        return () -> {
            Cursor input = open();
            return cursor(transformation.apply(input), input::close);
        };
    }

    /** Returns an operator with the rows of one cursor for each row of this one. */
    default Operator flatMap(Function<Object[], Cursor> mapper, Cancellation cancellation) {
        return () -> {
            Cursor input = open();
            return new Cursor() {
                private Cursor current = () -> null;

                @Override
                public Object[] next() {
                    while (true) {
                        cancellation.check();
                        Object[] row = current.next();
                        Object[] source = row == null ? input.next() : null;
                        if (source == null) {
                            return row;
                        }
                        current.close();
                        current = mapper.apply(source);
                    }
                }

                @Override
                public void close() {
                    current.close();
                    input.close();
                }
            };
        };
    }

    static Object[] concat(Object[] left, Object[] right) {
        Object[] row = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, row, left.length, right.length);
        return row;
    }

    /** Returns the key for a hash table; null if a value is NULL, because that equals nothing. */
    static List<Object> joinKey(Object[] values) {
        return Arrays.asList(values).contains(null) ? null : Values.key(values);
    }
}
