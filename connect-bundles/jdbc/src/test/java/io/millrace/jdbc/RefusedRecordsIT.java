package io.millrace.jdbc;

import static io.millrace.jdbc.SinkFixture.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bad record, or a topic without a table, counts for itself alone, and the message tells where it is. */
class RefusedRecordsIT {

    @RegisterExtension
    private final SinkFixture sink = new SinkFixture();

    @ParameterizedTest(name = "{1} into {0}")
    @CsvSource({"date, 1772323200000", "integer, many", "smallint, 70000", "bytea, no base64!", "varchar(3), four", "timestamptz, yesterday-ish", "jsonb, {broken",
            "'numeric(4,2)', 1234.5", "boolean, maybe", "text, a\u0000b", "int CHECK (v < 5), 7", "int4range, '[5,1)'"})
    void aValueThatDoesNotFit(String type, String bad) throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, v " + type + ", w text)");
        Object value = bad.matches("\\d+") ? (Object) Long.valueOf(bad) : bad;
        List<SinkRecord> batch = List.of(order(1, null), order(2, value), order(3, null));
        JdbcSinkTask tolerant = sink.tolerantTask();
        tolerant.put(batch);
        assertThat(sink.rows("SELECT id FROM orders ORDER BY id")).containsExactly("1", "3");
        assertThat(sink.reported()).containsExactly(1L);
        assertThat(sink.problems().getFirst()).startsWith("record orders-0 offset 1: ");
        sink.execute("TRUNCATE orders");
        JdbcSinkTask strict = sink.task();
        assertThatThrownBy(() -> strict.put(batch)).isInstanceOf(DataException.class).hasMessageContaining("record orders-0 offset 1: ")
                .hasMessageMatching("(?s).*(column v of|check constraint \"orders_v_check\").*");
    }

    @Test
    void aTopicWithoutATable() throws SQLException {
        sink.execute("CREATE TABLE good (id bigint PRIMARY KEY)", "CREATE TABLE unkeyed (id bigint)");
        JdbcSinkTask task = sink.tolerantTask("insert.mode", "upsert", "pk.mode", "record_value", "pk.fields", "id");
        task.put(List.of(sink.record("lost", null, fields("id", 1)), sink.record("good", null, fields("id", 1)), sink.record("unkeyed", null, fields("id", 1)),
                sink.record("lost", null, fields("id", 2)), sink.record("good", null, fields("id", 2))));
        assertThat(sink.rows("SELECT id FROM good")).containsExactly("1", "2");
        assertThat(sink.reported()).containsExactlyInAnyOrder(0L, 2L, 3L);
        assertThat(sink.problems()).anyMatch(problem -> problem.contains("cannot find table \"lost\" for the topic lost") && problem.contains("auto.create"))
                .anyMatch(problem -> problem.contains("ALTER TABLE \"unkeyed\" ADD PRIMARY KEY (\"id\")"));
    }

    @Test
    void aConverterThatLeavesTheSchemaInTheData() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY)");
        JdbcSinkTask task = sink.task("insert.mode", "upsert", "pk.mode", "record_key");
        assertThatThrownBy(() -> task.put(List.of(sink.record("orders", Map.of("id", 1), fields("schema", Map.of(), "payload", Map.of("id", 1))))))
                .isInstanceOf(DataException.class).hasMessageContaining("value.converter.schemas.enable=true");
    }

    @Test
    void aRowThatIsThereAlready() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, v int, w text)", "INSERT INTO orders VALUES (1)");
        JdbcSinkTask task = sink.task();
        assertThatThrownBy(() -> task.put(List.of(order(1, 2)))).isInstanceOf(DataException.class).hasMessageContaining("(id)=(1) already exists")
                .hasMessageContaining("insert.mode=upsert");
    }

    @Test
    void aFieldThatTheTableCannotHave() throws SQLException {
        for (String mode : List.of("insert", "upsert")) {
            sink.execute("DROP TABLE IF EXISTS orders, made", "CREATE TABLE orders (id bigint PRIMARY KEY, v int)");
            for (String table : List.of("orders", "made")) {
                JdbcSinkTask task = sink.tolerantTask("table.name.format", table, "insert.mode", mode, "pk.mode", "record_value", "pk.fields", "id", "auto.create",
                        Boolean.toString(table.equals("made")), "auto.evolve", Boolean.toString(table.equals("made")));
                task.put(List.of(sink.record("t", null, fields("id", 1, "v", 1)), sink.record("t", null, fields("id", 2, "", 1)),
                        sink.record("t", null, fields("id", 3, "ctid", "x")), sink.record("t", null, fields("id", 4))));
                assertThat(sink.rows("SELECT id, v FROM " + table + " ORDER BY id")).as(mode).containsExactly("1|1", "4|null");
            }
        }
        assertThat(sink.reported()).hasSize(8);
    }

    @Test
    void manyBadRecordsOfABatch() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, v int, w text)");
        List<SinkRecord> batch = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            batch.add(order(i % 7 == 0 ? 0 : i, i));
        }
        sink.tolerantTask().put(batch);
        assertThat(sink.rows("SELECT count(*) FROM orders")).containsExactly("258");
        assertThat(sink.reported()).hasSize(42).allMatch(offset -> offset > 0 && offset % 7 == 0);
    }

    @Test
    void nullsWithoutASchemaWaitForAValueThatTellsTheColumnsType() throws SQLException {
        JdbcSinkTask task = sink.task("auto.create", "true", "auto.evolve", "true");
        task.put(List.of(order(1, null)));
        task.put(List.of(order(2, null), order(3, 5), order(4, null)));
        assertThat(sink.rows("SELECT id, v FROM orders ORDER BY id")).containsExactly("1|null", "2|null", "3|5", "4|null");
    }

    @Test
    void namesThatTheServerCuts() throws SQLException {
        String name = "measured_temperature_of_the_outer_hull_in_degrees_celsius_since_the_start_";
        String topic = "t".repeat(70);
        JdbcSinkTask task = sink.tolerantTask("auto.create", "true", "auto.evolve", "true", "insert.mode", "upsert", "pk.mode", "record_key");
        for (int i = 0; i < 2; i++) {
            task.put(List.of(sink.record(topic, Map.of("id", i), fields(name + "a", i))));
        }
        task.put(List.of(sink.record(topic, Map.of("id", 2), fields(name + "a", 1, name + "b", 2)), sink.record(topic + "2", Map.of("id", 3), fields(name + "a", 1))));
        assertThat(sink.rows("SELECT * FROM " + topic + " ORDER BY id")).containsExactly("0|0", "1|1");
        assertThat(sink.reported()).containsExactlyInAnyOrder(2L, 3L);
        assertThat(sink.problems()).allMatch(problem -> problem.contains("PostgreSQL truncates names to 63 bytes"));
    }

    @Test
    void anUpdateWithNothingButTheKeyChangesNothing() throws SQLException {
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY, v int)", "INSERT INTO orders VALUES (1, 1)");
        sink.task("insert.mode", "update", "pk.mode", "record_key").put(List.of(sink.record("orders", Map.of("id", 1), fields()),
                sink.record("orders", Map.of("id", 1), fields("id", 1))));
        assertThat(sink.rows("SELECT * FROM orders")).containsExactly("1|1");
    }

    private SinkRecord order(long id, Object value) {
        return sink.record("orders", null, fields("id", id, "v", value, "w", "text"));
    }
}
