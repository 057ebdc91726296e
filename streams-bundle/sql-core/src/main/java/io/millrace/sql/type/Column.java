package io.millrace.sql.type;

/**
 * A column of a relation or a result.
 *
 * @param hidden       whether {@code *} leaves the column out
 * @param defaultValue the text of the DEFAULT expression; null if there is none
 */
public record Column(String name, SqlType type, boolean nullable, boolean hidden, String defaultValue) {

    /** Creates a visible, nullable column without a default. */
    public Column(String name, SqlType type) {
        this(name, type, true, false, null);
    }

    public static Column hidden(String name, SqlType type) {
        return new Column(name, type, true, true, null);
    }
}
