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
public final class PostgresMappings {

    /** The driver's type names for integer columns that are backed by a sequence. */
    private static final Map<String, String> SERIAL =
            Map.of("smallserial", "int2", "serial", "int4", "bigserial", "int8");

    private PostgresMappings() {}

    /**
     * @param count       the number of result columns to map
     * @param textColumns the columns to read as strings regardless of their type
     */
    public static List<ColumnMapping> of(
            Connection connection, ResultSetMetaData result, int count, Set<String> textColumns) throws SQLException {
        TypeInfo typeInfo = connection.unwrap(BaseConnection.class).getTypeInfo();
        List<Integer> oids = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            oids.add(typeInfo.getPGType(SERIAL.getOrDefault(result.getColumnTypeName(i), result.getColumnTypeName(i))));
        }
        Map<Integer, PostgresType> types = PostgresType.byOid(connection, oids);
        List<ColumnMapping> mappings = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            String name = result.getColumnLabel(i);
            PostgresType type = types.get(oids.get(i - 1));
            TextMapping mapping = type == null || textColumns.contains(name)
                    ? TextMapping.text()
                    : TextMapping.of(type, result.getPrecision(i), result.getScale(i));
            boolean required = result.isNullable(i) == ResultSetMetaData.columnNoNulls;
            Schema schema =
                    (required ? mapping.schema().required() : mapping.schema().optional()).build();
            mappings.add(new ColumnMapping(name, schema, (row, column) -> {
                String text = row.getString(column);
                Object value = text == null ? null : mapping.value().apply(schema, text);
                return required && value instanceof ColumnMapping.Exact(Object nearest, String exact) && nearest == null
                        ? new ColumnMapping.Exact(PlaceholderValue.of(schema), exact)
                        : value;
            }));
        }
        return mappings;
    }
}
