package io.millrace.jdbc.form;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.apache.kafka.connect.data.Schema;

/** Maps one result set column to a record field. */
public record ColumnMapping(String name, Schema schema, ValueReader reader) {

    /** Reads the column's value from a row. */
    public interface ValueReader {

        /** @return the value for the schema, null for NULL, or an {@link Exact} if the schema cannot represent it */
        Object read(ResultSet row, int column) throws SQLException;
    }

    /**
     * A value that its schema cannot represent exactly.
     *
     * @param nearest the closest value that the schema can represent; null if there is none
     * @param text    as the database prints it, for the record's header
     */
    record Exact(Object nearest, String text) {}
}
