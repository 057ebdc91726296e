package io.millrace.capture;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/** One change as a line to be read by people: when, which table, what happened, to which row. */
final class ChangeLine {

    private static final Map<String, String> OPERATIONS = Map.of("c", "insert", "u", "update", "d", "delete", "r", "row", "t", "truncate");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    private ChangeLine() {}

    /** @return null for a record that is no change of a row */
    static String of(SourceRecord record, ZoneId zone) {
        if (!(record.value() instanceof Struct change) || change.schema().field("op") == null) {
            return null;
        }
        Struct source = change.getStruct("source");
        String operation = change.getString("op");
        Struct before = field(change, "before");
        Struct after = field(change, "after");
        return TIME.format(Instant.ofEpochMilli(source.getInt64("ts_ms")).atZone(zone)) + "  " + source.getString("schema") + "." + source.getString("table") + "  "
                + OPERATIONS.getOrDefault(operation, operation) + "  " + (after == null ? gone(record, before) : before == null ? row(after) : difference(record, before, after));
    }

    private static Struct field(Struct change, String name) {
        return change.schema().field(name) == null ? null : change.getStruct(name);
    }

    private static String row(Struct row) {
        if (row == null) {
            return "";
        }
        List<String> columns = new ArrayList<>();
        row.schema().fields().forEach(column -> columns.add(column.name() + "=" + text(row.getWithoutDefault(column.name()))));
        return String.join("  ", columns);
    }

    /** As far as the server tells: without a replica identity of the full row that is its key, and the other columns are not known to be null. */
    private static String gone(SourceRecord record, Struct row) {
        if (row == null) {
            return "";
        }
        List<String> key = new ArrayList<>();
        for (Field column : row.schema().fields()) {
            if (record.keySchema() != null && record.keySchema().field(column.name()) != null) {
                key.add(column.name() + "=" + text(row.getWithoutDefault(column.name())));
            } else if (row.getWithoutDefault(column.name()) != null) {
                return row(row);
            }
        }
        return String.join("  ", key);
    }

    /** The key, and what has changed. */
    private static String difference(SourceRecord record, Struct before, Struct after) {
        List<String> columns = new ArrayList<>();
        for (Field column : after.schema().fields()) {
            Object old = before.getWithoutDefault(column.name());
            Object now = after.getWithoutDefault(column.name());
            if (!Objects.deepEquals(old, now)) {
                columns.add(column.name() + "=" + text(old) + " -> " + text(now));
            } else if (record.keySchema() != null && record.keySchema().field(column.name()) != null) {
                columns.add(column.name() + "=" + text(now));
            }
        }
        return String.join("  ", columns);
    }

    private static String text(Object value) {
        return switch (value) {
            case null -> "null";
            case String text -> text.matches("[^\\s=]+") ? text : "'" + text.replace("\n", "\\n") + "'";
            case ByteBuffer bytes -> "\\x" + HexFormat.of().formatHex(bytes.array());
            case byte[] bytes -> "\\x" + HexFormat.of().formatHex(bytes);
            default -> value.toString();
        };
    }
}
