package io.millrace.sql.source;

import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.record.internal.Record;

/** Folds the change events of a table into one complete event for each row that exists. For one thread. */
public final class LiveRows implements AutoCloseable {

    private static final byte[] ROWS = State.group(0, 0);

    private final State state;
    private final SchemaGuard guard;
    private final RecordDecoder keys;
    private long firstUnreadable = Long.MAX_VALUE;

    public LiveRows(SourceTable table, String topic, StateSpace space) {
        RelationName name = table.layout().name();
        state = new State(space, null);
        guard = table.guard(name, false);
        keys = new RecordDecoder(
                table.member(name, topic, table.layout().columnNames()).format(),
                List.of(),
                0,
                RegistryJson.none(),
                guard);
    }

    public void add(Record record) {
        try {
            switch (keys.change(record)) {
                case RecordDecoder.Change.Put put -> put(put.key(), RowEvent.of(record));
                case RecordDecoder.Change.Unreadable unreadable -> throw unreadable.problem();
                case RecordDecoder.Change.Delete delete -> state.put(ROWS, delete.key(), null);
                case RecordDecoder.Change.Truncate _ -> state.clear(ROWS);
                case RecordDecoder.Change.Superseded _ -> {}
                case RecordDecoder.Change.Replace _ -> throw new IllegalStateException("the table has no key");
            }
        } catch (SqlException | SchemaGuard.MismatchException _) {
            firstUnreadable = Math.min(firstUnreadable, record.offset());
        }
    }

    private void put(byte[] key, RowEvent event) {
        byte[] previous = event.isPartial() ? state.get(ROWS, key) : null;
        state.put(ROWS, key, (previous == null ? event : event.filledFrom(RowEvent.decode(previous), guard)).encode());
    }

    /** The offset of the first record that belongs to no row; {@link Long#MAX_VALUE} if there is none. */
    public long firstUnreadable() {
        return firstUnreadable;
    }

    public long count(Predicate<RowEvent> wanted) {
        return StreamSupport.stream(state.scan(ROWS).spliterator(), false)
                .map(entry -> RowEvent.decode(entry.value()))
                .filter(wanted)
                .count();
    }

    /**
     * Visits the rows from a position on, until the visitor returns false.
     *
     * @param from empty for the first
     * @return the position of the next row; null after the last
     */
    public byte[] visit(byte[] from, Predicate<RowEvent> visitor) {
        for (State.Entry entry : state.scan(ROWS, from)) {
            if (!visitor.test(RowEvent.decode(entry.value()))) {
                return Arrays.copyOf(entry.item(), entry.item().length + 1);
            }
        }
        return null;
    }

    @Override
    public void close() {
        state.close();
    }
}
