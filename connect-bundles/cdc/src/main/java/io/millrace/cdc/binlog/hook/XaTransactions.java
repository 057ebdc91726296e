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
 * The server logs the rows of an XA transaction when it is prepared, and its outcome later. Holding them back would hold back the capture's position, so they are
 * passed on, and a rollback is followed by the changes that undo them. Nobody else can change those rows in between. For the thread that reads the log.
 */
final class XaTransactions {

    private static final long MAX_BYTES = 16 << 20;

    /** @param before null for an insert. @param after null for a deletion */
    record Change(TableId table, Serializable[] before, Serializable[] after) {}

    private record Prepared(List<Change> changes, long bytes) {}

    private final Map<String, Prepared> prepared = new HashMap<>();
    /** Of the XA transaction that is being read; null outside of one, or if it is too large. */
    private List<Change> open;
    private long openBytes;
    private long preparedBytes;
    private String id;

    /** A transaction of any kind begins. */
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
            case UpdateRowsEventData data -> data.getRows().forEach(row -> open.add(new Change(table, row.getKey(), row.getValue())));
            case DeleteRowsEventData data -> data.getRows().forEach(row -> open.add(new Change(table, row, null)));
            case null, default -> { }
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
        return Optional.of(found.changes.reversed().stream().map(change -> new Change(change.table, change.after, change.before)).toList());
    }
}
