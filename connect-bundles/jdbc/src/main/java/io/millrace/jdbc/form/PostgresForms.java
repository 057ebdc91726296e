package io.millrace.jdbc.form;

import java.sql.Connection;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TypeInfo;

/** Maps PostgreSQL result columns. The connection must use text format, ISO dates, UTC and {@code lc_monetary=C}. */
public final class PostgresForms {

    /** The driver's type names for integer columns that are backed by a sequence. */
    private static final Map<String, String> SERIAL = Map.of("smallserial", "int2", "serial", "int4", "bigserial", "int8");

    private PostgresForms() {}

    /**
     * @param count       the number of result columns to map
     * @param textColumns the columns to read as strings regardless of their type
     */
    public static List<ColumnForm> of(Connection connection, ResultSetMetaData result, int count, Set<String> texts) throws SQLException {
        TypeInfo known = connection.unwrap(BaseConnection.class).getTypeInfo();
        List<Integer> numbers = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            numbers.add(known.getPGType(SERIAL.getOrDefault(result.getColumnTypeName(i), result.getColumnTypeName(i))));
        }
        Map<Integer, PostgresType> types = PostgresType.byNumber(connection, numbers);
        List<ColumnForm> forms = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = result.getColumnLabel(i);
            PostgresType type = types.get(numbers.get(i - 1));
            TextForm form = type == null || texts.contains(name) ? TextForm.text() : TextForm.of(type, result.getPrecision(i), result.getScale(i));
            boolean required = result.isNullable(i) == ResultSetMetaData.columnNoNulls;
            Schema schema = (required ? form.schema().required() : form.schema().optional()).build();
            forms.add(new ColumnForm(name, schema, (row, column) -> {
                String text = row.getString(column);
                Object value = text == null ? null : form.value().apply(schema, text);
                return required && value instanceof ColumnForm.Exact(Object nearest, String exact) && nearest == null
                        ? new ColumnForm.Exact(Nothing.of(schema), exact) : value;
            }));
        }
        return forms;
    }
}
