package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowForm;
import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.apache.kafka.connect.errors.ConnectException;

/** Caches a table's row-to-record mapping, and rebuilds it when columns are added or changed. */
final class Layout {

    private final Origin origin;
    private final Plan plan;
    private RowForm form;
    private String known;

    Layout(Origin origin, Plan plan) {
        this.origin = origin;
        this.plan = plan;
    }

    /** @param result the table's columns followed by the sort keys */
    RowForm form(Connection connection, Dialect dialect, ResultSetMetaData result) throws SQLException {
        int columns = result.getColumnCount() - plan.keys().size();
        StringBuilder found = new StringBuilder();
        for (int i = 1; i <= columns; i++) {
            found.append(result.getColumnLabel(i)).append('\0').append(result.getColumnTypeName(i)).append('\0').append(result.getPrecision(i)).append('\0')
                    .append(result.getScale(i)).append('\0');
        }
        if (!found.toString().equals(known)) {
            try {
                form = new RowForm(origin.topic(), dialect.forms(connection, result, columns, origin.table()), plan.identity());
            } catch (ConnectException e) {
                throw new ConnectException(origin + " cannot be read: " + e.getMessage(), e);
            }
            known = found.toString();
        }
        return form;
    }
}
