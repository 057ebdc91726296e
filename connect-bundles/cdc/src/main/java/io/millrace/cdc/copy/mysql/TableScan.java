package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.database.RowSink;
import io.millrace.cdc.copy.database.Sql;
import io.millrace.cdc.copy.plan.CopyText;
import io.millrace.cdc.copy.plan.Engine;
import io.millrace.cdc.copy.plan.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads rows of a table as text. */
record TableScan(List<String> expressions, List<ValueKind> kinds) {

    /** The server streams the result anyway, so a larger number would only hold more large rows in memory. */
    private static final int FETCH_ROWS = 1;

    TableScan() {
        this(new ArrayList<>(), new ArrayList<>());
    }

    void add(String column, String type, String baseType) {
        kinds.add(ValueKind.of(baseType));
        expressions.add(kinds.getLast().select(Engine.MYSQL.quote(column), type));
    }

    /** @param where empty for all rows */
    void run(Sql sql, TableName table, String where, RowSink rows) throws SQLException {
        try (Statement statement = sql.connection().createStatement()) {
            statement.setEscapeProcessing(false);
            statement.setFetchSize(FETCH_ROWS);
            try (ResultSet found = statement.executeQuery(
                    "SELECT " + String.join(", ", expressions) + " FROM " + Engine.MYSQL.quote(table) + where)) {
                String[] row = new String[kinds.size()];
                while (found.next()) {
                    for (int i = 0; i < row.length; i++) {
                        row[i] = kinds.get(i).read(found, i + 1);
                    }
                    rows.accept(CopyText.encode(row));
                }
            }
        }
    }
}
