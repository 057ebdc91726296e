package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tables {@code source} (with rows) and {@code target}, with a column of every built-in and some extension types. */
final class EveryType {

    /** The types that a user table's column can have. Excludes the row types of system tables. */
    private static final String TYPES = """
        SELECT format_type(t.oid, -1), coalesce(format_type(e.oid, -1), '') FROM pg_type t LEFT JOIN pg_type e ON e.typarray = t.oid
        LEFT JOIN pg_class row ON row.oid = coalesce(e.typrelid, t.typrelid)
        WHERE coalesce(e.typtype, t.typtype) <> 'p' AND t.typisdefined AND (row.oid IS NULL OR row.relkind = 'c') ORDER BY t.oid\
        """;

    private static final int COPIED_ID_OFFSET = 1_000;

    private final SinkFixture database;
    private final List<String> types = new ArrayList<>();
    private int rows;

    private EveryType(SinkFixture database) {
        this.database = database;
    }

    static EveryType create(SinkFixture database) throws SQLException {
        for (String extension : TypeSamples.EXTENSIONS) {
            database.execute("CREATE EXTENSION " + extension);
        }
        database.execute(TypeSamples.OWN_TYPES.toArray(String[]::new));
        EveryType tables = new EveryType(database);
        Map<String, List<String>> samples = tables.samples();
        tables.createTables(samples);
        tables.insert(samples);
        tables.types.addAll(samples.keySet());
        return tables;
    }

    /** Returns the types of the columns {@code c0}, {@code c1} and so on. */
    List<String> types() {
        return types;
    }

    int rows() {
        return rows;
    }

    /** Adds all rows once more. */
    void copyRows() throws SQLException {
        database.execute("INSERT INTO source SELECT id + " + COPIED_ID_OFFSET + columns(types, ", c%d")
                + " FROM source ORDER BY id");
    }

    /** Keeps only the first row, which has a value of each type, and makes all columns NOT NULL. */
    void requireValues(boolean withDefaults) throws SQLException {
        database.execute(
                "DELETE FROM source WHERE id > 0",
                "ALTER TABLE source ALTER id SET NOT NULL"
                        + columns(
                                types, ", ALTER c%d SET NOT NULL" + (withDefaults ? "" : ", ALTER c%d DROP DEFAULT")));
        rows = 1;
    }

    /** Returns literals by type, types without a length first. Fails for a type that has no sample. */
    private Map<String, List<String>> samples() throws SQLException {
        Map<String, List<String>> samples = new LinkedHashMap<>();
        List<String> unknown = new ArrayList<>();
        for (String row : database.rows(TYPES)) {
            String type = row.substring(0, row.lastIndexOf('|'));
            String element = row.substring(row.lastIndexOf('|') + 1);
            if (TypeSamples.UNTRIED.containsKey(element.isEmpty() ? type : element)) {
                continue;
            }
            if (TypeSamples.LITERALS.containsKey(type)) {
                samples.put(type, TypeSamples.LITERALS.get(type));
            } else if (TypeSamples.LITERALS.containsKey(element)) {
                samples.put(type, List.of("{" + elements(element) + "}", "{}"));
            } else if (!type.equals("\"bit\"") && !element.equals("\"bit\"")) {
                unknown.add(type);
            }
        }
        assertThat(unknown).as("types without a literal in TypeSamples").isEmpty();
        TypeSamples.LITERALS.forEach(samples::putIfAbsent);
        return samples;
    }

    private static String elements(String type) {
        return TypeSamples.LITERALS.get(type).stream()
                .map(literal -> '"' + literal.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(
                        Collectors.joining(type.equals("box") ? ";" : ",", "", type.equals("box") ? ";NULL" : ",NULL"));
    }

    /** Gives each column a default, which must not replace an explicit NULL. */
    private void createTables(Map<String, List<String>> samples) throws SQLException {
        StringBuilder columns = new StringBuilder("id int PRIMARY KEY");
        int number = 0;
        for (Map.Entry<String, List<String>> type : samples.entrySet()) {
            columns.append(", c").append(number++).append(' ').append(type.getKey());
            if (!type.getKey().startsWith("regrole")) {
                columns.append(" DEFAULT ").append(quoted(type.getValue().getFirst()));
            }
        }
        database.execute("CREATE TABLE source (" + columns + ")", "CREATE TABLE target (LIKE source INCLUDING ALL)");
    }

    /** Row n has the nth literal of each type, or NULL if the type has no more. */
    private void insert(Map<String, List<String>> samples) throws SQLException {
        rows = samples.values().stream().mapToInt(List::size).max().orElseThrow() + 1;
        for (int row = 0; row < rows; row++) {
            int index = row;
            database.execute("INSERT INTO source VALUES (" + row
                    + samples.values().stream()
                            .map(literals -> index < literals.size() ? ", " + quoted(literals.get(index)) : ", NULL")
                            .collect(Collectors.joining())
                    + ")");
        }
    }

    /** Returns the values whose text differs between the two tables. */
    List<String> differences() throws SQLException {
        List<String> differences = new ArrayList<>();
        try (Connection connection = database.connect("postgres");
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT s.id" + columns(types, ", s.c%d::text, t.c%d::text")
                        + " FROM source s LEFT JOIN target t USING (id) ORDER BY id")) {
            while (rows.next()) {
                for (int i = 0; i < types.size(); i++) {
                    String sent = rows.getString(2 + 2 * i);
                    String written = rows.getString(3 + 2 * i);
                    if (!Objects.equals(sent, written)) {
                        differences.add(types.get(i)
                                + (rows.getInt(1) < COPIED_ID_OFFSET ? " from the snapshot: " : " from the WAL: ")
                                + sent + " became " + written);
                    }
                }
            }
        }
        return differences;
    }

    private static String columns(List<String> types, String pattern) {
        return IntStream.range(0, types.size())
                .mapToObj(i -> pattern.replace("%d", Integer.toString(i)))
                .collect(Collectors.joining());
    }

    private static String quoted(String literal) {
        return "E'" + literal.replace("\\", "\\\\").replace("'", "''") + "'";
    }
}
