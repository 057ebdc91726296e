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
final class StandardCatalogue {

    /** Object types that are not user tables or views. */
    private static final Set<String> OTHERS = Set.of("INDEX", "SEQUENCE", "TYPE", "SYSTEM TABLE", "SYSTEM VIEW", "SYSTEM INDEX");
    private static final Set<String> WHOLE_NUMBERS = Set.of("smallint", "integer", "bigint");

    private final Connection connection;
    private final DatabaseMetaData catalogue;
    private final StandardDialect dialect;

    private record Place(String catalog, String schema, String table, boolean view) {}

    StandardCatalogue(Connection connection, StandardDialect dialect) throws SQLException {
        this.connection = connection;
        this.catalogue = connection.getMetaData();
        this.dialect = dialect;
    }

    /** @return the table, or null if it does not exist; falls back to the upper-case and lower-case name */
    Table find(TableName name) throws SQLException {
        for (UnaryOperator<String> form : List.<UnaryOperator<String>>of(text -> text, text -> text.toUpperCase(Locale.ROOT), text -> text.toLowerCase(Locale.ROOT))) {
            Place place = place(name.schema() == null ? null : form.apply(name.schema()), form.apply(name.table()));
            if (place != null) {
                return read(place, name.schema() != null);
            }
        }
        return null;
    }

    private Place place(String schema, String table) throws SQLException {
        boolean catalogs = dialect.schemasAreCatalogs();
        String catalog = catalogs && schema != null ? schema : connection.getCatalog();
        String space = catalogs ? null : schema != null ? schema : connection.getSchema();
        try (ResultSet row = catalogue.getTables(catalog, space == null ? null : escaped(space), escaped(table), null)) {
            while (row.next()) {
                String type = String.valueOf(row.getString("TABLE_TYPE"));
                if (row.getString("TABLE_NAME").equalsIgnoreCase(table) && !OTHERS.contains(type)) {
                    return new Place(catalog, space, row.getString("TABLE_NAME"), type.contains("VIEW"));
                }
            }
        }
        return null;
    }

    /** JDBC metadata calls treat names as LIKE patterns. */
    private String escaped(String name) throws SQLException {
        String escape = catalogue.getSearchStringEscape();
        return escape == null || escape.isEmpty() ? name : name.replace(escape, escape + escape).replace("_", escape + "_").replace("%", escape + "%");
    }

    private Table read(Place place, boolean qualified) throws SQLException {
        String schema = dialect.schemasAreCatalogs() ? place.catalog() : place.schema();
        TableRules rules = TableRules.empty(place.view() || dialect.isWatched(connection, schema, place.table()), !place.view());
        Map<String, String> columns = new LinkedHashMap<>();
        try (ResultSet row = catalogue.getColumns(place.catalog(), place.schema() == null ? null : escaped(place.schema()), escaped(place.table()), "%")) {
            while (row.next()) {
                String name = row.getString("COLUMN_NAME");
                String type = dialect.typeOf(row.getInt("DATA_TYPE"), row.getString("TYPE_NAME"), row.getInt("COLUMN_SIZE"));
                boolean required = row.getInt("NULLABLE") == DatabaseMetaData.columnNoNulls;
                String given = row.getString("COLUMN_DEF");
                boolean numbered = "YES".equals(row.getString("IS_AUTOINCREMENT"));
                boolean filled = numbered || given != null && !given.equals("NULL");
                columns.put(name, type);
                TableRules.add(rules.filled(), name, filled);
                TableRules.add(rules.numbered(), name, numbered);
                TableRules.add(rules.computed(), name, "YES".equals(row.getString("IS_GENERATEDCOLUMN")));
                TableRules.add(rules.required(), name, required && !filled);
                TableRules.add(rules.exact(), name, WHOLE_NUMBERS.contains(type));
            }
        }
        readIndexes(place, rules);
        String quoted = (qualified ? TableName.quote(schema) + "." : "") + TableName.quote(place.table());
        return Table.caseless(quoted, columns, rules);
    }

    private void readIndexes(Place place, TableRules rules) throws SQLException {
        Set<String> primary = new HashSet<>();
        try (ResultSet row = catalogue.getPrimaryKeys(place.catalog(), place.schema(), place.table())) {
            while (row.next()) {
                primary.add(row.getString("COLUMN_NAME"));
            }
        }
        Map<String, Set<String>> indexes = new HashMap<>();
        if (!place.view()) {
            try (ResultSet row = catalogue.getIndexInfo(place.catalog(), place.schema(), place.table(), true, true)) {
                while (row.next()) {
                    if (row.getString("INDEX_NAME") != null) {
                        // An expression has no name.
                        indexes.computeIfAbsent(row.getString("INDEX_NAME"), _ -> new HashSet<>()).add(String.valueOf(row.getString("COLUMN_NAME")));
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
