package io.millrace.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.catalog.Command;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The expected values are PostgreSQL's. */
class SearchPathTest {

    private final MemoryBackend backend = new MemoryBackend();
    private final Session session = backend.session();

    private List<String> lines(String sql) {
        return MemoryBackend.lines(session, sql);
    }

    @BeforeEach
    void createTablesOfOneName() {
        lines("create table t (n int); create table \"Shop\".t (n int, at timestamp); insert into t values (1);"
                + " insert into \"Shop\".t values (2, '2024-01-01')");
    }

    @Test
    void theFirstSchemaWithTheNameWins() {
        lines("create view own as table t; set search_path = missing, \"Shop\", public");
        assertThat(lines("show search_path")).containsExactly("missing, \"Shop\", public");
        assertThat(lines("insert into t values (3); select sum(n), (table own) from t"))
                .containsExactly("5|1");
        assertThat(lines("create table u (n int); table \"Shop\".u")).isEmpty();
        assertThat(lines("drop table t; table t")).containsExactly("1");
        lines("set search_path = ''");
        assertThatThrownBy(() -> lines("table t")).hasMessageStartingWith("relation \"t\" does not exist");
        assertThatThrownBy(() -> lines("create table v (n int)")).hasMessageContaining("no schema");
        assertThat(lines("drop table if exists t; reset search_path; table t")).containsExactly("1");
    }

    /** PostgreSQL would try to create the table in pg_catalog, and fail. */
    @Test
    void createPassesOverTheSystemCatalog() {
        assertThat(lines("set search_path = pg_catalog, public; create table u (n int); table public.u"))
                .isEmpty();
    }

    @Test
    void aStoredQueryNamesItsSchemas() {
        lines("set search_path = 'Shop'; create materialized view m as (with c as (table t) select '😀' e, t.n"
                + " from\"t\", c, tumble(t, at, '1 day') a, table(tumble(table t, descriptor(at), '1 day')) b)");
        assertThat(((Command.CreateMaterializedView) backend.lastCommand()).text())
                .isEqualTo(
                        "create materialized view \"Shop\".m as (with c as (table \"Shop\".t) select '😀' e, t.n from"
                                + " \"Shop\".\"t\", c, tumble(\"Shop\".t, at, '1 day') a, table(tumble(table \"Shop\".t,"
                                + " descriptor(at), '1 day')) b)");
        assertThat(lines("create view v as select n from t; reset search_path; table \"Shop\".v"))
                .containsExactly("2");
    }
}
