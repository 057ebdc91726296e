package io.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.state.Bags;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What PostgreSQL cannot judge: late rows, bad rows, the size of state, and stored plans. */
class ViewTaskTest {

    private static final List<Column> COLUMNS = List.of(
            new Column("id", SqlType.INT4),
            new Column("n", SqlType.NUMERIC),
            new Column("s", SqlType.TEXT),
            new Column("ts", SqlType.TIMESTAMP));
    private static final String COUNTS =
            "CREATE MATERIALIZED VIEW v AS SELECT window_start::time, count(*) FROM tumble(events, ts, interval '1"
                    + " minute') GROUP BY window_start";

    @TempDir
    Path directory;

    private SimulatedCluster cluster;

    @BeforeEach
    void declareTopics() {
        cluster = new SimulatedCluster(new Random(1), new StateSpace(directory, Long.MAX_VALUE));
        cluster.declare(
                "events",
                new TopicFormat(
                        "events",
                        TopicFormat.Envelope.NONE,
                        List.of(),
                        false,
                        Map.of(),
                        new TableDefinition.Watermark("ts", 0)),
                COLUMNS,
                2);
        cluster.declare(
                "captured",
                new TopicFormat(
                        "captured", TopicFormat.Envelope.DEBEZIUM, COLUMNS.subList(0, 1), false, Map.of(), null),
                COLUMNS,
                1);
    }

    private void event(int partition, String time) {
        cluster.append("events", partition, null, ("{\"id\":1,\"ts\":\"2026-01-01 " + time + "\"}").getBytes(UTF_8));
        cluster.settle(0);
    }

    private void change(String after) {
        cluster.append(
                "captured", 0, null, ("{\"after\":" + after.replace('\'', '"') + ",\"op\":\"u\"}").getBytes(UTF_8));
        cluster.settle(0.3);
    }

    @Test
    void aRowIsLateOnlyOnceAllPartitionsHavePassedItsWindow() {
        cluster.execute(COUNTS);
        event(0, "10:00:10");
        event(0, "10:01:00");
        event(1, "10:00:20");
        event(1, "10:01:00");
        event(1, "10:00:59");

        assertThat(cluster.rows("v")).containsExactly("10:00:00|2", "10:01:00|2");
        assertThat(cluster.problems("v").lateRows()).isEqualTo(1);
    }

    @Test
    void aRecordFromTheFutureMakesNoRowLate() {
        cluster.execute(COUNTS);
        for (int partition = 0; partition < 2; partition++) {
            cluster.append("events", partition, null, "{\"ts\":\"2099-01-01 12:00:00\"}".getBytes(UTF_8));
        }
        cluster.settle(0);
        event(0, "10:00:10");

        assertThat(cluster.rows("v")).containsExactly("10:00:00|1", "12:00:00|2");
    }

