package io.millrace.sql.catalog;

import io.millrace.sql.type.Column;
import java.util.ArrayList;
import java.util.List;

/**
 * The outcome of a statement.
 *
 * @param tag    PostgreSQL's command tag, such as {@code INSERT 0 2}; the row count is appended to the constants
 * @param cursor null if the statement returns no rows; the receiver closes it
 */
public record Result(String tag, List<Column> columns, Cursor cursor) {

    public static final String SELECT = "SELECT";
    public static final String FETCH = "FETCH";
    public static final String COPY = "COPY";

    public static Result done(String tag) {
        return new Result(tag, List.of(), null);
    }

    public static Result rows(List<Column> columns, Cursor cursor) {
        return new Result(SELECT, columns, cursor);
    }

    /** Returns the tag that a client receives after this many rows. */
    public String tag(long rows) {
        return tag.equals(SELECT) || tag.equals(FETCH) || tag.equals(COPY) ? tag + " " + rows : tag;
    }

    /** Reads all rows and closes the cursor. */
    public List<Object[]> toList() {
        List<Object[]> rows = new ArrayList<>();
        if (cursor != null) {
            try (cursor) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    rows.add(row);
                }
            }
        }
        return rows;
    }
}
