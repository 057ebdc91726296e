package io.millrace.sql.operator;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;

/** The rows of a database's table without a key, each with its number of copies. */
record RowCounts(int id, Context context, Receiver out) {

    private static final int ROWS = 1;
    /** The unreadable rows, by their errors. */
    private static final int ERRORS = 2;

    /** @param copy null for none */
    void add(RecordDecoder.Change copy, long weight) {
        if (copy instanceof RecordDecoder.Change.Put put) {
            add(ROWS, put.key(), weight);
        } else if (copy instanceof RecordDecoder.Change.Unreadable bad) {
            add(
                    ERRORS,
                    RowCodec.encode(new Object[] {
                        bad.problem().state().name(), bad.problem().getMessage()
                    }),
                    weight);
        }
    }

    private void add(int slot, byte[] item, long weight) {
        byte[] group = State.group(id, slot);
        long count = Bags.checkedCount(count(context.state().get(group, item)) + weight);
        context.state().put(group, item, count == 0 ? null : RowCodec.encode(new Object[] {count}));
        Object[] values = RowCodec.decode(item);
        if (slot == ERRORS) {
            context.bad(SqlState.valueOf((String) values[0]).error((String) values[1]), weight, null, List.of());
        }
        for (long i = 0; slot == ROWS && i < Math.abs(weight); i++) {
            out.accept(values, Long.signum(weight));
        }
    }

    private static long count(byte[] stored) {
        return stored == null ? 0 : (Long) RowCodec.decode(stored)[0];
    }

    void clear() {
        for (int slot : List.of(ROWS, ERRORS)) {
            context.state()
                    .scan(State.group(id, slot))
                    .forEach(entry -> add(slot, entry.item(), -count(entry.value())));
        }
    }

    Cursor rows() {
        Iterator<State.Entry> entries =
                context.state().scan(State.group(id, ROWS)).iterator();
        return new Cursor() {
            private byte[] row;
            private long left;

            @Override
            public Object[] next() {
                if (left == 0 && entries.hasNext()) {
                    State.Entry entry = entries.next();
                    row = entry.item();
                    left = count(entry.value());
                }
                return left-- > 0 ? RowCodec.decode(row) : null;
            }
        };
    }
}