    @Test
    void retractingARowThatTheStateLacksIsAFailure() {
        try (State state = new State(cluster.space(), null)) {
            assertThatThrownBy(() -> new Bags(state).add(State.group(0, 0), Bags.Copies.of(new Object[] {1L}, -1)))
                    .hasMessageContaining("negative row count");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ts AT TIME ZONE 'CET'", "to_date(s, 'DD Mon YYYY')", "s ~ 'a(?=b)'"})
    void aConstantThatFailsForEveryRowIsRejected(String expression) {
        cluster.execute(
                "CREATE MATERIALIZED VIEW fine AS SELECT ts AT TIME ZONE s, to_date(s, 'DD.MM.YYYY'), s ~ s FROM events");

        assertThatThrownBy(() -> cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT " + expression + " FROM events"))
                .hasMessageMatching(".*not (supported|recognized).*");
    }

    @Test
    void theNumberOfHoppingWindowsVariesIfTheSlideDoesNotDivideTheSize() {
        cluster.execute(
                "CREATE MATERIALIZED VIEW v AS SELECT window_start::time, count(*) FROM hop(events, ts, interval"
                        + " '2 minutes', interval '3 minutes') GROUP BY window_start");
        event(0, "10:00:59");
        event(0, "10:01:00");
        event(0, "10:00:00");

        assertThat(cluster.rows("v")).containsExactly("09:58:00|2", "10:00:00|3");
    }

    @Test
    void denseSessionsEndAtEachPauseOfTheGap() {
        cluster.execute(
                "CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM session(events, ts, interval '1 second', id)"
                        + " GROUP BY window_start, window_end EMIT ON WINDOW CLOSE");
        List<String> counts = new ArrayList<>();
        LocalDateTime time = LocalDateTime.of(2026, 1, 1, 10, 0, 0, 1_000_000);
        for (int count = 30; count < 200; count += 11) {
            for (int i = 1; i <= count; i++) {
                cluster.append("events", i % 2, null, ("{\"id\":1,\"ts\":\"" + time + "\"}").getBytes(UTF_8));
                time = time.plus(Duration.ofMillis(i == count ? 1000 : i % 70 == 0 ? 999 : 10));
            }
            counts.add(Integer.toString(count));
        }
        event(0, "11:00:00");
        event(1, "11:00:00");

        assertThat(cluster.rows("v")).containsExactlyInAnyOrderElementsOf(counts);
    }

    @Test
    void distinctValuesAreCountedAndForgottenWhenABatchHasMoreThanItHolds() {
        cluster.execute(
                "CREATE MATERIALIZED VIEW v AS SELECT i % 2, count(DISTINCT i), count(DISTINCT i / 10) tens FROM"
                        + " (SELECT window_end, generate_series(1, 30000) i FROM tumble(events, ts, interval '1 minute')"
                        + " WHERE ts < '2026-01-01 11:00') w GROUP BY 1, window_end EMIT ON WINDOW CLOSE");
        event(0, "10:00:00");
        event(0, "10:00:01");
        event(0, "11:00:00");
        event(1, "11:00:00");

        assertThat(cluster.rows("v")).containsExactlyInAnyOrder("0|15000|3001", "1|15000|3000");
        assertThat(cluster.stateEntries("v")).isLessThan(5);
    }

    @Test
    void anIdlePartitionHoldsWindowsOpenOnlyForTheTimeout() {
        cluster.execute(COUNTS + " EMIT ON WINDOW CLOSE");
        event(0, "10:00:10");
        event(0, "10:05:00");
        assertThat(cluster.rows("v")).isEmpty();

        for (int period = 0; period < 2; period++) {
            cluster.advanceClock(1000);
            cluster.settle(0);
        }

        assertThat(cluster.rows("v")).containsExactly("10:00:00|1");
    }

    @Test
    void aBacklogAfterALongPauseMakesNoRowLate() {
        cluster.execute(COUNTS);
        for (int period = 0; period < 5; period++) {
            cluster.advanceClock(1000);
            cluster.settle(0);
        }
        event(0, "12:00:00");
        cluster.advanceClock(1000);
        cluster.settle(0);
        event(1, "10:00:00");

        assertThat(cluster.rows("v")).containsExactly("10:00:00|1", "12:00:00|1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT window_end, count(DISTINCT ts) FROM hop(events, ts, interval '1 minute', interval '2 minutes')"
                        + " GROUP BY 1",
                "SELECT window_end, count(*) FROM session(events, ts, interval '1 second', id) GROUP BY 1",
                "SELECT x.ts FROM events x LEFT JOIN events y ON x.id = y.id AND y.ts BETWEEN x.ts AND x.ts + interval"
                        + " '1 minute'",
                "SELECT x.ts, y.ts other FROM events x JOIN events FOR SYSTEM_TIME AS OF x.ts y ON x.id = y.id"
            })
    void theWatermarkBoundsTheState(String query) {
        cluster.execute("CREATE MATERIALIZED VIEW v AS " + query);
        for (int minute = 0; minute < 100; minute++) {
            event(minute % 2, "1" + minute / 50 + ":" + (10 + minute % 50) + ":00");
        }

        assertThat(cluster.rows("v")).hasSizeGreaterThan(95);
        // A view without a key also counts the copies of each of its rows.
        assertThat(cluster.stateEntries("v")
                        - (cluster.dataflow("v").output().key() == null
                                        && !cluster.dataflow("v").output().appendOnly()
                                ? 100
                                : 0))
                .isBetween(1L, 25L);
    }

    @Test
    void aBadRowIsCountedUntilItIsCorrected() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT id, 6 / n::int AS quotient FROM captured");
        change("{'id':1,'n':2}");
        change("{'id':2,'n':3}");
        change("{'id':2,'n':'NaN?'}");
        change("{'id':3,'n':0}");
        assertThat(cluster.rows("v")).containsExactly("1|3");
        assertThat(cluster.problems("v")).isEqualTo(new Problems(0, 2, "22012: division by zero"));

        change("{'id':2,'n':1}");
        change("{'id':3,'n':6}");
        assertThat(cluster.rows("v")).containsExactly("1|3", "2|6", "3|1");
        assertThat(cluster.problems("v")).isEqualTo(Problems.NONE);
    }

    @Test
    void anUnchangedLargeValueKeepsItsContent() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT n, s FROM captured");
        change("{'id':1,'n':1,'s':'large'}");
        change("{'id':1,'n':2,'s':'__debezium_unavailable_value'}");

        assertThat(cluster.rows("v")).containsExactly("2|large");
    }

    @Test
    void aGroupIsSpelledAsOneOfItsCurrentRows() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT n, count(*), sum(DISTINCT n) FROM captured GROUP BY n");
        change("{'id':1,'n':1.0}");
        change("{'id':2,'n':1.000}");
        change("{'id':1,'n':2}");

        assertThat(cluster.rows("v")).containsExactly("1.000|1|1.000", "2|1|2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, now() FROM captured",
                "SELECT id, count(*) FROM events GROUP BY 1 EMIT ON WINDOW CLOSE",
                "SELECT x.id FROM events x JOIN captured FOR SYSTEM_TIME AS OF x.ts y ON x.id = y.id",
                "SELECT id FROM captured ORDER BY s::jsonb LIMIT 1"
            })
    void whatCannotBeMaintainedExactlyIsRejected(String query) {
        assertThatThrownBy(() -> cluster.execute("CREATE MATERIALIZED VIEW v AS " + query))
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.state()).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED));
    }

    @Test
    void aStepThatSkipsAnEventForALaterSnapshotDoesNotEndBeforeIt() {
        List<TableLayout.Field> fields = Exprs.map(
                COLUMNS,
                column -> new TableLayout.Field(
                        COLUMNS.indexOf(column), column.name(), column.type(), true, null, 0, null, null));
        SourceTable table = SourceTable.of(
                new TableLayout(1, RelationName.of("captured"), 0, Map.of(), fields, List.of(0), null),
                SourceTable.Phase.CURRENT);
        List<List<String>> results = new ArrayList<>();
        cluster.onResult = result -> results.add(cluster.rows("v", result.ends()));
        cluster.offer(new EpochRecord.Schema("captured", table));
        cluster.transactional = true;
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT sum(n) FROM captured");
        List<String> rows = List.of("{'id':1,'n':1}", "{'id':2,'renamed':2}", "{'id':1,'n':1}", "{'id':2,'n':2}");
        for (int i = 0; i < rows.size(); i++) {
            if (i == 2) {
                cluster.endEpoch(List.of("captured"));
                cluster.run(0, 20);
                cluster.offer(new EpochRecord.Schema("captured", table.with(new SourceTable.Offsets(0, 2, 4))));
            }
            cluster.append(
                    "captured", 0, null, Utils.utf8(("{'op':'u','after':" + rows.get(i) + "}").replace('\'', '"')));
        }
        cluster.endEpoch(List.of("captured"));
        cluster.settle(0);

        assertThat(results).containsExactly(List.of("3"));
    }
}
