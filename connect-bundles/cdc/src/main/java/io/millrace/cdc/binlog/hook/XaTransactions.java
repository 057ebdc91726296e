package io.millrace.cdc.binlog.hook;

import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import io.debezium.relational.TableId;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Undoes rolled-back XA transactions. The server logs their rows at prepare time and the outcome later. Buffering the
 * rows would hold back the source offset, so they are emitted at once, and a rollback emits compensating changes. Row
 * locks prevent other changes to those rows in between. Runs on the binlog thread.
 */
final class XaTransactions {

    private static final long MAX_BYTES = 16 << 20;

    /**
     * @param before null for an insert
     * @param after null for a delete
     */
    record Change(TableId table, Serializable[] before, Serializable[] after) {}

    private record Prepared(List<Change> changes, long bytes) {}

    private final Map<String, Prepared> prepared = new HashMap<>();
    /** The changes of the current XA transaction; null outside of one, or if it is too large. */
    private List<Change> open;

    private long openBytes;
    private long preparedBytes;
    private String id;

    /** Called at the start of every transaction. */
    void begin(boolean xa) {
        open = xa ? new ArrayList<>() : null;
        openBytes = 0;
    }

    void rows(TableId table, Event event) {
        if (open == null) {
            return;
        }
        openBytes += event.getHeader().getDataLength();
        switch (event.getData()) {
            case WriteRowsEventData data -> data.getRows().forEach(row -> open.add(new Change(table, null, row)));
            case UpdateRowsEventData data ->
                data.getRows().forEach(row -> open.add(new Change(table, row.getKey(), row.getValue())));
            case DeleteRowsEventData data -> data.getRows().forEach(row -> open.add(new Change(table, row, null)));
            case null, default -> {}
        }
        if (openBytes + preparedBytes > MAX_BYTES) {
            open = null;
        }
    }

    void end(String xid) {
        id = xid;
    }

    void prepare(boolean onePhase) {
        if (open != null && !onePhase) {
            prepared.put(id, new Prepared(open, openBytes));
            preparedBytes += openBytes;
        }
        open = null;
    }

    /** @return the changes that undo the transaction; empty if its rows are not known */
    Optional<List<Change>> finish(String xid) {
        Prepared found = prepared.remove(xid);
        if (found == null) {
            return Optional.empty();
        }
        preparedBytes -= found.bytes;
        return Optional.of(found.changes.reversed().stream()
                .map(change -> new Change(change.table, change.after, change.before))
                .toList());
    }
}
