package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy does not harm its PostgreSQL source, and recovers from what happens there. */
@Tag(Suite.FAULTS)
class CopySourceIT extends CopyFixture {

    @BeforeAll
    void start() throws Exception {
        startNode(Map.of());
    }

    @BeforeEach
    void createDatabases() throws Exception {
        databases("postgresql", "postgresql");
    }

    @AfterEach
    void delete() throws Exception {
        deleteCopies();
    }

    @Test
    @Tag(Suite.E2E)
    void generatedColumnsDoNotBlockTheSourcesWriters() throws Exception {
        source.run(
                "CREATE TABLE t (id int PRIMARY KEY, loud text GENERATED ALWAYS AS (upper(note)) STORED, note text)",
                "ALTER TABLE t REPLICA IDENTITY FULL",
                "INSERT INTO t (id) VALUES (1), (2)");
        create();
        awaitState("streaming");
        target.run("INSERT INTO t (id, note) VALUES (9, 'no snapshot')");
        source.run("UPDATE t SET note = 'quiet'", "DELETE FROM t WHERE id = 2");
        awaitRows("SELECT loud FROM t ORDER BY 1", "NO SNAPSHOT", "QUIET");
        assertTopicLacks("QUIET");

        source.run("ALTER TABLE t ADD twice int GENERATED ALWAYS AS (id * 2) VIRTUAL");
        awaitStatus("virtual generated column twice");
        source.run("UPDATE t SET id = 3", "ALTER TABLE t REPLICA IDENTITY DEFAULT");
        awaitRows("SELECT twice FROM t", "6");
    }

    @Test
    void aPausedCopyClosesItsReplicationConnection() throws Exception {
        source.run(
                "CREATE TABLE t (id int PRIMARY KEY)",
                "ALTER DATABASE " + source.name() + " SET wal_sender_timeout = 0");
        create();
        awaitState("streaming");
        node.send("PUT", "/connectors/" + source.name() + "/pause", null);
        await(() -> source.rows("SELECT active FROM pg_replication_slots"), List.of("f"));

        source.run("INSERT INTO t VALUES (1)");
        node.send("PUT", "/connectors/" + source.name() + "/resume", null);
        awaitRows("TABLE t", "1");
        assertThat(status().findValuesAsText("snapshots")).containsOnly("0");
    }

    @Test
    void aDroppedPublicationReturnsAndAReadOnlySourceIsCutOver() throws Exception {
        source.run("CREATE TABLE t (id int PRIMARY KEY)");
        create();
        awaitState("streaming");
        source.run(
                "DROP PUBLICATION "
                        + source.rows("SELECT pubname FROM pg_publication").getFirst(),
                "INSERT INTO t VALUES (1)");
        awaitRows("SELECT * FROM t", "1");
        source.run(
                "INSERT INTO t VALUES (2)",
                "ALTER DATABASE " + source.name() + " SET default_transaction_read_only = on");
        awaitRows("SELECT * FROM t ORDER BY 1", "1", "2");
        awaitState("streaming");
        run("cutover");
        assertThat(source.rows("SELECT pubname FROM pg_publication")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SQL_ASCII", "WIN1252"})
    void anInvalidByteFailsOnlyItsTable(String encoding) throws Exception {
        target.run(
                "DROP DATABASE " + source.name() + " WITH (FORCE)",
                "CREATE DATABASE " + source.name() + " TEMPLATE template0 ENCODING " + encoding);
        source.run("CREATE TABLE bad (id int PRIMARY KEY, note text)", "CREATE TABLE good (LIKE bad INCLUDING ALL)");
        create();
        awaitState("streaming");
        source.run("INSERT INTO bad VALUES (1, chr(129))", "INSERT INTO good VALUES (1, 'é')");
        awaitStatus("0x81");
        awaitRows("SELECT note FROM good", "é");
        assertThat(run("verify").toString()).contains("public.good", "0x81");
        source.run("UPDATE bad SET note = 'mended'");
        awaitRows("SELECT note FROM bad", "mended");
        awaitState("streaming");
    }

    @Test
    void aRestoredSourceIsCopiedAgainAlthoughItsWalHasGrownPastThePosition() throws Exception {
        Path home = directory.resolve("restored");
        int port;
        try (EmbeddedPostgres server = EmbeddedPostgres.start(home)) {
            port = server.port();
            source = CopiedDatabase.create("postgresql", "127.0.0.1:" + port, "restored");
            source.run("CREATE TABLE t (id int PRIMARY KEY)");
            create();
            awaitState("streaming");
        }
        shell(home, "cp -a data saved");
        try (EmbeddedPostgres _ = EmbeddedPostgres.start(home, port)) {
            source.run("INSERT INTO t VALUES (1)");
            awaitRows("SELECT * FROM t", "1");
        }
        // A slot that has only fallen back causes no snapshot, which would remove this row.
        target.run("INSERT INTO t VALUES (9)");
        shell(home, "cp -a saved/pg_replslot data");
        try (EmbeddedPostgres _ = EmbeddedPostgres.start(home, port)) {
            source.run("INSERT INTO t VALUES (2)");
            awaitRows("SELECT * FROM t ORDER BY 1", "1", "2", "9");
        }
        shell(home, "rm -r data && mv saved data");
        try (EmbeddedPostgres unseen = EmbeddedPostgres.start(home)) {
            CopiedDatabase.create("postgresql", "127.0.0.1:" + unseen.port(), "filler")
                    .run("CREATE TABLE filler AS SELECT generate_series(1, 100000)");
        }
        try (EmbeddedPostgres _ = EmbeddedPostgres.start(home, port)) {
            source.run("INSERT INTO t VALUES (3)");
            awaitRows("SELECT * FROM t", "3");
            deleteCopies();
        }
    }

    private static void shell(Path home, String command) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", command)
                        .directory(home.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }
}
