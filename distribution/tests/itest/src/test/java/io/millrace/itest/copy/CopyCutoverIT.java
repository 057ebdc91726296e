package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cutover succeeds only if the application would find its data and its results in the target. */
@Tag(Suite.FAULTS)
class CopyCutoverIT extends CopyFixture {
    private static final String TABLE = "CREATE TABLE t (id int PRIMARY KEY, v int, w int UNIQUE)";

    @BeforeAll
    void start() throws Exception {
        startNode(Map.of());
    }

    @AfterEach
    void delete() throws Exception {
        deleteCopies();
    }

    @Test
    @Tag(Suite.E2E)
    void anOpenTransactionOfMariaDbPreventsTheCutover() throws Exception {
        anOpenTransactionPreventsTheCutover("mariadb", true);
    }

    @ParameterizedTest
    @CsvSource({"postgresql,true", "mysql,true", "mariadb,false"})
    void anOpenTransactionPreventsTheCutover(String kind, boolean mayLock) throws Exception {
        startCopy(kind, mayLock);
        try (Connection writer = source.connect();
                Statement statement = writer.createStatement()) {
            writer.setAutoCommit(false);
            for (String write : List.of("UPDATE t SET v = 5", "INSERT INTO t VALUES (2, 2, 2)")) {
                statement.execute(write);
                assertStillWritten();
                writer.commit();
            }
            statement.execute("SELECT * FROM t");
            assertCleanCutover();
        }
        assertThat(target.rows("SELECT id, v FROM t")).containsExactly("1|5", "2|2");
    }

    @ParameterizedTest
    @CsvSource({"mariadb,true", "mysql,true", "mariadb,false"})
    void aPreparedTransactionPreventsTheCutover(String kind, boolean mayLock) throws Exception {
        startCopy(kind, mayLock);
        source.run("XA START 'x'", "UPDATE t SET v = 5", "XA END 'x'", "XA PREPARE 'x'");
        try {
            assertStillWritten();
        } finally {
            source.run("XA COMMIT 'x'");
        }
        assertCleanCutover();
        assertThat(target.rows("SELECT v FROM t")).containsExactly("5");
    }

    @Test
    @Tag(Suite.E2E)
    void anAbandonedCutoverDoesNotHappenLater() throws Exception {
        startCopy("postgresql", true);
        try (Connection other = target.connect();
                Statement statement = other.createStatement()) {
            statement.execute("BEGIN; LOCK t");
            Process command = new ProcessBuilder(
                            Millrace.home().resolve("bin/millrace").toString(),
                            "copy",
                            "cutover",
                            source.name(),
                            "--url",
                            node.url())
                    .start();
            try {
                await(() -> status().at("/operation/state").asText(), "running");
            } finally {
                command.destroy();
            }
            await(() -> status().at("/operation/error").asText(), "the cutover was canceled");
        }

        node.send("PUT", "/connectors/" + source.name() + "/pause", null);
        await(this::taskStates, "[PAUSED, PAUSED]");
        assertThat(copy("cutover", source.name()).output()).contains("is paused", "the cutover was canceled");
        await(() -> status().at("/operation/error").asText(), "the cutover was canceled");
        node.send("PUT", "/connectors/" + source.name() + "/resume", null);
        source.run("UPDATE t SET v = 5");
        awaitRows("SELECT v FROM t", "5");
        assertThat(copy("cancel", source.name()).output()).contains("is not running a verify or a cutover");
        assertCleanCutover();
    }

