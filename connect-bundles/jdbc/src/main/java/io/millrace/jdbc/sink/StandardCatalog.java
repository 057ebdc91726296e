package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Reads a table's metadata through JDBC, for any database. */
final class StandardCatalog {

    /** Object types that are not user tables or views. */
    private static final Set<String> NON_TABLE_TYPES =
            Set.of("INDEX", "SEQUENCE", "TYPE", "SYSTEM TABLE", "SYSTEM VIEW", "SYSTEM INDEX");

    private static final Set<String> INTEGER_TYPES = Set.of("smallint", "integer", "bigint");

    private final Connection connection;
    private final DatabaseMetaData metadata;
    private final StandardDialect dialect;

    private record TableLocation(String catalog, String schema, String table, boolean view) {}

    StandardCatalog(Connection connection, StandardDialect dialect) throws SQLException {
        this.connection = connection;
        this.metadata = connection.getMetaData();
        this.dialect = dialect;
    }

    /** @return the table, or null if it does not exist; falls back to the upper-case and lower-case name */
    Table find(TableName name) throws SQLException {
        for (UnaryOperator<String> casing : List.<UnaryOperator<String>>of(
                text -> text, text -> text.toUpperCase(Locale.ROOT), text -> text.toLowerCase(Locale.ROOT))) {
            TableLocation location =
                    locate(name.schema() == null ? null : casing.apply(name.schema()), casing.apply(name.table()));
            if (location != null) {
                return read(location, name.schema() != null);
            }
        }
        return null;
    }

    private TableLocation locate(String schema, String table) throws SQLException {
        boolean catalogs = dialect.schemasAreCatalogs();
        String catalog = catalogs && schema != null ? schema : connection.getCatalog();
        String schemaName = catalogs ? null : schema != null ? schema : connection.getSchema();
        try (ResultSet row =
                metadata.getTables(catalog, schemaName == null ? null : escaped(schemaName), escaped(table), null)) {
            while (row.next()) {
                String type = String.valueOf(row.getString("TABLE_TYPE"));
                if (row.getString("TABLE_NAME").equalsIgnoreCase(table) && !NON_TABLE_TYPES.contains(type)) {
                    return new TableLocation(catalog, schemaName, row.getString("TABLE_NAME"), type.contains("VIEW"));
                }
            }
        }
        return null;
    }

    /** JDBC metadata calls treat names as LIKE patterns. */
    private String escaped(String name) throws SQLException {
        String escape = metadata.getSearchStringEscape();
        return escape == null || escape.isEmpty()
                ? name
                : name.replace(escape, escape + escape)
                        .replace("_", escape + "_")
                        .replace("%", escape + "%");
    }

    private Table read(TableLocation location, boolean qualified) throws SQLException {
        String schema = dialect.schemasAreCatalogs() ? location.catalog() : location.schema();
        TableRules rules = TableRules.empty(
                location.view() || dialect.mayHaveTriggers(connection, schema, location.table()), !location.view());
        Map<String, String> columns = new LinkedHashMap<>();
        try (ResultSet row = metadata.getColumns(
                location.catalog(),
                location.schema() == null ? null : escaped(location.schema()),
                escaped(location.table()),
                "%")) {
            while (row.next()) {
                String name = row.getString("COLUMN_NAME");
                String type =
                        dialect.typeOf(row.getInt("DATA_TYPE"), row.getString("TYPE_NAME"), row.getInt("COLUMN_SIZE"));
                boolean required = row.getInt("NULLABLE") == DatabaseMetaData.columnNoNulls;
                String defaultValue = row.getString("COLUMN_DEF");
                boolean autoIncrement = "YES".equals(row.getString("IS_AUTOINCREMENT"));
                boolean hasDefault = autoIncrement || defaultValue != null && !defaultValue.equals("NULL");
                columns.put(name, type);
                TableRules.add(rules.defaulted(), name, hasDefault);
                TableRules.add(rules.sequenced(), name, autoIncrement);
                TableRules.add(rules.computed(), name, "YES".equals(row.getString("IS_GENERATEDCOLUMN")));
                TableRules.add(rules.required(), name, required && !hasDefault);
                TableRules.add(rules.exact(), name, INTEGER_TYPES.contains(type));
            }
        }
        readIndexes(location, rules);
        String quoted = (qualified ? TableName.quote(schema) + "." : "") + TableName.quote(location.table());
        return Table.caseless(quoted, columns, rules);
    }

    private void readIndexes(TableLocation location, TableRules rules) throws SQLException {
        Set<String> primary = new HashSet<>();
        try (ResultSet row = metadata.getPrimaryKeys(location.catalog(), location.schema(), location.table())) {
            while (row.next()) {
                primary.add(row.getString("COLUMN_NAME"));
            }
        }
        Map<String, Set<String>> indexes = new HashMap<>();
        if (!location.view()) {
            try (ResultSet row =
                    metadata.getIndexInfo(location.catalog(), location.schema(), location.table(), true, true)) {
                while (row.next()) {
                    if (row.getString("INDEX_NAME") != null) {
                        // An expression has no name.
                        indexes.computeIfAbsent(row.getString("INDEX_NAME"), _ -> new HashSet<>())
                                .add(String.valueOf(row.getString("COLUMN_NAME")));
                    }
                }
            }
        }
        if (!primary.isEmpty()) {
            rules.unique().add(primary);
        }
        indexes.values().stream().filter(columns -> !columns.equals(primary)).forEach(rules.unique()::add);
    }
}
