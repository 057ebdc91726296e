package io.millrace.itest.capture;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates tables with columns of random types, DML statements and schema changes. A statement that was generated
 * before a schema change may be rejected. Thread-safe.
 */
final class LedgerTables {

    private static final int KEYS = 60;
    /** Lossless type conversions. */
    private static final Map<String, String> WIDER = Map.of(
            "smallint",
            "integer",
            "integer",
            "bigint",
            "bigint",
            "numeric",
            "character varying(5)",
            "text",
            "real",
            "double precision",
            "numeric(12,2)",
            "numeric");

    private final Map<String, Table> tables = new HashMap<>();
    private int nameCounter;

    private record Column(String name, String type) {

        @Override
        public String toString() {
            return name + " " + type;
        }
    }

    private record Table(String name, List<Column> key, List<Column> others) {

        String condition(Random random) {
            return key.stream()
                    .map(column -> column.name + " = " + keyValue(random, column))
                    .collect(Collectors.joining(" AND "));
        }

        Table with(List<Column> columns) {
            return new Table(name, key, List.copyOf(columns));
        }
    }

    private static String keyValue(Random random, Column column) {
        int number = random.nextInt(KEYS);
        return switch (column.type) {
            case "text" -> "'k''" + number + "'";
            case "uuid" -> "md5('" + number + "')::uuid";
            default -> Integer.toString(number);
        };
    }

    /** Returns the statements that create the tables, in both the database and its copy. */
    synchronized List<String> create(Random random) {
        List<String> statements = new ArrayList<>(LedgerValues.CUSTOM_TYPES);
        for (int i = 0; i < 3; i++) {
            Table table = table(random, false);
            tables.put(table.name, table);
            statements.add(definition(table));
            if (random.nextBoolean()) {
                statements.add("ALTER TABLE " + table.name + " REPLICA IDENTITY FULL");
            }
        }
        return statements;
    }

    private Table table(Random random, boolean plain) {
        List<Column> key = LedgerValues.pick(
                random,
                List.of(
                        List.of(new Column("id", "integer")),
                        List.of(new Column("id", "bigint")),
                        List.of(new Column("\"Key\"", "text")),
                        List.of(new Column("id", "uuid")),
                        List.of(new Column("a", "integer"), new Column("b", "text"))));
        List<Column> others = IntStream.range(0, 3 + random.nextInt(6))
                .mapToObj(_ -> new Column(
                        "c" + ++nameCounter, plain ? LedgerValues.plainType(random) : LedgerValues.type(random)))
                .toList();
        return new Table("t" + ++nameCounter, key, others);
    }

    private static String definition(Table table) {
        return "CREATE TABLE " + table.name + " ("
                + Stream.concat(table.key.stream(), table.others.stream())
                        .map(Column::toString)
                        .collect(Collectors.joining(", "))
                + ", PRIMARY KEY (" + table.key.stream().map(Column::name).collect(Collectors.joining(", ")) + "))";
    }

    synchronized List<String> names() {
        return tables.keySet().stream().sorted().toList();
    }

    private synchronized Table randomTable(Random random) {
        return tables.get(LedgerValues.pick(random, names()));
    }

    /** Returns a statement that changes rows of one table. */
    String change(Random random) {
        Table table = randomTable(random);
        int kind = random.nextInt(100);
        if (kind < 50 || table.others.isEmpty()) {
            return insert(table, random);
        }
        if (kind < 75) {
            List<Column> changed =
                    table.others.stream().filter(_ -> random.nextInt(3) == 0).toList();
            Column always = LedgerValues.pick(random, table.others);
            return "UPDATE " + table.name + " SET "
                    + Stream.concat(Stream.of(always), changed.stream().filter(column -> column != always))
                            .map(column -> column.name + " = " + LedgerValues.value(random, column.type))
                            .collect(Collectors.joining(", "))
                    + " WHERE " + table.condition(random);
        }
        if (kind < 87) {
            Column moved = LedgerValues.pick(random, table.key);
            return "UPDATE " + table.name + " SET " + moved.name + " = " + keyValue(random, moved) + " WHERE "
                    + table.condition(random);
        }
        if (kind < 89) {
            Column column = LedgerValues.pick(random, table.others);
            return "UPDATE " + table.name + " SET " + column.name + " = " + LedgerValues.literal(random, column.type);
        }
        return "DELETE FROM " + table.name + " WHERE " + table.condition(random);
    }

    private static String insert(Table table, Random random) {
        List<Column> columns = Stream.concat(
                        table.key.stream(), table.others.stream().filter(_ -> random.nextInt(5) > 0))
                .toList();
        return "INSERT INTO " + table.name + " ("
                + columns.stream().map(Column::name).collect(Collectors.joining(", ")) + ") VALUES ("
                + columns.stream()
                        .map(column -> table.key.contains(column)
                                ? keyValue(random, column)
                                : LedgerValues.value(random, column.type))
                        .collect(Collectors.joining(", "))
                + ") ON CONFLICT DO NOTHING";
    }

    /**
     * Alters a table, or creates one that already has rows. Only one thread may call this.
     *
     * @param kind selects one of six kinds of change
     * @return a description of the change
     */
    String evolve(Connection database, Random random, long kind) throws SQLException {
        Table table = randomTable(random);
        List<Column> columns = new ArrayList<>(table.others);
        int at = random.nextInt(columns.size());
        Column old = columns.get(at);
        Column added;
        synchronized (this) {
            added = new Column("c" + ++nameCounter, LedgerValues.plainType(random));
        }
        String alter = "ALTER TABLE " + table.name;
        switch ((int) (kind % 6)) {
            case 0 -> {
                columns.add(added);
                alter += " ADD COLUMN " + added;
            }
            case 1 -> {
                columns.add(added);
                alter += " ADD COLUMN " + added + " NOT NULL DEFAULT " + LedgerValues.literal(random, added.type);
            }
            case 2 -> {
                columns.remove(at);
                alter += " DROP COLUMN " + old.name;
            }
            case 3 -> {
                if (!LedgerValues.isPlain(old.type)) {
                    return "nothing";
                }
                columns.set(at, new Column(added.name, old.type));
                alter += " RENAME COLUMN " + old.name + " TO " + added.name;
            }
            case 4 -> {
                List<Column> narrow = columns.stream()
                        .filter(column -> WIDER.containsKey(column.type))
                        .toList();
                if (narrow.isEmpty()) {
                    return "nothing";
                }
                Column widened = LedgerValues.pick(random, narrow);
                columns.set(columns.indexOf(widened), new Column(widened.name, WIDER.get(widened.type)));
                alter += " ALTER COLUMN " + widened.name + " TYPE " + WIDER.get(widened.type);
            }
            default -> {
                synchronized (this) {
                    table = table(random, true);
                }
                columns = table.others;
                Table created = table;
                alter = definition(created) + "; "
                        + IntStream.range(0, 20)
                                .mapToObj(_ -> insert(created, random))
                                .collect(Collectors.joining("; "));
            }
        }
        try (Statement statement = database.createStatement()) {
            statement.execute("SET lock_timeout = '5s'");
            statement.execute(alter);
        }
        synchronized (this) {
            tables.put(table.name, table.with(columns));
        }
        return alter.lines().findFirst().orElseThrow().split(";")[0];
    }
}