    private String taskStates() {
        try {
            return node.get("/connectors/" + source.name() + "/status")
                    .get("tasks")
                    .findValuesAsText("state")
                    .toString();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    @Test
    void aSecondCutoverRepeatsTheWarningsAfterARestart() throws Exception {
        startCopy("postgresql", true);
        source.run("SELECT lo_create(0)");
        assertThat(copy("cutover", source.name()).exitCode()).isEqualTo(3);
        node.close();
        node = Millrace.start(directory.resolve("data"));
        awaitState("finished");

        Result second = copy("cutover", source.name());
        assertThat(second.output()).contains("large objects", "was already cut over");
        assertThat(second.exitCode()).isEqualTo(3);
    }

    @Test
    @Tag(Suite.E2E)
    void theTargetComputesInTheSourcesTimeZone() throws Exception {
        databases("postgresql", "postgresql");
        source.run("ALTER DATABASE " + source.name() + " SET timezone = 'Asia/Tokyo'", """
            SET timezone = 'Asia/Tokyo';
            CREATE TABLE t (at timestamptz PRIMARY KEY CHECK (at > '2020-01-01'), day date CHECK (day = at::date));
            CREATE FUNCTION day_of(timestamptz) RETURNS date IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1::date; END';
            CREATE INDEX ON t (day_of(at));
            INSERT INTO t VALUES ('2026-03-01 20:00Z', '2026-03-02');
            CREATE MATERIALIZED VIEW days AS SELECT min(at)::date FROM t
            """);
        assertThat(copy("create", source.name(), source.url(), target.url()).output())
                .contains("SET timezone = 'Asia/Tokyo'");
        awaitState("streaming");
        assertThat(run("verify").get("ready_for_cutover").asBoolean()).isFalse();
        source.run("SET timezone = 'Asia/Tokyo'", "INSERT INTO t VALUES ('2026-03-01 21:00Z', '2026-03-02')");
        target.run(
                "ALTER DATABASE " + target.name() + " SET timezone = 'Japan'",
                "ALTER DATABASE " + target.name() + " SET enable_seqscan = off");

        assertCleanCutover();
        assertThat(target.rows("TABLE days")).containsExactly("2026-03-02");
        assertThat(target.rows("SELECT count(*) FROM t WHERE day_of(at) = '2026-03-02'"))
                .containsExactly("2");
    }

    @Test
    void otherSettingsOfTheDatabaseAreWarnings() throws Exception {
        databases("postgresql", "postgresql");
        String alter = "ALTER DATABASE " + source.name();
        source.run(
                TABLE,
                alter + " SET search_path = app, public",
                alter + " SET app.key = 'hush'",
                alter + " SET work_mem = '9MB'",
                "REVOKE CONNECT ON DATABASE " + source.name() + " FROM PUBLIC",
                "CREATE DATABASE swedish TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'sv'");
        target = new CopiedDatabase(target.kind(), target.address(), "swedish");
        create();
        awaitState("streaming");

        assertThat(run("cutover").get("warnings").toString())
                .contains("search_path", "app.key", "REVOKE CONNECT", "sorts text by sv")
                .doesNotContain("work_mem", "hush");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPreparedTriggerThatTheSourceDropsDoesNotReturn(boolean cutover) throws Exception {
        databases("mariadb", "mariadb");
        for (CopiedDatabase side : List.of(source, target)) {
            side.run(
                    TABLE,
                    "CREATE TRIGGER dropped BEFORE INSERT ON t FOR EACH ROW SET NEW.v = 7",
                    "CREATE TRIGGER kept BEFORE INSERT ON t FOR EACH ROW SET NEW.w = 8",
                    "CREATE EVENT dropped ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM t");
        }
        create();
        awaitState("streaming");
        source.run("DROP TRIGGER dropped", "DROP EVENT dropped");
        assertThat(run(cutover ? "cutover" : "verify").get("warnings")).isEmpty();
        deleteCopies();

        assertThat(target.rows("INSERT INTO t VALUES (1, 1, 1) RETURNING v, w")).containsExactly("1|8");
        assertThat(target.rows("SHOW EVENTS")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mariadb"})
    void aCopyBackIsRefusedUntilTheCutover(String kind) throws Exception {
        startCopy(kind, true);
        assertThat(copy("create", "back", target.url(), source.url(), "--replace")
                        .output())
                .contains("was not created", "another copy still fills it");
        assertThat(copy("create", "onward", target.url(), database(kind).url(), "--check")
                        .exitCode())
                .isZero();

        assertCleanCutover();
        assertThat(copy("create", "back", target.url(), source.url(), "--replace")
                        .exitCode())
                .isZero();
        target.run("UPDATE t SET v = 5");
        await(() -> source.rows("SELECT v FROM t"), List.of("5"));
    }

    @Test
    void aTargetThatIsRestoredGetsItsChangesAgain() throws Exception {
        startCopy("postgresql", true);
        target.run("CREATE TABLE backup AS SELECT state, progress FROM millrace_copy.copies, millrace_copy.tables");
        source.run("UPDATE t SET v = 5");
        awaitRows("SELECT v FROM t", "5");

        target.run(
                "UPDATE millrace_copy.copies SET state = b.state FROM backup b; UPDATE millrace_copy.tables SET progress = b.progress FROM backup b; UPDATE t SET v = 1");
        awaitRows("SELECT v FROM t", "5");
    }

    private void startCopy(String kind, boolean mayLock) throws Exception {
        databases(kind, kind);
        source.run(TABLE, "INSERT INTO t VALUES (1, 1, 1)");
        if (!mayLock) {
            source.run(
                    "CREATE USER IF NOT EXISTS reader@'127.0.0.1'",
                    "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO reader@'127.0.0.1'");
        }
        create("source", mayLock ? source.url() : source.url().replace("root@", "reader@"));
        awaitState("streaming");
    }

    private void assertStillWritten() {
        assertThatThrownBy(() -> run("cutover")).hasMessageContainingAll("still being written", "transaction");
    }

    private void assertCleanCutover() throws Exception {
        JsonNode result = run("cutover");
        assertThat(result.get("cut_over").asBoolean()).as("%s", result).isTrue();
        assertThat(result.get("warnings")).isEmpty();
    }
}
