package io.millrace.sql.format;

import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.type.Column;
import java.util.List;
import java.util.Map;

/**
 * How the records of a topic become rows. The names of its components are stored.
 *
 * @param key       the columns that are unique; for UPSERT and DEBEZIUM, they identify the row that a record changes
 * @param own       whether Millrace's SQL wrote the topic, with values that are read back exactly
 * @param encodings by column, the name of a Connect or Debezium type that says how to read its value
 * @param watermark null if none is declared
 */
public record TopicFormat(
        String topic,
        Envelope envelope,
        List<Column> key,
        boolean own,
        Map<String, String> encodings,
        TableDefinition.Watermark watermark) {

    public enum Envelope {
        /** Each record adds a row. */
        NONE,
        /** Each record replaces the row with its key, and a tombstone deletes it. */
        UPSERT,
        /** Each record is a change event. */
        DEBEZIUM
    }

    /** The format of a table or view. */
    public static TopicFormat own(
            String topic, boolean appendOnly, List<Column> key, TableDefinition.Watermark watermark) {
        return new TopicFormat(topic, appendOnly ? Envelope.NONE : Envelope.UPSERT, key, true, Map.of(), watermark);
    }

    public boolean isAppendOnly() {
        return envelope == Envelope.NONE;
    }

    public List<String> keyNames() {
        return key.stream().map(Column::name).toList();
    }
}
