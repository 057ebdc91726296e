package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Captures random MariaDB transactions into PostgreSQL, and from there into a SQLite file and a second MariaDB
 * database, while the node and MariaDB are killed and connections are reset. In the end all four must be equal.
 * {@code -Dmillrace.ledger.mixed=N} sets the number of faults, and {@code -Dseed=} repeats a run. Debezium's connector
 * comes from the user's Maven repository, as docs/build/capture.md describes.
 */
@Tag(Suite.FAULTS)
class MixedLedgerIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    private enum Fault {
        NODE_KILLED,
        MARIADB_KILLED,
        CONNECTIONS_CUT
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final int port = Millrace.freePort();
    private Millrace millrace;

    @Test
    @Timeout(36_000)
    void threeKindsOfDatabaseStayEqualThroughKillsAndConnectionResets() throws Exception {
        long seed = Seed.get();
        System.out.println("-Dseed=" + seed);
        Random random = new Random(seed);
        try (MySqlServer maria = MySqlServer.startMariaDb(directory);
                EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                CutProxy proxy = CutProxy.to(postgres.port())) {
            maria.run("CREATE DATABASE shop", "CREATE DATABASE back");
            String source = "jdbc:mariadb://" + maria.address() + "/shop?user=root";
            List<String> copies = List.of(
                    "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?user=postgres",
                    "jdbc:sqlite:" + directory.resolve("copy.db"),
                    source.replace("/shop", "/back"));
            millrace = Millrace.startOn(port, directory.resolve("data"));
            try (Payments payments = Payments.start(source, seed)) {
                connect(maria, proxy, copies);
                for (int i = 0; i < Integer.getInteger("millrace.ledger.mixed", 3); i++) {
                    Set<String> before = Payments.rows(copies.getLast());
                    millrace.await(
                            "changes in the last copy",
                            TIMEOUT,
                            () -> !Payments.rows(copies.getLast()).equals(before));
                    if (i % 3 == 0) {
                        payments.addColumn();
                    }
                    inject(Fault.values()[random.nextInt(Fault.values().length)], maria, proxy);
                }
                assertThat(payments.stop()).as("failures of the application").isEmpty();
                assertEqual(Payments.rows(source), copies);
            } finally {
                millrace.close();
            }
        }
    }

    private void inject(Fault fault, MySqlServer maria, CutProxy proxy) throws Exception {
        System.out.println(fault);
        switch (fault) {
            case NODE_KILLED -> {
                millrace.kill();
                millrace = Millrace.startOn(port, directory.resolve("data"));
            }
            case MARIADB_KILLED -> maria.crash();
            case CONNECTIONS_CUT -> proxy.cut();
        }
    }

    private static void assertEqual(Set<String> rows, List<String> copies) {
        assertThat(rows).isNotEmpty();
        for (String copy : copies) {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!Payments.rows(copy).equals(rows) && System.nanoTime() < deadline) {
                Pause.aMoment();
            }
            assertThat(Payments.rows(copy)).as(copy).containsExactlyInAnyOrderElementsOf(rows);
        }
        System.out.println(rows.size() + " rows are equal in all databases");
    }

    private void connect(MySqlServer maria, CutProxy proxy, List<String> copies) throws Exception {
        millrace.awaitPlugin("jdbc");
        millrace.awaitPlugin("cdc");
        Result installed = Millrace.command(
                TIMEOUT,
                "plugin",
                "install",
                "mvn:io.debezium:debezium-connector-mariadb:3.8.0.Final",
                "--data",
                directory.resolve("data").toString());
        assertThat(installed.exitCode()).as(installed.output()).isZero();
        millrace.sendFile("POST", "/plugins?filename=sqlite.jar", LedgerIT.driver(copies.get(1)));
        millrace.send("PUT", "/connectors/from-mariadb/config", """
            {"connector.class": "io.millrace.cdc.binlog.BinlogSourceConnector", "topic.prefix": "maria", "database.url": "mariadb://root@%s/shop"}\
            """.formatted(maria.address()));
        sink("to-postgres", "maria.shop.payments", copies.getFirst());
        millrace.await(
                "the table in PostgreSQL",
                TIMEOUT,
                () -> !Payments.rows(copies.getFirst()).isEmpty());
        millrace.send("PUT", "/connectors/from-postgres/config", """
            {"connector.class": "io.millrace.cdc.CdcSourceConnector", "topic.prefix": "pg", "database.url": "postgresql://postgres@127.0.0.1:%d/postgres"}\
            """.formatted(proxy.port()));
        sink("to-sqlite", "pg.public.payments", copies.get(1));
        sink("to-mariadb", "pg.public.payments", copies.getLast());
    }

    private void sink(String name, String topic, String url) throws Exception {
        millrace.send("PUT", "/connectors/" + name + "/config", """
            {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "topics": "%s", "connection.url": "%s", "table.name.format": "payments", "insert.mode": "upsert",
             "pk.mode": "record_key", "delete.enabled": "true", "auto.create": "true", "auto.evolve": "true"}\
            """.formatted(topic, url));
    }
}
