package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowConverter;
import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.apache.kafka.connect.errors.ConnectException;

/** Caches a table's row-to-record mapping, and rebuilds it when columns are added or changed. */
final class RowConverterCache {

    private final Origin origin;
    private final ReadPlan plan;
    private RowConverter converter;
    private String signature;

    RowConverterCache(Origin origin, ReadPlan plan) {
        this.origin = origin;
        this.plan = plan;
    }

    /** @param result the table's columns followed by the sort keys */
    RowConverter converterFor(Connection connection, Dialect dialect, ResultSetMetaData result) throws SQLException {
        int columns = result.getColumnCount() - plan.keys().size();
        StringBuilder current = new StringBuilder();
        for (int i = 1; i <= columns; i++) {
            current.append(result.getColumnLabel(i))
                    .append('\0')
                    .append(result.getColumnTypeName(i))
                    .append('\0')
                    .append(result.getPrecision(i))
                    .append('\0')
                    .append(result.getScale(i))
                    .append('\0');
        }
        if (!current.toString().equals(signature)) {
            try {
                converter = new RowConverter(
                        origin.topic(),
                        dialect.mappings(connection, result, columns, origin.table()),
                        plan.primaryKey());
            } catch (ConnectException e) {
                throw new ConnectException(origin + " cannot be read: " + e.getMessage(), e);
            }
            signature = current.toString();
        }
        return converter;
    }
}
