package io.millrace.sql.operator;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * Turns the records of one partition into changes. For a relation with a key it keeps the last row of each key and
 * retracts that, because a change event need not have the old row, and a snapshot may be repeated. It forgets a
 * row that a filter with the clock has rejected for good.
 */
public final class SourceOperator {

    /** The state of a key whose row cannot be read. */
    private static final byte[] UNREADABLE = new byte[0];

    private RecordDecoder decoder;
    private final int id;
    private final boolean appendOnly;
    private final Context context;
    private final State state;
    private final byte[] rows;
    private final Receiver out;
    private final RowCounts keyless;
    /** Null unless the rows go directly to a filter or projection with the clock. */
    private ClockOperator clocked;

    public SourceOperator(int id, RecordDecoder decoder, boolean appendOnly, Context context, Receiver out) {
        this.decoder = decoder;
        this.id = id;
        this.appendOnly = appendOnly;
        this.context = context;
        this.state = context.state();
        this.rows = State.group(id, 0);
        this.out = out;
        this.keyless = new RowCounts(id, context, out);
    }

    /** @param changeEvents whether an update may lack the large values that it has not changed */
    public void forgetExpiredRows(boolean changeEvents) {
        if (out instanceof ClockOperator operator) {
            clocked = operator;
            operator.onExpiry((key, row) -> {
                // An update may bring the row back.
                if (!changeEvents || Arrays.stream(row).noneMatch(SourceOperator::mayBeToasted)) {
                    state.put(rows, key, null);
                }
            });
        }
    }

    /** PostgreSQL never moves a value of up to 24 bytes, with its header, out of the row. */
    private static boolean mayBeToasted(Object value) {
        return switch (value) {
            case String text -> Utils.utf8(text).length > 20;
            case BigDecimal number -> number.precision() > 24;
            case List<?> _, Jsonb _, Bytes _ -> true;
            case null, default -> false;
        };
    }

    /** Continues with a decoder that knows of a schema change. */
    public void use(RecordDecoder changed) {
        decoder = changed;
    }

    public void read(Record record) {
        Object[] row = null;
        RecordDecoder.Change change = null;
        try {
            if (appendOnly) {
                row = decoder.row(record);
            } else {
                change = decoder.change(record);
            }
        } catch (SqlException e) {
            context.bad(e, 1, null, List.of());
            return;
        }
        switch (change) {
            case null -> out.accept(row, 1);
            case RecordDecoder.Change.Put put -> put(put.key(), put.row(), record);
            case RecordDecoder.Change.Unreadable unreadable -> reject(unreadable.key(), unreadable.problem());
            case RecordDecoder.Change.Delete delete -> delete(delete.key(), state.get(rows, delete.key()));
            case RecordDecoder.Change.Superseded _ -> {}
            case RecordDecoder.Change.Replace replace -> {
                keyless.add(replace.removed(), -1);
                keyless.add(replace.added(), 1);
            }
            case RecordDecoder.Change.Truncate _ when decoder.isKeyless() -> keyless.clear();
            case RecordDecoder.Change.Truncate _ ->
                state.scan(rows).forEach(entry -> delete(entry.item(), entry.value()));
        }
    }

    private void put(byte[] key, Object[] row, Record record) {
        byte[] previous = state.get(rows, key);
        byte[] encoded;
        try {
            fillUnchanged(row, previous, record);
            encoded = Bags.checked(RowCodec.encode(row));
        } catch (SqlException e) {
            reject(key, e);
            return;
        }
        if (!Arrays.equals(previous, encoded)) {
            state.put(rows, key, encoded);
            retract(key, previous);
            emit(key, row, 1);
        }
    }

    private void emit(byte[] key, Object[] row, long weight) {
        if (clocked == null) {
            out.accept(row, weight);
        } else {
            clocked.accept(key, row, weight);
        }
    }

    private static void fillUnchanged(Object[] row, byte[] previous, Record record) {
        for (int i = 0; i < row.length; i++) {
            if (row[i] == RecordDecoder.UNCHANGED) {
                if (previous == null || previous.length == 0) {
                    throw SqlState.DATA_EXCEPTION.error("the change at offset " + record.offset()
                            + " lacks a large value, and no earlier one has it; take a snapshot of the table");
                }
                row[i] = RowCodec.decode(previous)[i];
            }
        }
    }

    private void reject(byte[] key, SqlException problem) {
        retract(key, state.get(rows, key));
        state.put(rows, key, UNREADABLE);
        context.bad(State.group(id, 0, key), problem, null, List.of());
    }

    private void delete(byte[] key, byte[] previous) {
        if (previous != null) {
            state.put(rows, key, null);
            retract(key, previous);
        }
    }

    private void retract(byte[] key, byte[] previous) {
        if (previous != null && previous.length == 0) {
            context.badRowGone(State.group(id, 0, key));
        } else if (previous != null) {
            emit(key, RowCodec.decode(previous), -1);
        }
    }

    /** Returns the current rows of a relation with a key. It is valid until the next record is read. */
    public Cursor rows() {
        if (decoder.isKeyless()) {
            return keyless.rows();
        }
        Iterator<State.Entry> entries = state.scan(rows).iterator();
        return () -> {
            while (entries.hasNext()) {
                byte[] encoded = entries.next().value();
                if (encoded.length > 0) {
                    return RowCodec.decode(encoded);
                }
            }
            return null;
        };
    }
}
