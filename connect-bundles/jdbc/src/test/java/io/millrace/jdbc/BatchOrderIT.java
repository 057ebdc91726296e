package io.millrace.jdbc;

import static io.millrace.jdbc.SinkFixture.fields;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A batch gives the tables that its records give one after the other. */
@Tag(Suite.SEEDED)
@Tag(Suite.COMPAT)
class BatchOrderIT {

    private static final String[] BY_KEY = {"insert.mode", "upsert", "pk.mode", "record_key", "delete.enabled", "true"};

    @RegisterExtension
    private final SinkFixture sink = new SinkFixture();

    @Test
    void partsOfARowAddUp() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, flavor text, item text)");
        sink.task(BY_KEY).put(List.of(order(1, "flavor", "chocolate"), order(1, "item", "cookie"), order(2, "item", "cake"), order(1, "item", "waffle")));
        assertThat(sink.rows("SELECT * FROM orders ORDER BY id")).containsExactly("1|chocolate|waffle", "2|null|cake");
    }

    @Test
    void whatWasDeletedBeforeARowIsMadeAgainStaysDeleted() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, flavor text, item text)", "INSERT INTO orders VALUES (1, 'old', 'old')");
        sink.task(BY_KEY).put(List.of(deletion(1), order(1, "item", "new")));
        assertThat(sink.rows("SELECT * FROM orders")).containsExactly("1|null|new");
    }

    @Test
    void aUniqueValueMovesFromADeletedRowToANewOne() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, email text UNIQUE)", "INSERT INTO orders VALUES (1, 'ann@example.org')");
        sink.task(BY_KEY).put(List.of(order(3, "email", "cem@example.org"), deletion(1), order(2, "email", "ann@example.org")));
        assertThat(sink.rows("SELECT id FROM orders ORDER BY id")).containsExactly("2", "3");
    }

    @Test
    void insertModeMakesDeletesAndMakesARowAgain() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, state text)");
        sink.task("insert.mode", "insert", "pk.mode", "record_key", "delete.enabled", "true")
                .put(List.of(order(1, "state", "first"), deletion(1), order(1, "state", "second"), order(2, "state", "other")));
        assertThat(sink.rows("SELECT * FROM orders ORDER BY id")).containsExactly("1|second", "2|other");
    }

    @ParameterizedTest(name = "{0}: {1} is {2}")
    @CsvSource({"numeric, 1.0, 1.00", "timestamptz, 2026-03-01T10:00:00Z, 2026-03-01T11:00:00+01:00", "char(5), ab, 'ab   '", "citext, Ab, aB",
            "uuid, 0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11, 0B1DE8A3-6F53-4D0B-8A58-1C3A6F5B0C11", "interval, 1 day, 24 hours", "double precision, 0.0, -0.0"})
    void keysThatAreEqualForTheDatabaseAreOneRow(String type, String one, String same) throws SQLException {
        sink.execute("CREATE EXTENSION IF NOT EXISTS citext", "CREATE TABLE orders (id " + type + " PRIMARY KEY, a int, b int)");
        for (String mode : List.of("upsert", "update")) {
            sink.task("insert.mode", mode, "pk.mode", "record_key").put(List.of(order(one, "a", 1), order(same, "a", 2), order(one, "b", 3), order(same, "b", 4),
                    order(one, "a", 5), order(same, "a", 6)));
            assertThat(sink.rows("SELECT a, b FROM orders")).as(mode).containsExactly("6|4");
        }
    }

    @Test
    void aRowIsUpdatedThoughThePartThatCameLacksAColumnThatMustNotBeNull() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, state text, body text NOT NULL)", "INSERT INTO orders VALUES (1, 'new', 'long')");
        JdbcSinkTask task = sink.tolerantTask(BY_KEY);
        task.put(List.of(order(1, "state", "paid"), order(2, "state", "lost"), sink.record("orders", Map.of("id", 3), fields("state", "new", "body", "short")),
                order(3, "state", "sent")));
        assertThat(sink.rows("SELECT * FROM orders ORDER BY id")).containsExactly("1|paid|long", "3|sent|short");
        assertThat(sink.reported()).containsExactly(1L);
    }

    @Test
    void valuesOfColumnsThatTheTableFillsItselfAreTakenOver() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (n * 2) STORED)");
        sink.task(BY_KEY).put(List.of(sink.record("orders", Map.of("id", 70), fields("id", 70, "n", 2, "twice", 4)),
                sink.record("orders", Map.of("id", 70), fields("id", 70, "n", 3, "twice", 6))));
        assertThat(sink.rows("SELECT * FROM orders")).containsExactly("70|3|6");
    }

    @Test
    void aDeferredConstraintFindsItsRecordToo() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, n int UNIQUE DEFERRABLE INITIALLY DEFERRED)", "INSERT INTO orders VALUES (1, 1), (9, 9)");
        JdbcSinkTask task = sink.tolerantTask(BY_KEY);
        task.put(List.of(order(2, "n", 1), order(1, "n", 2)));
        task.put(List.of(order(3, "n", 3), order(4, "n", 9), order(5, "n", 5)));
        assertThat(sink.rows("SELECT id FROM orders ORDER BY id")).containsExactly("1", "2", "3", "5", "9");
        assertThat(sink.reported()).containsExactly(3L);
    }

    /** Many rows that are only added are copied, single ones inserted. */
    @Test
    void manyRowsAreWhatSingleOnesWouldBe() throws SQLException {
        String columns = "(id bigint, t text, raw bytea, price numeric(10, 2), at timestamptz, tags text[], doc jsonb, yes boolean, ratio real, code char(4), n int DEFAULT 7)";
        sink.execute("CREATE TABLE whole " + columns, "CREATE TABLE alone " + columns);
        long seed = Seed.get();
        Random random = new Random(seed);
        List<SinkRecord> batch = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            String text = random.ints(random.nextInt(12), 0, 14).mapToObj(letter -> List.of("\\", "\n", "\r", "\t", "\\N", "\\.", "ü", "🙂", "'", "\"", ",", "{", "x", " ").get(letter))
                    .collect(Collectors.joining());
            byte[] raw = new byte[random.nextInt(9)];
            random.nextBytes(raw);
            Map<String, Object> row = fields("id", i, "t", text, "raw", raw, "price", random.nextInt(5) == 0 ? "NaN" : random.nextDouble() * 1000, "at", "2026-03-01T10:11:12+02:00",
                    "tags", List.of(text, "b"), "doc", Map.of("a", text), "yes", random.nextBoolean(), "ratio", random.nextFloat(), "code", "ab");
            row.replaceAll((_, value) -> random.nextInt(6) == 0 ? null : value);
            batch.add(sink.record("whole", null, row));
        }
        JdbcSinkTask alone = sink.task();
        sink.task().put(batch);
        for (SinkRecord record : batch) {
            alone.put(List.of(record.newRecord("alone", 0, null, null, null, record.value(), null)));
        }
        assertThat(sink.rows("SELECT w::text FROM whole w ORDER BY 1")).as("seed %d", seed).hasSize(150).isEqualTo(sink.rows("SELECT a::text FROM alone a ORDER BY 1"));
    }

    /** Every kind of table that a batch may come to, and every mode. */
    @ParameterizedTest(name = "{0} into {1}")
    @CsvSource(delimiter = '|', textBlock = """
            upsert | id bigint PRIMARY KEY, a int, b text, c int
            upsert | id numeric PRIMARY KEY, a int, b text, c int
            upsert | id text PRIMARY KEY, a int UNIQUE, b text, c int DEFAULT 7
            upsert | id bigint PRIMARY KEY, a int, b text NOT NULL, c int CHECK (c <> 3)
            upsert | id bigint PRIMARY KEY, a int, b text, c int, n serial
            insert | id bigint PRIMARY KEY, a int, b text, c int, n serial
            insert | id text, a int, b text DEFAULT 'x', c int UNIQUE
            update | id bigint PRIMARY KEY, a int, b text, c int UNIQUE
            update | id numeric PRIMARY KEY, a int, b text, c int""")
    void aBatchIsItsRecordsOneAfterTheOther(String mode, String columns) throws SQLException {
        long seed = Seed.get();
        Random random = new Random(seed);
        sink.execute("CREATE TABLE whole (" + columns + ")", "CREATE TABLE alone (" + columns + ")");
        if (mode.equals("update")) {
            sink.execute("INSERT INTO whole (id) SELECT generate_series(0, 5)", "INSERT INTO alone (id) SELECT generate_series(0, 5)");
        }
        String[] options = {"insert.mode", mode, "pk.mode", "record_key", "delete.enabled", "true"};
        JdbcSinkTask whole = sink.tolerantTask(options);
        JdbcSinkTask alone = sink.tolerantTask(options);
        for (int round = 0; round < 12; round++) {
            List<SinkRecord> batch = new ArrayList<>();
            for (int i = 1 + random.nextInt(20); i > 0; i--) {
                batch.add(random(random, columns.contains("numeric")));
            }
            whole.put(batch);
            for (SinkRecord record : batch) {
                alone.put(List.of(record.newRecord("alone", 0, null, record.key(), null, record.value(), null)));
            }
            assertThat(sink.rows("SELECT id, a, b, c FROM whole ORDER BY 1, 2, 3, 4")).as("seed %d, round %d: %s", seed, round, batch)
                    .isEqualTo(sink.rows("SELECT id, a, b, c FROM alone ORDER BY 1, 2, 3, 4"));
        }
    }

    private SinkRecord random(Random random, boolean decimals) {
        Map<String, Object> key = Map.of("id", random.nextInt(6) + (decimals && random.nextBoolean() ? ".0" : ""));
        Map<String, Object> value = fields();
        for (String column : List.of("a", "b", "c")) {
            if (random.nextInt(3) > 0) {
                value.put(column, random.nextInt(8) == 0 ? null : random.nextInt(20) == 0 && !column.equals("b") ? "bad" : (Object) random.nextInt(9));
            }
        }
        return sink.record("whole", key, random.nextInt(4) == 0 ? null : value);
    }

    private SinkRecord order(Object id, String column, Object value) {
        return sink.record("orders", Map.of("id", id), fields(column, value));
    }

    private SinkRecord deletion(long id) {
        return sink.record("orders", Map.of("id", id), null);
    }
}
