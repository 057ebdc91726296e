package io.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The tables of a folder under {@code workloads}, with the same random rows in PostgreSQL and in a simulated cluster. The
 * first column of each table is its key.
 */
final class Workload {

    private static final String GENERATORS = """
            CREATE FUNCTION upto(n int) RETURNS int RETURN 1 + floor(random() * n);
            CREATE FUNCTION pick(VARIADIC choices text[]) RETURNS text RETURN choices[upto(cardinality(choices))];
            CREATE FUNCTION maybe(anyelement) RETURNS anyelement LANGUAGE sql
              AS 'SELECT CASE WHEN upto(6) > 1 THEN $1 END';
            CREATE FUNCTION moment(days int) RETURNS timestamptz
              RETURN timestamptz '2024-01-01 00:00+00' + upto(days * 86400) * interval '1 second'
            """;

    /** @param values the select list of the row with the key {@code i} */
    private record Table(String name, String key, int size, String values) {}

    private final Random random;
    private final Connection postgres;
    private final SimulatedCluster cluster;
    private final List<Table> tables = new ArrayList<>();

    Workload(String name, Random random, Connection postgres, SimulatedCluster cluster) throws SQLException {
        this.random = random;
        this.postgres = postgres;
        this.cluster = cluster;
        query("DROP SCHEMA public CASCADE; CREATE SCHEMA public; SELECT setseed(" + random.nextDouble() + ")");
        query(GENERATORS);
        query(String.join("\n", lines(name + "/schema.sql")));
        for (String line : lines(name + "/rows.sql")) {
            String[] parts = line.split(":? ", 3);
            List<Column> columns = columns(parts[0]);
            Table table = new Table(parts[0], columns.getFirst().name(), Integer.parseInt(parts[1]), parts[2]);
            tables.add(table);
            cluster.declare(
                    table.name,
                    new TopicFormat(
                            table.name, TopicFormat.Envelope.DEBEZIUM, columns.subList(0, 1), false, Map.of(), null),
                    columns,
                    1 + random.nextInt(2));
            for (int key = 1; key <= table.size; key++) {
                replace(table, key, true);
            }
        }
    }

    /** Returns the lines of a file that are not comments. */
    static List<String> lines(String file) {
        try (InputStream in = Workload.class.getResourceAsStream("/workloads/" + file)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("--"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Column> columns(String table) throws SQLException {
        List<Column> columns = new ArrayList<>();
        for (String row : query("SELECT 100 + ordinal_position, column_name, udt_name, numeric_precision,"
                + " numeric_scale, is_nullable FROM information_schema.columns WHERE table_schema = 'public'"
                + " AND table_name = '" + table + "'")) {
            String[] parts = row.split("\\|");
            SqlType type = parts[2].equals("numeric")
                    ? SqlType.numeric(Integer.parseInt(parts[3]), Integer.parseInt(parts[4]))
                    : SqlType.parse(parts[2].replaceFirst("^_(.*)", "$1[]"));
            columns.add(new Column(parts[1], type, parts[5].equals("YES"), false, null));
        }
        return columns;
    }

    /** Updates, deletes or inserts again about a fifth of the rows. */
    void change() throws SQLException {
        for (Table table : tables) {
            for (int i = 0; i < table.size / 5; i++) {
                replace(table, 1 + random.nextInt(table.size), random.nextInt(4) > 0);
            }
        }
    }

    private void replace(Table table, int key, boolean exists) throws SQLException {
        query("DELETE FROM " + table.name + " WHERE " + table.key + " = " + key);
        String event = "{\"before\":{\"" + table.key + "\":" + key + "},\"after\":null,\"op\":\"d\"}";
        if (exists) {
            String row = query("INSERT INTO " + table.name + " AS r SELECT "
                            + table.values.replaceAll("\\bi\\b", Integer.toString(key)) + " RETURNING to_json(r)")
                    .getFirst();
            event = "{\"before\":null,\"after\":" + row + ",\"op\":\"u\"}";
        }
        cluster.append(table.name, key % cluster.partitions(table.name), null, event.getBytes(UTF_8));
    }

    private List<String> query(String sql) throws SQLException {
        return RandomChanges.query(postgres, sql);
    }
}
