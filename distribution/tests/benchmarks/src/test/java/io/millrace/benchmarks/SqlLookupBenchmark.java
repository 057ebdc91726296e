package io.millrace.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looks up random keys with pgbench, by turns in a table of PostgreSQL and in a materialized view of that table. */
class SqlLookupBenchmark {

    private static final int ROWS = Integer.getInteger("millrace.sql.lookup.rows", 1_000_000);
    private static final int SECONDS = Integer.getInteger("millrace.sql.lookup.seconds", 5);
    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final int WARM_UP_SECONDS = 30;
    private static final Pattern RATE = Pattern.compile("tps = ([\\d.]+)");

    @TempDir
    Path directory;

    @Test
    void run() throws Exception {
        int port = Millrace.freePort();
        Files.writeString(
                directory.resolve("lookup.sql"),
                "\\set id random(1, " + ROWS + ")\nSELECT balance FROM accounts WHERE id = :id;\n");
        try (EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"));
                SqlConnection postgres = SqlConnection.to(server, "postgres");
                Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            postgres.run("CREATE TABLE accounts (id int PRIMARY KEY, branch int, balance int, owner text)");
            postgres.run("INSERT INTO accounts SELECT i, i % 100, i % 9973, md5(i::text) FROM generate_series(1, "
                    + ROWS + ") i");
            postgres.run("VACUUM ANALYZE accounts");
            sql.jdbc().setNetworkTimeout(Runnable::run, 0);
            sql.run("CREATE SOURCE bank FROM 'postgresql://postgres@127.0.0.1:" + server.port() + "/postgres'");
            sql.run("CREATE MATERIALIZED VIEW accounts AS TABLE bank.accounts");
            String last = "SELECT * FROM accounts WHERE id = " + ROWS;
            long start = System.nanoTime();
            assertThat(sql.run(last)).isEqualTo(postgres.run(last));
            System.out.printf("%d rows: the first lookup took %.1f s%n", ROWS, (System.nanoTime() - start) / 1e9);
            for (String protocol : List.of("simple", "prepared")) {
                pgbench(port, protocol, WARM_UP_SECONDS);
                pgbench(server.port(), protocol, SECONDS);
                for (int round = 0; round < ROUNDS; round++) {
                    Duration before = cpu(node);
                    double own = pgbench(port, protocol, SECONDS);
                    double micros = cpu(node).minus(before).toNanos() / 1e3 / (own * SECONDS);
                    double other = pgbench(server.port(), protocol, SECONDS);
                    System.out.printf(
                            "%s: %.0f lookups/s at %.0f µs of CPU each, PostgreSQL %.0f, ratio %.2f%n",
                            protocol, own, micros, other, own / other);
                }
            }
        }
    }

    private static Duration cpu(Millrace node) {
        return ProcessHandle.of(node.pid())
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow();
    }

    /** Returns the lookups per second of four clients. */
    private double pgbench(int port, String protocol, int seconds) throws IOException, InterruptedException {
        String command = "pgbench -n -f lookup.sql -c 4 -M %s -T %d -h 127.0.0.1 -p %d -U postgres postgres";
        Process process = new ProcessBuilder(
                        command.formatted(protocol, seconds, port).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        Matcher rate = RATE.matcher(output);
        assertThat(process.waitFor() == 0 && rate.find()).as(output).isTrue();
        return Double.parseDouble(rate.group(1));
    }
}
