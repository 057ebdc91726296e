package io.millrace.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.plan.PlanJson;
import io.millrace.sql.plan.PlanText;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What cannot be compared with PostgreSQL: limits, plans, windows over time, and secrets. */
class SessionTest {

    private final MemoryBackend backend = new MemoryBackend();
    private final MemoryPool pool = new MemoryPool(2 << 20);
    private final Session session =
            new Session(backend, new Caller(null, "127.0.0.1"), new SqlLimits(1, 1 << 20, pool));

    private List<String> lines(String sql) {
        return MemoryBackend.lines(session, sql);
    }

    private SqlException error(String sql) {
        return catchThrowableOfType(SqlException.class, () -> lines(sql));
    }

    @Test
    void aQueryThatNeedsTooMuchMemoryFailsAndReturnsIt() {
        String rows = " from generate_series(1, 1000000) g";
        for (String sql : List.of(
                "select g" + rows + " order by 1",
                "select distinct g" + rows,
                "select count(distinct g)" + rows,
                "select array_agg(g)" + rows,
                "select rank() over ()" + rows,
                "select 1" + rows + " join (select g h" + rows + ") s on g = h")) {
            assertThat(error(sql).state()).as(sql).isEqualTo(SqlState.OUT_OF_MEMORY);
            assertThat(pool.used()).isZero();
        }
        assertThat(lines("select g from generate_series(1, 100000) g order by 1 desc limit 2"))
                .containsExactly("100000", "99999");
    }

