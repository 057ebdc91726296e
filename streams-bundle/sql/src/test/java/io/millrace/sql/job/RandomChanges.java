package io.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.SqlType;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Changes the tables of {@link RandomViews} in PostgreSQL, and writes the change events to a simulated cluster. */
final class RandomChanges {

    private static final List<String> KEYED = List.of("t0", "t1", "t2");
    private static final List<String> APPENDED = List.of("e0", "e1");
    static final List<String> TABLES = Exprs.concat(KEYED, APPENDED);
    private static final List<Column> COLUMNS = List.of(
            new Column("id", SqlType.INT4, false, false, null),
            new Column("a", SqlType.INT4),
            new Column("b", SqlType.INT4),
            new Column("n", SqlType.numeric(10, 2)),
            new Column("s", SqlType.TEXT),
            new Column("ts", SqlType.TIMESTAMP));
    private static final int DELAY_SECONDS = 20;

    private final Random random;
    private final Connection postgres;
    private final SimulatedCluster cluster;
    private int events;

    /** Returns an expression for the time of a row with a key. */
    Supplier<String> rowTime;

    RandomChanges(Random random, Connection postgres, SimulatedCluster cluster, int partitions) throws SQLException {
        this.random = random;
        this.postgres = postgres;
        this.cluster = cluster;
        this.rowTime = () -> time(random.nextInt(120));
        for (String table : TABLES) {
            query(
                    postgres,
                    "CREATE TEMP TABLE IF NOT EXISTS " + table
                            + " (id int PRIMARY KEY, a int, b int, n numeric(10,2), s text COLLATE \"C\", ts"
                            + " timestamp)");
            query(postgres, "DELETE FROM " + table);
            TopicFormat format = KEYED.contains(table)
                    ? new TopicFormat(
                            table, TopicFormat.Envelope.DEBEZIUM, COLUMNS.subList(0, 1), false, Map.of(), null)
                    : new TopicFormat(
                            table,
                            TopicFormat.Envelope.NONE,
                            List.of(),
                            false,
                            Map.of(),
                            new TableDefinition.Watermark("ts", DELAY_SECONDS * DateTimes.SECOND));
            cluster.declare(table, format, COLUMNS, table.equals("t2") ? Math.min(2, partitions) : partitions);
        }
    }

    /** Returns the sorted rows, with the values of each joined by bars. */
    static List<String> query(Connection postgres, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (java.sql.Statement statement = postgres.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        values.add(String.valueOf(result.getString(i)));
                    }
                    rows.add(String.join("|", values));
                }
            }
        }
        Collections.sort(rows);
        return rows;
    }

    void apply(int changes) throws SQLException {
        for (int i = 0; i < changes; i++) {
            String table = KEYED.get(random.nextInt(KEYED.size()));
            int id = random.nextInt(12);
            int kind = random.nextInt(100);
            if (kind < 2) {
                query(postgres, "DELETE FROM " + table);
                IntStream.range(0, cluster.partitions(table))
                        .forEach(partition -> send(table, partition, "{\"op\":\"t\"}"));
            } else if (kind < 15) {
                query(postgres, "DELETE FROM " + table + " WHERE id = " + id);
                send(table, id, "{\"before\":{\"id\":" + id + "},\"after\":null,\"op\":\"d\"}");
            } else if (kind < 70) {
                send(
                        table,
                        id,
                        "{\"before\":null,\"after\":" + upsert(table, id, orNull(rowTime.get())) + ",\"op\":\"u\"}");
            } else {
                // Events are out of order by less than the delay, and no two have the same time.
                events++;
                String stream = APPENDED.get(random.nextInt(3) / 2);
                send(
                        stream,
                        random.nextInt(6),
                        upsert(
                                stream,
                                events,
                                time(4 * events - random.nextInt(DELAY_SECONDS))
                                        + (stream.equals("e1") ? " + interval '" + events + " us'" : "")));
            }
        }
    }

    /** Moves the watermark of every partition past all earlier events. */
    void finish() throws SQLException {
        for (String stream : APPENDED) {
            for (int partition = 0; partition < cluster.partitions(stream); partition++) {
                send(stream, partition, upsert(stream, ++events, "'" + RandomViews.END + "'"));
            }
        }
    }

    private static String time(int seconds) {
        return "timestamp '2026-01-01' + interval '" + seconds + " seconds'";
    }

    private String orNull(Object value) {
        return random.nextInt(8) == 0 ? "NULL" : value.toString();
    }

    private String upsert(String table, int id, String time) throws SQLException {
        String values = String.join(
                ", ",
                orNull(random.nextInt(5)),
                orNull(random.nextInt(5)),
                orNull((random.nextInt(12) - 3) * 0.75),
                orNull("'" + List.of("a", "b", "ab", "", "é\"").get(random.nextInt(5)) + "'"),
                time);
        return query(
                        postgres,
                        "INSERT INTO " + table + " AS r VALUES (" + id + ", " + values
                                + ") ON CONFLICT (id) DO UPDATE SET (a, b, n, s, ts) = (excluded.a, excluded.b,"
                                + " excluded.n, excluded.s, excluded.ts) RETURNING to_json(r)")
                .getFirst();
    }

    private void send(String topic, int key, String value) {
        cluster.append(topic, key % cluster.partitions(topic), null, value.getBytes(UTF_8));
    }
}
