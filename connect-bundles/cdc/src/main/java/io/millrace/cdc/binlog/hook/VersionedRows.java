package io.millrace.cdc.binlog.hook;

import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import java.io.Serializable;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Reduces the row events of a table {@code WITH SYSTEM VERSIONING} to changes of its current rows. Such rows have two
 * hidden columns, the start and end of their validity. An update also inserts a history row, and a delete is an update
 * that sets the end.
 */
final class VersionedRows {

    private static final int HIDDEN = 2;

    private VersionedRows() {}

    static boolean describes(TableMapEventData map, int visibleColumns) {
        byte[] types = map.getColumnTypes();
        return types.length == visibleColumns + HIDDEN
                && IntStream.range(visibleColumns, types.length)
                        .allMatch(i -> (types[i] & 0xff) == ColumnType.TIMESTAMP_V2.getCode()
                                && map.getColumnMetadata()[i] == 6);
    }

    /** The result must depend on the event alone, because Debezium's offset counts events and rows. */
    static List<Event> current(Event event) {
        switch (event.getData()) {
            case WriteRowsEventData data -> data.setRows(current(data.getRows()));
            case DeleteRowsEventData data -> data.setRows(current(data.getRows()));
            case UpdateRowsEventData data -> {
                return data.getRows().stream()
                        .filter(row -> isCurrent(row.getKey()))
                        .map(row -> ofUpdate(event, data, row))
                        .toList();
            }
            case null, default -> {}
        }
        return List.of(event);
    }

    private static Event ofUpdate(Event event, UpdateRowsEventData all, Map.Entry<Serializable[], Serializable[]> row) {
        if (isCurrent(row.getValue())) {
            UpdateRowsEventData update = new UpdateRowsEventData();
            update.setTableId(all.getTableId());
            update.setIncludedColumnsBeforeUpdate(all.getIncludedColumnsBeforeUpdate());
            update.setIncludedColumns(all.getIncludedColumns());
            update.setRows(List.of(Map.entry(visible(row.getKey()), visible(row.getValue()))));
            return new Event(event.getHeader(), update);
        }
        DeleteRowsEventData deletion = new DeleteRowsEventData();
        deletion.setTableId(all.getTableId());
        deletion.setIncludedColumns(all.getIncludedColumnsBeforeUpdate());
        deletion.setRows(Collections.singletonList(visible(row.getKey())));
        EventHeaderV4 original = event.getHeader();
        EventHeaderV4 header = new EventHeaderV4();
        header.setEventType(EventType.DELETE_ROWS);
        header.setTimestamp(original.getTimestamp());
        header.setServerId(original.getServerId());
        header.setEventLength(original.getEventLength());
        header.setNextPosition(original.getNextPosition());
        header.setFlags(original.getFlags());
        return new Event(header, deletion);
    }

    private static List<Serializable[]> current(List<Serializable[]> rows) {
        return rows.stream()
                .filter(VersionedRows::isCurrent)
                .map(VersionedRows::visible)
                .toList();
    }

    /** A current row ends at the maximum timestamp, which is in 2038 or, since MariaDB 11.5, in 2106. */
    private static boolean isCurrent(Serializable[] row) {
        return row[row.length - 1] instanceof ZonedDateTime end
                && (end.toEpochSecond() == Integer.MAX_VALUE || end.toEpochSecond() == 0xffff_ffffL);
    }

    private static Serializable[] visible(Serializable[] row) {
        return Arrays.copyOf(row, row.length - HIDDEN);
    }
}
