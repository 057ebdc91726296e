package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JdbcSourceIT {

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @ParameterizedTest
    @CsvSource({
        "incrementing, true",
        "incrementing, false",
        "timestamp, true",
        "timestamp, false",
        "timestamp+incrementing, true",
        "timestamp+incrementing, false"
    })
    void readingResumesFromTheStoredOffset(String mode, boolean key) throws Exception {
        // Many rows with the same timestamp, as a single statement produces them.
        database.execute(
                "CREATE TABLE orders (id int NOT NULL" + (key ? " PRIMARY KEY" : "") + ", at timestamptz NOT NULL)",
                "INSERT INTO orders SELECT id, '2026-01-01'::timestamptz + id / 25 * interval '1 s' FROM"
                        + " generate_series(1, 100) id");
        try (SourceFixture source = new SourceFixture(
                database,
                "mode",
                mode,
                "timestamp.column.name",
                "at",
                "incrementing.column.name",
                "id",
                "batch.max.rows",
                "10")) {
            assertThat(source.valuesWithRestarts(100, "id"))
                    .doesNotHaveDuplicates()
                    .hasSize(100);
            database.execute("INSERT INTO orders VALUES (101, now())");
            assertThat(source.values(1, "id")).containsExactly(101);
        }
    }

    @Test
    void anUpdatedRowIsReadAgainWithItsNewTimestamp() throws Exception {
        database.execute(
                "CREATE TABLE orders (id serial PRIMARY KEY, state text, created timestamp NOT NULL DEFAULT now(),"
                        + " changed timestamp)",
                "CREATE INDEX ON orders ((coalesce(changed, created)))",
                "INSERT INTO orders (state) VALUES ('new'), ('new')");
        try (SourceFixture source =
                new SourceFixture(database, "mode", "timestamp", "timestamp.column.name", "changed,created")) {
            assertThat(source.values(2, "state")).containsExactly("new", "new");
            database.execute("UPDATE orders SET state = 'paid', changed = now() WHERE id = 1");
            SourceRecord changed = source.records(1).getFirst();
            assertThat(((Struct) changed.value()).get("state")).isEqualTo("paid");
            assertThat(((Struct) changed.key()).get("id")).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void bulkModeRereadsAllRows(boolean key) throws Exception {
        database.execute(
                "CREATE TABLE rates (name text" + (key ? " PRIMARY KEY" : "") + ")",
                "INSERT INTO rates SELECT n FROM generate_series(1, 5) n");
        try (SourceFixture source = new SourceFixture(database, "mode", "bulk", "batch.max.rows", "2")) {
            assertThat(source.values(10, "name")).containsExactly("1", "2", "3", "4", "5", "1", "2", "3", "4", "5");
        }
    }

    @Test
    void aQueryMayJoinAndFilter() throws Exception {
        database.execute(
                "CREATE TABLE customers (id int PRIMARY KEY, name text)",
                "CREATE TABLE orders (id serial PRIMARY KEY, customer int, open boolean)",
                "INSERT INTO customers VALUES (1, 'Ada')",
                "INSERT INTO orders (customer, open) VALUES (1, true), (1, false), (1, true)");
        try (SourceFixture source = new SourceFixture(
                database,
                "mode",
                "incrementing",
                "incrementing.column.name",
                "id",
                "topic.prefix",
                "open-orders",
                "query",
                "SELECT o.id, c.name FROM orders o JOIN customers c ON c.id = o.customer WHERE o.open;")) {
            List<SourceRecord> records = source.records(2);
            assertThat(SourceFixture.values(records, "id")).containsExactly(1, 3);
            assertThat(records).extracting(SourceRecord::topic).containsOnly("open-orders");
        }
    }

    @Test
    void tablesAreDividedAndNewOnesAreFound() throws Exception {
        try (SourceFixture source = new SourceFixture(
                database, "mode", "incrementing", "table.include.list", "public[.]shop_.*", "topic.prefix", "db-")) {
            assertThat(source.awaitError())
                    .contains("no readable table exists yet")
                    .contains("table.include.list=public[.]shop_.*");
            for (String table : List.of("shop_a", "shop_b", "shop_c", "other")) {
                database.execute(
                        "CREATE TABLE " + table + " (id serial PRIMARY KEY)",
                        "INSERT INTO " + table + " DEFAULT VALUES");
            }
            assertThat(source.records(3))
                    .extracting(SourceRecord::topic)
                    .containsExactlyInAnyOrder("db-shop_a", "db-shop_b", "db-shop_c");
            assertThat(source.tasks()).isEqualTo(2);
        }
    }

    @Test
    void anAddedColumnAppearsInTheNextRow() throws Exception {
        database.execute("CREATE TABLE orders (id serial PRIMARY KEY)", "INSERT INTO orders DEFAULT VALUES");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing")) {
            source.records(1);
            database.execute("ALTER TABLE orders ADD COLUMN note text", "INSERT INTO orders (note) VALUES ('hello')");
            assertThat(source.values(1, "note")).containsExactly("hello");
        }
    }

    @Test
    void theSourceReconnectsAfterTheServerClosesTheConnection() throws Exception {
        database.execute("CREATE TABLE orders (id serial PRIMARY KEY)", "INSERT INTO orders DEFAULT VALUES");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing")) {
            source.records(1);
            database.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name ="
                    + " 'millrace-jdbc-source' AND datname = current_database()");
            database.execute("INSERT INTO orders DEFAULT VALUES");
            assertThat(source.values(1, "id")).containsExactly(2);
            assertThat(source.errors())
                    .anyMatch(error -> error.contains("public.orders") && error.contains("cannot be read, will retry"));
        }
    }

    @Test
    void readingStartsAfterTheConfiguredInitialValue() throws SQLException, InterruptedException {
        database.execute(
                "CREATE TABLE orders (id serial PRIMARY KEY, at timestamp NOT NULL)",
                "INSERT INTO orders (at) SELECT '2026-01-01'::timestamp + n * interval '1 day' FROM generate_series(1,"
                        + " 4) n");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing", "incrementing.initial", "2")) {
            assertThat(source.values(2, "id")).containsExactly(3, 4);
        }
        String second =
                Long.toString(java.time.Instant.parse("2026-01-03T00:00:00Z").toEpochMilli());
        try (SourceFixture source = new SourceFixture(
                database, "mode", "timestamp", "timestamp.column.name", "at", "timestamp.initial", second)) {
            assertThat(source.values(2, "id")).containsExactly(3, 4);
        }
    }

    @Test
    void aTableIsReadInPagesInItsOrder() throws Exception {
        database.execute(
                "CREATE TABLE orders (id bigint PRIMARY KEY)", "INSERT INTO orders SELECT generate_series(1, 5000)");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing", "batch.max.rows", "700")) {
            assertThat(source.values(5000, "id"))
                    .isEqualTo(LongStream.rangeClosed(1, 5000).boxed().collect(Collectors.toList()));
        }
    }

    /** The position is kept when its column is widened. */
    @Test
    void readingContinuesAfterTheKeyColumnChangesType() throws Exception {
        database.execute("CREATE TABLE orders (id int PRIMARY KEY)", "INSERT INTO orders VALUES (1)");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing")) {
            source.records(1);
            database.execute("ALTER TABLE orders ALTER id TYPE bigint", "INSERT INTO orders VALUES (3000000000)");
            assertThat(source.values(1, "id")).containsExactly(3_000_000_000L);
        }
    }

    @Test
    void largeRowsAreReadInSmallerPages() throws Exception {
        database.execute(
                "CREATE TABLE documents (id serial PRIMARY KEY, text text)",
                "INSERT INTO documents (text) SELECT repeat('x', 1000000) FROM generate_series(1, 40)");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing")) {
            source.records(40);
            assertThat(source.maxPollSize()).isLessThan(15);
        }
    }
}
