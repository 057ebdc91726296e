package io.millrace.itest.copy;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.CopiedTypes;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs random tables, schema changes and transactions on a real server. Every statement is valid, so an SQL error is a
 * bug in the test and fails it.
 */
final class CopyWorkload implements AutoCloseable {

    private static final int IDS = 40;

    private final Random random;
    private final boolean postgres;
    private final List<CopiedTypes.Type> types;
    private final Connection connection;
    private final Map<String, Map<String, CopiedTypes.Type>> tables = new TreeMap<>();
    private int counter = IDS;

    CopyWorkload(long seed, CopiedDatabase source, List<CopiedTypes.Type> types) throws SQLException {
        this.random = new Random(seed);
        this.postgres = source.isPostgres();
        this.types = types;
        this.connection = source.connect();
        for (int i = 0; i < 4; i++) {
            createTable();
        }
    }

    void step() throws SQLException {
        String table = pick(tables.keySet());
        if (random.nextInt(12) == 0) {
            changeSchema(table, tables.get(table));
            return;
        }
        run("BEGIN");
        for (int i = random.nextInt(5); i >= 0; i--) {
            changeRows(pick(tables.keySet()));
        }
        run(random.nextInt(8) == 0 ? "ROLLBACK" : "COMMIT");
    }

    private void createTable() throws SQLException {
        boolean keyed = random.nextInt(4) > 0;
        String table = (keyed ? "keyed" : "keyless") + counter++;
        Map<String, CopiedTypes.Type> columns = new TreeMap<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            CopiedTypes.Type type = pick(types);
            columns.put(type.family() + "_" + counter++, type);
        }
        run("CREATE TABLE " + table + " (id int" + (keyed ? " PRIMARY KEY" : "")
                + columns.entrySet().stream()
                        .map(column ->
                                ", " + column.getKey() + " " + column.getValue().sql())
                        .collect(Collectors.joining())
                + ")");
        if (postgres && (!keyed || random.nextInt(4) == 0)) {
            run("ALTER TABLE " + table + " REPLICA IDENTITY FULL");
        }
        tables.put(table, columns);
        for (int i = 0; i < 10; i++) {
            insert(table);
        }
    }

    private void changeRows(String table) throws SQLException {
        String some = " WHERE id % 7 = " + random.nextInt(7);
        String column = pick(tables.get(table).keySet());
        switch (random.nextInt(7)) {
            case 0 -> run("DELETE FROM " + table + " WHERE id = " + random.nextInt(IDS));
            case 1 -> run("UPDATE " + table + " SET id = " + counter++ + " WHERE id = " + random.nextInt(IDS));
            case 2, 3 ->
                run("UPDATE " + table + " SET " + column + " = "
                        + value(tables.get(table).get(column)) + some);
            default -> insert(table);
        }
    }

    private void insert(String table) throws SQLException {
        int id = random.nextInt(IDS);
        Map<String, CopiedTypes.Type> columns = tables.get(table);
        String insert = "INSERT INTO " + table + " (id, " + String.join(", ", columns.keySet()) + ") VALUES (" + id
                + ", " + columns.values().stream().map(this::value).collect(Collectors.joining(", ")) + ")";
        run(table.startsWith("keyed") ? "DELETE FROM " + table + " WHERE id = " + id : insert);
        run(insert);
    }

    private void changeSchema(String table, Map<String, CopiedTypes.Type> columns) throws SQLException {
        String alter = "ALTER TABLE " + table + " ";
        String column = pick(columns.keySet());
        switch (random.nextInt(10)) {
            case 0 -> createTable();
            case 1 -> {
                run("DROP TABLE " + table);
                tables.remove(table);
                createTable();
            }
            case 2 -> {
                String renamed = table.replaceAll("\\d", "") + counter++;
                run(alter + "RENAME TO " + renamed);
                tables.put(renamed, tables.remove(table));
            }
            case 3 -> run("TRUNCATE TABLE " + table);
            case 4 -> {
                String added = "num_" + counter++;
                run(alter + "ADD COLUMN " + added + " int NOT NULL DEFAULT " + counter);
                run(alter
                        + (postgres
                                ? "ALTER COLUMN " + added + " DROP NOT NULL"
                                : "MODIFY " + added + " int DEFAULT 1 FIRST"));
                columns.put(added, new CopiedTypes.Type("num", "int", List.of("-1", "2")));
            }
            case 5 -> {
                String renamed = columns.get(column).family() + "_" + counter++;
                run(alter + "RENAME COLUMN " + column + " TO " + renamed);
                columns.put(renamed, columns.remove(column));
            }
            case 6 -> {
                CopiedTypes.Type type = pick(types);
                String added = type.family() + "_" + counter++;
                run(alter + "ADD COLUMN " + added + " " + type.sql() + ", DROP COLUMN " + column);
                columns.remove(column);
                columns.put(added, type);
            }
            // On PostgreSQL, a second run changes the values but not the type.
            case 7 ->
                run(alter
                        + (postgres
                                ? "ALTER COLUMN id TYPE bigint USING -id - 1"
                                : "MODIFY id bigint" + (table.startsWith("keyed") ? " NOT NULL" : "")));
            default -> run("CREATE INDEX index" + counter++ + " ON " + table + " (id)");
        }
    }

    private String value(CopiedTypes.Type type) {
        return random.nextInt(6) == 0 ? "NULL" : pick(type.values());
    }

    private <T> T pick(Collection<T> all) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
