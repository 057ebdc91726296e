package io.millrace.jdbc;

import static io.millrace.jdbc.SinkFixture.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the sink on databases without array parameters, each in its own dialect.
 * {@code -Dmillrace.jdbc.target=jdbc:mariadb://...} adds an empty database on a server; its driver must be on the class
 * path.
 */
@ParameterizedClass
@MethodSource("addresses")
class OtherTargetsTest {

    private static final String[] BY_KEY = {
        "insert.mode",
        "upsert",
        "pk.mode",
        "record_key",
        "delete.enabled",
        "true",
        "auto.create",
        "true",
        "auto.evolve",
        "true"
    };

    @TempDir
    private Path directory;

    private final String address;
    private final List<JdbcSinkTask> tasks = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private long offset;
    private long endOffset = Long.MAX_VALUE;

    OtherTargetsTest(String address) {
        this.address = address;
    }

    static Stream<String> addresses() {
        return Stream.of(
                        "jdbc:sqlite:FOLDER/target.db",
                        "jdbc:h2:FOLDER/target",
                        System.getProperty("millrace.jdbc.target"))
                .filter(Objects::nonNull);
    }

    @AfterEach
    void stop() throws SQLException {
        tasks.forEach(JdbcSinkTask::stop);
        if (!address.contains("FOLDER")) {
            execute("DROP TABLE orders");
        }
    }

    @Test
    void aTableIsCreatedAndEvolvedAndItsRowsUpdatedAndDeleted() throws SQLException {
        JdbcSinkTask task = task(BY_KEY);
        task.put(List.of(
                record(1, fields("name", "Ada", "price", 1.5)), record(2, fields("name", "Ken", "price", 2.5))));
        task.put(List.of(
                record(1, fields("name", "Ada L", "city", "London")),
                record(3, fields("name", "x")),
                record(3, null),
                record(2, null),
                record(4, fields("price", 4.5))));
        assertThat(rows("SELECT id, name, price, city FROM orders ORDER BY id"))
                .containsExactly("1|Ada L|1.5|London", "4|null|4.5|null");
    }

    @Test
    void valuesWithSchemasGetMatchingColumnTypes() throws SQLException {
        Schema schema = SchemaBuilder.struct()
                .field("id", Schema.INT64_SCHEMA)
                .field("small", Schema.INT16_SCHEMA)
                .field("yes", Schema.BOOLEAN_SCHEMA)
                .field("ratio", Schema.FLOAT64_SCHEMA)
                .field(
                        "price",
                        Decimal.builder(2)
                                .parameter("connect.decimal.precision", "10")
                                .build())
                .field("raw", Schema.BYTES_SCHEMA)
                .field(
                        "born",
                        SchemaBuilder.int32().name("io.debezium.time.Date").build())
                .field(
                        "at",
                        SchemaBuilder.int64()
                                .name("io.debezium.time.MicroTimestamp")
                                .build())
                .field(
                        "code",
                        SchemaBuilder.string().name("io.debezium.data.Uuid").build())
                .field(
                        "doc",
                        SchemaBuilder.string().name("io.debezium.data.Json").build())
                .build();
        Struct row = new Struct(schema)
                .put("id", 5_000_000_000L)
                .put("small", (short) 7)
                .put("yes", true)
                .put("ratio", 0.1)
                .put("price", new BigDecimal("12.50"))
                .put("raw", new byte[] {1, -1})
                .put("born", 20_513)
                .put("at", 1_772_359_872_123_456L)
                .put("code", "0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11")
                .put("doc", "{\"a\": 1}");
        task("auto.create", "true").put(List.of(new SinkRecord("orders", 0, null, null, schema, row, offset++)));
        boolean h2 = address.contains("h2");
        assertThat(rows("SELECT id, small, CAST(yes AS " + (address.contains("mariadb") ? "signed" : "int")
                        + "), ratio, price, " + (h2 ? "UPPER(RAWTOHEX(raw))" : "hex(raw)")
                        + ", born, code FROM orders"))
                .containsExactly("5000000000|7|1|0.1|" + (address.contains("sqlite") ? "12.5" : "12.50")
                        + "|01FF|2026-03-01|0b1de8a3-6f53-4d0b-8a58-1c3a6f5b0c11");
        assertThat(rows("SELECT at FROM orders").getFirst()).startsWith("2026-03-01 10:11:12.123456");
    }

    @Test
    void invalidRecordsAreReportedAndTheOthersAreWritten() throws SQLException {
        execute("CREATE TABLE orders (id bigint PRIMARY KEY, many int NOT NULL)");
        List<SinkRecord> batch = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            batch.add(record(i, fields("many", i == 13 ? "thirteen" : i == 14 ? null : (Object) i)));
        }
        tolerantTask(BY_KEY).put(batch);
        assertThat(rows("SELECT count(*) FROM orders")).containsExactly("18");
        assertThat(problems)
                .satisfiesExactly(
                        problem -> assertThat(problem).contains("offset 13", "thirteen"),
                        problem -> assertThat(problem).contains("offset 14"));
    }

    @Test
    void redeliveredRecordsAreWrittenOnce() throws SQLException {
        List<SinkRecord> batch = List.of(record(1, fields("name", "a")), record(2, fields("name", "b")));
        task("name", "same", "auto.create", "true").put(batch);
        task("name", "same").put(List.of(batch.get(1), record(3, fields("name", "c"))));
        assertThat(rows("SELECT name FROM orders ORDER BY name")).containsExactly("a", "b", "c");
        task("name", "another", "delivery", "at-least-once").put(batch);
        assertThat(rows("SELECT count(*) FROM orders")).containsExactly("5");
    }

    @Test
    void newRecordsWithTheOffsetsOfWrittenOnesStopTheTask() throws SQLException {
        List<SinkRecord> written = List.of(timed(0, 2_000, "a"), timed(1, 1_000, "b"));
        task("name", "same", "auto.create", "true").put(written);
        task("name", "same").put(written);
        assertThatThrownBy(() -> task("name", "same").put(List.of(written.getFirst(), timed(1, 2_001, "new"))))
                .hasMessageContainingAll(
                        "orders-0 up to offset 1", "offset 1 is newer", "PATCH /connectors/same/offsets");
        endOffset = 1;
        assertThatThrownBy(() -> task("name", "same").put(List.of(timed(0, 500, "new"))))
                .hasMessageContaining("the partition ends before offset 1");
        assertThat(rows("SELECT name FROM orders ORDER BY name")).containsExactly("a", "b");
    }

    @Test
    void offsetsThatWereStoredWithoutATimestampStillApply() throws SQLException {
        List<SinkRecord> records = List.of(timed(0, 1_000, "a"), timed(1, 3_000, "b"), timed(2, 2_000, "c"));
        task("name", "same", "auto.create", "true").put(records.subList(0, 2));
        execute("UPDATE millrace_offsets SET task = 'of-an-earlier-release'");
        task("name", "same").put(records);
        task("name", "same").put(records);
        assertThat(rows("SELECT name FROM orders ORDER BY name")).containsExactly("a", "b", "c");
    }

    private static SinkRecord timed(long offset, long timestamp, String name) {
        return new SinkRecord(
                "orders", 0, null, null, null, fields("name", name), offset, timestamp, TimestampType.CREATE_TIME);
    }

    @Test
    void largeBatchesAreVisibleAfterACommit() throws SQLException {
        JdbcSinkTask task = task("auto.create", "true");
        for (int batch = 0; batch < 9; batch++) {
            List<SinkRecord> records = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                records.add(record(null, fields("n", batch * 2_000 + i)));
            }
            task.put(records);
        }
        assertThat(task.preCommit(Map.of())).isEmpty();
        assertThat(rows("SELECT count(*), count(DISTINCT n), max(n) FROM orders"))
                .containsExactly("18000|18000|17999");
    }

    @Test
    void theSecondSmallBatchAfterALargeOneDrainsThePipeline() throws SQLException {
        JdbcSinkTask task = task("auto.create", "true");
        int next = 0;
        for (int size : new int[] {2_000, 7, 2_000, 3, 1}) {
            task.put(IntStream.range(next, next + size)
                    .mapToObj(n -> record(null, fields("n", n)))
                    .toList());
            next += size;
        }
        assertThat(rows("SELECT count(*), count(DISTINCT n) FROM orders")).containsExactly("4011|4011");
    }

    /** The database rejects the record while the next batch is already being converted. */
    @Test
    void aRejectedRecordInALargeBatchIsReportedAndTheOthersAreWritten() throws SQLException {
        execute("CREATE TABLE orders (id bigint PRIMARY KEY, name varchar(20))");
        JdbcSinkTask task = tolerantTask();
        for (int batch = 0; batch < 3; batch++) {
            List<SinkRecord> records = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                records.add(record(null, fields("id", batch == 1 && i == 700 ? 5 : batch * 1_000 + i, "name", "x")));
            }
            task.put(records);
        }
        TopicPartition partition = new TopicPartition("orders", 0);
        assertThat(task.preCommit(Map.of(partition, new OffsetAndMetadata(3_000))))
                .containsKey(partition);
        assertThat(rows("SELECT count(*) FROM orders")).containsExactly("2999");
        assertThat(problems)
                .singleElement()
                .satisfies(problem -> assertThat(problem).contains("offset 1700"));
    }

    @Test
    void offsetsOfUnwrittenRecordsAreNotCommitted() throws SQLException {
        execute("CREATE TABLE orders (id bigint PRIMARY KEY)");
        JdbcSinkTask task = task();
        List<SinkRecord> records = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            records.add(record(null, fields("id", i == 700 ? 5 : i)));
        }
        task.put(records);
        assertThat(task.preCommit(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1_000))))
                .isEmpty();
        assertThatThrownBy(() -> task.put(List.of()))
                .isInstanceOf(ConnectException.class)
                .hasMessageContaining("offset 700");
        assertThat(rows("SELECT count(*) FROM orders")).containsExactly("0");
    }

    @ParameterizedTest
    @CsvSource({"upsert", "insert", "update"})
    void onlyUpsertRejectsATableWithoutAKey(String mode) throws SQLException {
        execute("CREATE TABLE orders (id bigint, name varchar(20))");
        JdbcSinkTask task = task("insert.mode", mode, "pk.mode", "record_key");
        if (mode.equals("upsert")) {
            assertThatThrownBy(() -> task.put(List.of(record(1, fields("name", "a")))))
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("PRIMARY KEY");
        } else {
            task.put(List.of(record(1, fields("name", "a"))));
            assertThat(rows("SELECT count(*) FROM orders")).containsExactly(mode.equals("insert") ? "1" : "0");
        }
    }

    private SinkRecord record(Integer id, Map<String, Object> value) {
        return new SinkRecord("orders", 0, null, id == null ? null : Map.of("id", id), null, value, offset++);
    }

    private JdbcSinkTask task(String... settings) {
        return start(null, settings);
    }

    private JdbcSinkTask tolerantTask(String... settings) {
        return start(
                (record, error) -> {
                    problems.add(error.getMessage());
                    return CompletableFuture.completedFuture(null);
                },
                settings);
    }

    private JdbcSinkTask start(ErrantRecordReporter reporter, String... settings) {
        Map<String, String> properties =
                new HashMap<>(Map.of("name", UUID.randomUUID().toString(), "connection.url", url()));
        for (int i = 0; i < settings.length; i += 2) {
            properties.put(settings[i], settings[i + 1]);
        }
        JdbcSinkTask task = new JdbcSinkTask();
        task.initialize((SinkTaskContext) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SinkTaskContext.class},
                (_, method, _) -> method.getName().equals("errantRecordReporter") ? reporter : null));
        task.useEndOffsets((_, _) -> endOffset);
        task.start(properties);
        tasks.add(task);
        return task;
    }

    private String url() {
        return address.replace("FOLDER", directory.toString());
    }

    private Connection connect() throws SQLException {
        for (Driver driver : ServiceLoader.load(Driver.class)) {
            if (driver.acceptsURL(url())) {
                return driver.connect(url(), new Properties());
            }
        }
        throw new SQLException("no driver for " + url());
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> rows(String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                List<String> columns = new ArrayList<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    columns.add(String.valueOf(row.getString(i)));
                }
                rows.add(String.join("|", columns));
            }
        }
        return rows;
    }
}
