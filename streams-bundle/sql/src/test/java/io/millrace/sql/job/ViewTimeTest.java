package io.millrace.sql.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What PostgreSQL cannot judge about time: the state that expires, lookup joins, and when windows close. */
class ViewTimeTest {

    private static final List<Column> COLUMNS = List.of(
            new Column("id", SqlType.INT4), new Column("s", SqlType.TEXT), new Column("at", SqlType.TIMESTAMPTZ));

    @TempDir
    Path directory;

    private SimulatedCluster cluster;

    @BeforeEach
    void declareTopics() {
        cluster = new SimulatedCluster(new Random(1), new StateSpace(directory, Long.MAX_VALUE));
        TableDefinition.Watermark watermark = new TableDefinition.Watermark("at", 0);
        cluster.declare(
                "events",
                new TopicFormat("events", TopicFormat.Envelope.NONE, List.of(), false, Map.of(), watermark),
                COLUMNS,
                2);
        cluster.declare(
                "captured",
                new TopicFormat(
                        "captured", TopicFormat.Envelope.DEBEZIUM, COLUMNS.subList(0, 1), false, Map.of(), null),
                COLUMNS,
                1);
    }

    private static String row(int id, String text, Object time) {
        return "{\"id\":" + id + ",\"s\":\"" + text + "\",\"at\":\"" + time + "\"}";
    }

    private void event(int id, Object time) {
        cluster.append("events", id % 2, null, row(id, "", time).getBytes(UTF_8));
    }

    private void change(int id, String text) {
        cluster.append("captured", 0, null, ("{\"after\":" + row(id, text, now()) + ",\"op\":\"u\"}").getBytes(UTF_8));
    }

    private Instant now() {
        return Instant.ofEpochMilli(cluster.now());
    }

    private void pass(Duration time) {
        cluster.advanceClock(time.toMillis());
        cluster.settle(0);
    }

    @Test
    void expiredRowsLeaveNoStateInTheSourceOrInLaterOperators() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT s, max(id) FROM captured"
                + " WHERE at > now() - interval '1 hour' GROUP BY 1");
        pass(Duration.ZERO);
        long empty = cluster.stateEntries("v");
        for (int id = 0; id < 50; id++) {
            change(id, "group " + id % 3);
        }
        cluster.settle(0.1);
        pass(Duration.ofMinutes(60).minusMillis(1));
        assertThat(cluster.rows("v")).hasSize(3);

        pass(Duration.ofMillis(1));
        assertThat(cluster.rows("v")).isEmpty();
        assertThat(cluster.stateEntries("v")).isEqualTo(empty);
    }

    @Test
    void anExpiredRowReturnsWithTheLargeValueThatItsUpdateLacks() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT length(s) FROM captured WHERE at >= current_date");
        change(1, "x".repeat(5000));
        pass(Duration.ofDays(1));
        assertThat(cluster.rows("v")).isEmpty();

        change(1, "__debezium_unavailable_value");
        cluster.settle(0);
        assertThat(cluster.rows("v")).containsExactly("5000");
    }

    @Test
    void aRowIsBadOnlyWhileItsExpressionFails() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT 6 / (current_date - at::date) FROM captured");
        change(1, "");
        cluster.settle(0);
        assertThat(cluster.problems("v").badRows()).isEqualTo(1);

        pass(Duration.ofDays(2));
        assertThat(cluster.problems("v").badRows()).isZero();
        assertThat(cluster.rows("v")).containsExactly("3");
    }

    @Test
    void aLookupJoinSeesTheLoadedTableOnceAndKeepsNoStreamRows() {
        for (int id = 0; id < 200; id++) {
            change(id, "old");
        }
        event(198, now());
        event(199, now());
        event(200, now());
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT e.id, c.s FROM events e"
                + " LEFT JOIN captured FOR SYSTEM_TIME AS OF now() c ON c.id = e.id");
        cluster.settle(0.1);
        long state = cluster.stateEntries("v");
        change(199, "new");
        event(199, now());
        cluster.settle(0.1);

        assertThat(cluster.rows("v")).containsExactly("198|old", "199|new", "199|old", "200|null");
        assertThat(cluster.stateEntries("v")).isEqualTo(state);
    }

    @Test
    void aDayInBerlinClosesAtLocalMidnightAfter25Hours() {
        cluster.execute("CREATE MATERIALIZED VIEW v AS SELECT window_start, window_end, count(*)"
                + " FROM tumble(events, at, interval '1 day', 'Europe/Berlin') GROUP BY 1, 2 EMIT ON WINDOW CLOSE");
        for (String time : List.of("2026-10-24T22:00:00Z", "2026-10-25T22:30:00Z", "2026-10-25T22:59:59Z")) {
            event(0, time);
            event(1, time);
            cluster.settle(0);
        }
        assertThat(cluster.rows("v")).isEmpty();

        event(0, "2026-10-25T23:00:00Z");
        event(1, "2026-10-25T23:00:00Z");
        cluster.settle(0);
        assertThat(cluster.rows("v")).containsExactly("2026-10-24 22:00:00+00|2026-10-25 23:00:00+00|6");
    }

    @Test
    void theClockClosesTheLastWindowOfAnIdleSourceOnlyOnRequest() {
        String query = " AS SELECT count(*) FROM tumble(events, at, interval '1 minute') GROUP BY window_end"
                + " EMIT ON WINDOW CLOSE";
        cluster.execute("CREATE MATERIALIZED VIEW waiting" + query);
        cluster.idleAdvance = true;
        cluster.execute("CREATE MATERIALIZED VIEW closing" + query);
        event(0, now());
        pass(Duration.ZERO);
        pass(Duration.ofSeconds(59));
        assertThat(cluster.rows("closing")).isEmpty();

        pass(Duration.ofSeconds(2));
        assertThat(cluster.rows("closing")).containsExactly("1");
        assertThat(cluster.rows("waiting")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT id, now() FROM captured | plain view
            SELECT max(now() - at) FROM captured | plain view
            SELECT id FROM captured WHERE extract(second FROM now()) = id | one side of a comparison
            SELECT 1 FROM events e LEFT JOIN captured c ON c.at > now() - e.id * interval '1 day' | inner join
            SELECT 1 FROM captured c JOIN events FOR SYSTEM_TIME AS OF now() e USING (id) | plain join
            SELECT 1 FROM events e JOIN captured FOR SYSTEM_TIME AS OF e.at c USING (id) | AS OF now()
            SELECT 1 FROM events e JOIN captured FOR SYSTEM_TIME AS OF now() c ON c.at < now() | WHERE
            SELECT 1 FROM tumble(events, at, interval '1 hour', 'Europe/Berlin') | whole days
            """)
    void otherUsesOfTheTimeAreRejectedWithTheFix(String query, String fix) {
        assertThatThrownBy(() -> cluster.execute("CREATE MATERIALIZED VIEW v AS " + query))
                .hasMessageContaining(fix);
    }
}