    @Test
    void valuesAndRowsHaveALargestSize() {
        for (String value : List.of(
                "repeat('x', 2000000000)",
                "lpad('x', 2000000000)",
                "replace(repeat('x', 9000), 'x', repeat('y', 9000))",
                "repeat('x', 6000000), repeat('y', 6000000), repeat('z', 6000000)",
                "regexp_replace(repeat('x', 200), '', repeat('y', 100000), 'g')")) {
            assertThat(error("select " + value).state()).as(value).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
        }
        assertThat(error("select 'x' ~ '((a{200}){200}){200}'").state()).isEqualTo(SqlState.INVALID_REGULAR_EXPRESSION);
        assertThat(error("select 10.0 ^ 999999999").state()).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);
    }

    @Test
    void deepOrExponentialStatementsAreRejected() {
        String doubling = IntStream.range(0, 40)
                .mapToObj(i -> ", t%d as (table t%d union all table t%d)".formatted(i + 1, i, i))
                .collect(Collectors.joining());
        for (String sql : List.of(
                "select " + "(".repeat(2000) + "1" + ")".repeat(2000),
                "select 1" + " + 1".repeat(2000),
                "select " + "not ".repeat(2000) + "true",
                "select " + "- ".repeat(2000) + "1",
                "select 1" + " union select 1".repeat(500),
                "with t0 as (select 1)" + doubling + " table t40",
                "select " + "(".repeat(40) + "true" + " between true and true)".repeat(40))) {
            assertThat(error(sql).state()).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
        }
        assertThat(lines("select " + "(".repeat(90) + "1" + " + 1)".repeat(90))).containsExactly("91");
    }

    @Test
    void anErrorHasThePositionOfItsCause() {
        assertThat(error("select 1; select '€', nothing").position()).isEqualTo(23);
        assertThat(error("select 1 from from").position()).isEqualTo(15);
        assertThat(error("alter table t add c int")).hasMessage("ALTER TABLE ... ADD is not supported");
        assertThat(error("create materialized view v as select 1 a, random() b"))
                .satisfies(e -> assertThat(e.position()).isEqualTo(43))
                .hasMessageContaining("materialized view");
    }

    @Test
    void anUnknownNameSuggestsTheNearest() {
        lines("create table orders (id int primary key, \"userId\" int, amount int)");
        Map.of(
                        "table ordres", "orders",
                        "table shop.orders", "public.orders",
                        "table columns", "information_schema.columns",
                        "select userId from orders", "userId",
                        "select (select o.amuont) from orders o", "amount",
                        "with recent as (select 1) table recnet", "recent",
                        "update orders set amont = 1", "amount",
                        "select colaesce(1, 2)", "coalesce",
                        "select 1::interger", "integer",
                        "set statment_timeout = 1", "statement_timeout")
                .forEach(
                        (sql, name) -> assertThat(error(sql)).hasMessageEndingWith("; did you mean \"" + name + "\"?"));
        for (String sql : List.of("table payments", "select x from orders", "select lower(1)")) {
            assertThat(error(sql)).hasMessageEndingWith("does not exist");
        }
    }

    @Test
    void passwordsAreInNoMessageAndNoStoredText() {
        String source =
                "create source s from 'postgresql://ann:hun''ter/2 @x@db/shop' with (\"database.password\" = $$hun,"
                        + " ter$$)";
        lines(source);
        Command.CreateSource command = (Command.CreateSource) backend.lastCommand();
        assertThat(command.url()).isEqualTo("postgresql://ann:hun'ter/2 @x@db/shop");
        assertThat(command.text())
                .isEqualTo(
                        "create source s from 'postgresql://ann:****@db/shop' with (\"database.password\" = '****')");
        for (String sql : List.of(
                "create source s 'postgresql://ann:hunter@db/shop'",
                "create source s from \"postgresql://ann:hunter@db\"",
                "select 'postgresql://ann:hunter@db'::int",
                "create source s from 'postgresql://ann:hunter@db")) {
            SqlException shown = Errors.forClient(error(sql), sql);
            assertThat(shown.getMessage()).doesNotContain("hunter");
            assertThat(shown.position()).as("psql would print the line").isZero();
        }
        assertThat(lines("explain select u from unnest('{a}'::text[]) u where u = 'postgresql://ann:hunter@db'")
                        .toString())
                .contains("ann:****@db");
    }

    @Test
    void conditionsReachTheScanAndJoinsAvoidCrossProducts() {
        lines("create table a (id int, at timestamp); create table b (id int, c int); create table c (id int, unused"
                + " text)");
        lines("select * from (select id + 1 n, at from a) s where at >= '1970-01-01'::timestamp + interval '1"
                + " second' and n > 0");
        assertThat(backend.lastBounds()).containsExactly(new ScanBound("at", ">=", 1_000_000L));
        assertThat(String.join("\n", lines("explain select a.at from a, c, b where a.id = b.id and b.c = c.id")))
                .contains("Hash inner join", "Scan c (id)")
                .doesNotContain("Nested loop");
    }

    @Test
    void timeWindowsHoldTheirStartAndNotTheirEnd() {
        lines("create table e (k int, at timestamp); insert into e values (1, '2024-01-01 00:00'), (1, '2024-01-01"
                + " 00:04'), (1, '2024-01-01 00:09'), (2, '2024-01-01 00:05'), (3, null)");
        String counts = "select window_start::time, window_end::time, count(*) from %s group by 1, 2 order by 1";
        assertThat(lines(counts.formatted("table(tumble(table e, descriptor(at), interval '5' minute))")))
                .containsExactly("00:00:00|00:05:00|2", "00:05:00|00:10:00|2");
        assertThat(lines(counts.formatted("hop(e, at, '5 min', '10 min')")))
                .containsExactly("00:00:00|00:10:00|4", "00:05:00|00:15:00|2", "23:55:00|00:05:00|2");
        assertThat(lines(counts.formatted("session(e, at, '5 min', k)")))
                .containsExactly("00:00:00|00:09:00|2", "00:05:00|00:10:00|1", "00:09:00|00:14:00|1");
    }

    @Test
    void aSettingIsHonouredOrRejected() {
        assertThat(lines("set time zone 'Asia/Kolkata'; select timestamptz 'epoch'"))
                .containsExactly("1970-01-01 05:30:00+05:30");
        assertThat(lines("begin; set timezone = -3; rollback; show time zone")).containsExactly("Asia/Kolkata");
        assertThat(error("set datestyle = german").state()).isEqualTo(SqlState.CANNOT_CHANGE_PARAMETER);
        assertThat(error("set work_mem = 1").state()).isEqualTo(SqlState.UNDEFINED_OBJECT);
        assertThat(error("set statement_timeout = 1; select count(*) from generate_series(1, 9000000000000)")
                        .state())
                .isEqualTo(SqlState.QUERY_CANCELED);
    }

    @Test
    void aPlanStoredByThisReleaseKeepsItsMeaning() {
        String stored = """
            {"version": 1, "root": {"node": "Filter", "condition": {"node": "Call", "type": "bool", "function": "<", "arguments": [
              {"node": "Column", "index": 0, "type": "numeric(6,2)"}, {"node": "Literal", "type": "numeric", "value": "2.50"}]},
             "input": {"node": "Scan", "relation": {"schema": "public", "name": "t"}, "columns": [
              {"name": "d", "type": "numeric(6,2)", "nullable": true, "hidden": false, "defaultValue": null}]}}}\
            """;
        assertThat(PlanText.lines(PlanJson.read(stored))).containsExactly("Filter (d < 2.50)", "  Scan t (d)");
        assertThat(PlanJson.write(PlanJson.read(stored)))
                .isEqualTo(Jsonb.parse(stored).toString());
        assertThatThrownBy(() -> PlanJson.read(stored.replace("\"version\": 1", "\"version\": 2")))
                .hasMessageContaining("upgrade the node");
    }
}
