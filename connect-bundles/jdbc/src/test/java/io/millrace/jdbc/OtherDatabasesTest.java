package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads a database that has no dedicated dialect, using only standard SQL and JDBC. */
class OtherDatabasesTest {

    private static final Map<String, String> DATABASE =
            Map.of("connection.url", "jdbc:h2:mem:shop", "connection.user", "sa");

    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        // The in-memory database exists as long as a connection is open.
        connection = new org.h2.Driver().connect("jdbc:h2:mem:shop;user=sa", new java.util.Properties());
        execute("DROP ALL OBJECTS");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"incrementing", "timestamp", "timestamp+incrementing", "bulk"})
    void existingRowsAreReadOnceAndThenNewOnes(String mode) throws Exception {
        execute(
                "CREATE TABLE orders (id int PRIMARY KEY, at timestamp(6) NOT NULL)",
                "INSERT INTO orders SELECT x, timestamp '2026-01-01 00:00:00' + (x / 25) * interval '1' second FROM"
                        + " system_range(1, 100)");
        try (SourceFixture source = new SourceFixture(
                DATABASE,
                "mode",
                mode,
                "timestamp.column.name",
                "at",
                "batch.max.rows",
                "10",
                "commit.delay.interval.ms",
                "0")) {
            assertThat(source.valuesWithRestarts(100, "ID"))
                    .doesNotHaveDuplicates()
                    .hasSize(100);
            execute("INSERT INTO orders VALUES (101, timestamp '2026-01-02 00:00:00')");
            source.awaitValue("ID", 101);
        }
    }

    @Test
    void aRowThatIsCommittedAfterALaterOneIsNotMissed() throws Exception {
        execute("CREATE TABLE orders (id bigint AUTO_INCREMENT PRIMARY KEY, what varchar(10))");
        try (SourceFixture source =
                        new SourceFixture(DATABASE, "mode", "incrementing", "commit.delay.interval.ms", "300");
                Connection slow = new org.h2.Driver().connect("jdbc:h2:mem:shop;user=sa", new java.util.Properties());
                Statement first = slow.createStatement()) {
            slow.setAutoCommit(false);
            first.execute("INSERT INTO orders (what) VALUES ('first')");
            execute("INSERT INTO orders (what) VALUES ('second')");
            assertThat(source.poll()).isEmpty();
            slow.commit();
            assertThat(source.values(2, "WHAT")).containsExactly("first", "second");
        }
    }

    /** The ids have gaps of all sizes, so that some ranges are empty, some too small and some too large. */
    @Test
    void parallelRangeReadsPreserveTheOrder() throws Exception {
        execute(
                "CREATE TABLE orders (id bigint PRIMARY KEY, at timestamp(6) NOT NULL)",
                "INSERT INTO orders SELECT CASE WHEN x < 700 THEN x WHEN x < 1400 THEN x * 1000 ELSE 1000000000000 + x"
                        + " * (x / 100) END, timestamp '2026-01-01 00:00:00' FROM system_range(1, 3000)");
        for (String mode : new String[] {"incrementing", "timestamp"}) {
            for (String ranges : new String[] {"0", "1", "4"}) {
                try (SourceFixture source = new SourceFixture(
                        DATABASE,
                        "mode",
                        mode,
                        "timestamp.column.name",
                        "at",
                        "batch.max.rows",
                        "50",
                        "commit.delay.interval.ms",
                        "0",
                        "ranges.per.table",
                        ranges)) {
                    List<Object> ids = source.values(3_000, "ID");
                    assertThat(ids)
                            .as("%s, %s ranges", mode, ranges)
                            .doesNotHaveDuplicates()
                            .isSortedAccordingTo((a, b) -> Long.compare((long) a, (long) b));
                    execute("INSERT INTO orders VALUES (9000000000000" + ranges + ", timestamp '2026-01-02 00:00:00')");
                    source.awaitValue("ID", Long.parseLong("9000000000000" + ranges));
                    execute("DELETE FROM orders WHERE id >= 90000000000000");
                }
            }
        }
    }

    @Test
    void columnsAreMappedLikeInTheCdcConnector() throws Exception {
        execute(
                "CREATE TABLE samples (id bigint PRIMARY KEY, yes boolean, price decimal(10, 2), ratio double"
                        + " precision, name varchar(20), raw varbinary(10), on_day date, clock time(6), at timestamp(6),"
                        + " zoned timestamp(6) with time zone, code uuid)",
                "INSERT INTO samples VALUES (1, true, 12.5, 0.25, 'ü', X'01ff', date '2026-03-01', time '10:11:12.5',"
                        + " timestamp '2026-03-01 10:11:12.123456', timestamp with time zone '2026-03-01 10:11:12+02:00',"
                        + " '0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11')",
                "INSERT INTO samples (id) VALUES (2)");
        try (SourceFixture source = new SourceFixture(DATABASE, "mode", "incrementing", "table.whitelist", "samples")) {
            List<SourceRecord> records = source.records(2);
            Struct row = (Struct) records.getFirst().value();
            assertThat(row.schema().fields().stream()
                            .map(field ->
                                    row.get(field) instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : row.get(field)))
                    .containsExactly(
                            1L,
                            true,
                            new BigDecimal("12.50"),
                            0.25,
                            "ü",
                            ByteBuffer.wrap(new byte[] {1, -1}),
                            (int) LocalDate.parse("2026-03-01").toEpochDay(),
                            36_672_500_000L,
                            1_772_359_872_123_456L,
                            "2026-03-01T08:11:12Z",
                            "0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11");
            Struct nullRow = (Struct) records.getLast().value();
            assertThat(nullRow.schema().fields().stream().skip(1).map(nullRow::get))
                    .containsOnlyNulls();
        }
    }

    @Test
    void rowsWithEqualTimestampsArePagedByABinaryKey() throws Exception {
        execute(
                "CREATE TABLE orders (id binary(16) PRIMARY KEY, n bigint NOT NULL, at timestamp(6) with time zone NOT"
                        + " NULL)",
                "INSERT INTO orders SELECT hash('MD5', cast(x AS varchar)), x, timestamp with time zone '2026-01-01"
                        + " 00:00:00+02:00' FROM system_range(1, 60)");
        try (SourceFixture source = new SourceFixture(
                DATABASE,
                "mode",
                "timestamp",
                "timestamp.column.name",
                "at",
                "batch.max.rows",
                "10",
                "commit.delay.interval.ms",
                "0")) {
            assertThat(source.valuesWithRestarts(60, "N"))
                    .doesNotHaveDuplicates()
                    .hasSize(60);
        }
    }

    private void execute(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
