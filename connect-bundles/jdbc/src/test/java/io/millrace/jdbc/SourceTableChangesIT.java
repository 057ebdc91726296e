package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the sink when a captured table is truncated or altered, or has values that the target cannot hold. */
class SourceTableChangesIT {

    @RegisterExtension
    private final SinkFixture sink = new SinkFixture();

    @Test
    void aTruncateIsAppliedInOrderIfEnabledAndCausesAWarningOtherwise() throws Exception {
        sink.execute("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (0)");
        JdbcSinkTask ignoring = task();
        ignoring.put(List.of(change("t", null)));
        assertThat(sink.rows("SELECT id FROM t")).containsExactly("0");
        assertThat(ignoring.taskWarnings()).singleElement().asString().contains("truncate.enabled=true");
        JdbcSinkTask applying = task("truncate.enabled", "true");
        applying.put(List.of(
                change("c", Map.of("id", 1)),
                change("c", Map.of("id", 2)),
                change("t", null),
                change("c", Map.of("id", 2)),
                change("c", Map.of("id", 3))));
        assertThat(sink.rows("SELECT id FROM t ORDER BY 1")).containsExactly("2", "3");
    }

    @Test
    void aTruncateInATopicWithSeveralPartitionsIsRejected() throws Exception {
        sink.execute("CREATE TABLE t (id int PRIMARY KEY)");
        sink.partitions(3);
        assertThatThrownBy(() -> task("truncate.enabled", "true").put(List.of(change("t", null))))
                .hasMessageContaining("use a topic with one partition");
    }

    @Test
    void theTableFollowsRenamedAndRetypedColumns() throws Exception {
        sink.execute("CREATE TABLE t (id int PRIMARY KEY, name text NOT NULL, code int, hash bigint, took time)");
        task("auto.evolve", "true", "text.nul.replacement", "?")
                .put(List.of(change(
                        "c",
                        Map.of(
                                "id",
                                1,
                                "title",
                                "a\0b",
                                "code",
                                "two",
                                "hash",
                                "18446744073709551615",
                                "took",
                                "-01:30:00"))));
        assertThat(sink.rows("SELECT name, title, code, hash, took FROM t"))
                .containsExactly("null|a?b|two|18446744073709551615|-01:30:00");
    }

    @Test
    void aTableWithRulesIsNamedRatherThanRetried() throws Exception {
        sink.execute(
                "CREATE TABLE t (id int PRIMARY KEY)",
                "CREATE TABLE u (id int)",
                "CREATE RULE r AS ON INSERT TO t DO ALSO INSERT INTO u VALUES (new.id)");
        assertThatThrownBy(() -> task().put(List.of(change("c", Map.of("id", 1)))))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("DROP RULE");
    }

    private JdbcSinkTask task(String... more) {
        return sink.task(Stream.concat(Stream.of("insert.mode", "upsert", "pk.mode", "record_key"), Stream.of(more))
                .toArray(String[]::new));
    }

    private SinkRecord change(String operation, Map<String, Object> after) {
        return sink.record(
                "t",
                after == null ? null : Map.of("id", after.get("id")),
                SinkFixture.fields("op", operation, "source", Map.of("connector", "postgresql"), "after", after));
    }
}
