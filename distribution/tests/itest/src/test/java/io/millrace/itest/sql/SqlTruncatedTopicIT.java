package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The topics of a source and of a view lose their last records. The fixes that their readers name restore the rows. */
@Timeout(900)
@Tag(Suite.E2E)
class SqlTruncatedTopicIT {

    private static final String TOTAL = "SELECT count(*), sum(amount) FROM shop.orders";
    private static final String CREATE_TOTAL = "CREATE MATERIALIZED VIEW total AS " + TOTAL;
    private static final List<String> CREATE_REGIONS = List.of(
            "CREATE MATERIALIZED VIEW names AS SELECT id, region FROM shop.customers",
            "CREATE MATERIALIZED VIEW regions AS SELECT count(region) FROM names");
    private static final List<String> PARTITIONS = List.of("shop.public.orders-0", "names-0");

    @TempDir
    private Path directory;

    private final int port = Millrace.freePort();

    @Test
    void theFixBeginsWithTheOwnerOfTheTopicThatLostRecords() throws Exception {
        Path logs = directory.resolve("data/broker/logs");
        try (SqlShop shop = new SqlShop(directory)) {
            try (Millrace node = start();
                    SqlConnection sql = SqlConnection.to(node, port)) {
                sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "'");
                sql.run(CREATE_TOTAL);
                createRegions(sql);
                assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
            }
            copyPartitions(logs, directory);
            shop.source.run("""
                INSERT INTO orders VALUES (1000, 1, 7, now());
                UPDATE orders SET amount = 0 WHERE id = 2;
                DELETE FROM orders WHERE id = 3;
                INSERT INTO customers VALUES (3, 'west')\
                """);
            try (Millrace node = start();
                    SqlConnection sql = SqlConnection.to(node, port)) {
                assertExact(shop, sql);
                assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
            }
            copyPartitions(directory, logs);
            shop.source.run("INSERT INTO orders SELECT i, 1, i, now() FROM generate_series(2000, 2020) i");
            try (Millrace node = start();
                    SqlConnection sql = SqlConnection.to(node, port)) {
                String refresh = "ALTER SOURCE shop REFRESH TABLE orders";
                String drop = "DROP MATERIALIZED VIEW names CASCADE";
                assertThat(fix(node, "total")).startsWith("run " + refresh + ", then drop the view");
                assertThat(fix(node, "regions")).startsWith("run " + drop + ", and create it and its readers");
                sql.run(refresh);
                sql.run("DROP MATERIALIZED VIEW total");
                sql.run(CREATE_TOTAL);
                sql.run(drop);
                createRegions(sql);
                assertExact(shop, sql);
                sql.await("TABLE shop.orders", shop.source.run("TABLE orders"));
            }
        }
    }

    private Millrace start() {
        return Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
    }

    private static void createRegions(SqlConnection sql) throws Exception {
        for (String statement : CREATE_REGIONS) {
            sql.run(statement);
        }
    }

    private static void copyPartitions(Path from, Path to) throws Exception {
        for (String partition : PARTITIONS) {
            OperatorActions.copy(from.resolve(partition), to.resolve(partition));
        }
    }

    private static String fix(Millrace node, String view) throws Exception {
        return PipelineObjects.of(node)
                .awaitCause("view " + view, "lost")
                .at("/problem/fix")
                .asText();
    }

    private static void assertExact(SqlShop shop, SqlConnection sql) throws Exception {
        sql.await("TABLE total", shop.source.run(TOTAL));
        sql.await("TABLE regions", shop.source.run("SELECT count(region) FROM customers"));
    }
}
