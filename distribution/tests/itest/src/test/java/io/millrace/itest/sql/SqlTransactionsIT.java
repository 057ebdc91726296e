package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every state of a view or sink is PostgreSQL's at some commit, under random transactions, DDL and kills. */
@Tag(Suite.SEEDED)
class SqlTransactionsIT {

    @TempDir
    Path directory;

    private final int port = Millrace.freePort();
    private Millrace node;

    private void start() {
        node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    @Tag(Suite.E2E)
    void readersSeeOnlyCommits() throws Exception {
        run(Seed.get(), 8, 4);
    }

    @Test
    @Tag(Suite.SEARCH)
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void hundredsOfSeeds() throws Exception {
        run(Seed.get() * 1_000_000, Integer.getInteger("seeds", 500), 10);
    }

    /** Each pipeline gets several seeds, and a kill during one of them. */
    private void run(long firstSeed, int seeds, int seedsPerPipeline) throws Exception {
        start();
        int states = 0;
        try (SqlShop shop = new SqlShop(directory)) {
            for (int done = 0; done < seeds; done += seedsPerPipeline) {
                try (SqlConnection sql = SqlConnection.to(node, port);
                        SqlLedger ledger = new SqlLedger(shop, sql, port, done / seedsPerPipeline % 2 == 0 ? 1 : 6)) {
                    states += exercise(ledger, firstSeed + done, seedsPerPipeline);
                }
            }
        }
        assertThat(states).isGreaterThanOrEqualTo(4 * seeds);
    }

    private int exercise(SqlLedger ledger, long firstSeed, int seeds) throws Exception {
        int killed = new SplittableRandom(firstSeed).nextInt(seeds);
        for (int i = 0; i < seeds; i++) {
            Random random = new Random(new SplittableRandom(firstSeed + i).nextLong());
            ledger.run(random, 30);
            if (i == killed) {
                node.kill();
                ledger.run(random, 5);
                start();
            }
            assertThatCode(() -> ledger.awaitReaders(node))
                    .as("seed %d", firstSeed + i)
                    .doesNotThrowAnyException();
        }
        int states = ledger.awaitReaders(node);
        try (SqlConnection sql = SqlConnection.to(node, port)) {
            ledger.drop(sql);
        }
        return states;
    }
}
