package io.millrace.jdbc.sink;

import java.util.Map;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A record as columns.
 *
 * @param record  the original record
 * @param key     the key columns' values by name; empty without a key
 * @param columns every column's value by name, key columns included; null for a deletion
 */
record Row(SinkRecord record, Map<String, Object> key, Map<String, Object> columns, Origin origin) {

    enum Origin {
        /** A record with any fields. */
        PLAIN,
        /** A CDC change event: it has all columns of the source table. */
        CAPTURED,
        /** A captured {@code TRUNCATE}: it deletes all rows. */
        TRUNCATE
    }

    Row(SinkRecord record, Map<String, Object> key, Map<String, Object> columns) {
        this(record, key, columns, Origin.PLAIN);
    }

    Row captured() {
        return new Row(record, key, columns, Origin.CAPTURED);
    }

    boolean truncates() {
        return origin == Origin.TRUNCATE;
    }

    boolean deletes() {
        return columns == null;
    }
}
