package io.millrace.database.event;

import java.util.Map;

/**
 * The record that ends a transaction in the topic of a SQL sink. All markers have one key, so compaction keeps the last.
 *
 * @param number counts the markers from 1
 * @param records the number of records since the previous marker
 * @param rows the number of rows that the table has then
 */
public record CommitMarker(long number, long records, long rows) {

    /** The setting of a JDBC sink whose topic has markers. */
    public static final String SETTING = "millrace.owner.commit.markers";

    public static final String HEADER = "millrace.commit";
    /** No row has this key, because the values of keys are strings. */
    public static final String KEY = "{\"_commit\":true}";

    public static CommitMarker parse(String header) {
        Map<String, String> fields = ColumnHeader.parse(header);
        return new CommitMarker(
                Long.parseLong(fields.get("number")),
                Long.parseLong(fields.get("records")),
                Long.parseLong(fields.get("rows")));
    }

    public String header() {
        return "number=" + number + "&records=" + records + "&rows=" + rows;
    }
}
