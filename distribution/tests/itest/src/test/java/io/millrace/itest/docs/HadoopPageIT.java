package io.millrace.itest.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Hdfs;
import io.millrace.itest.support.MavenJars;
import io.millrace.itest.support.PyIceberg;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sections of docs/build/hadoop.md against HDFS, Spark, Flink and Storm. See {@link PageFixtures}. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class HadoopPageIT {

    private static final Path ENGINES =
            Path.of("src/test/clients/hadoop/engines.sh").toAbsolutePath();
    private static final String ORDERS = "/warehouse/shop/orders";
    private static final String CUSTOMERS = "/warehouse/shop/customers";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private PageReader reader;

    @BeforeEach
    void startNode() throws Exception {
        reader = new PageReader(directory.resolve("reader"));
        read("Example data", Map.of());
    }

    @AfterEach
    void stopNode() throws Exception {
        reader.close();
    }

    @Test
    void aTopicAndACaptureLandInHdfsAsIcebergTables() throws Exception {
        PyIceberg.assumeInstalled();
        try (Hdfs hdfs = new Hdfs(directory.resolve("hdfs"));
                EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"))) {
            reader.where("hdfs://namenode:8020", hdfs.url()).where("localhost:5432", "localhost:" + postgres.port());
            read("Hadoop", Map.of());
            assertThat(hdfs.rows(ORDERS, 3, "item", "amount")).containsExactlyInAnyOrder("pear 2", "plum 30", "pear 5");

            PageFixtures.run(postgres, "postgres", "CREATE ROLE \"user\" SUPERUSER LOGIN", "CREATE DATABASE shop");
            PageFixtures.run(
                    postgres,
                    "shop",
                    "CREATE TABLE customers (id int PRIMARY KEY, name text)",
                    "INSERT INTO customers VALUES (1, 'Ada'), (2, 'Zoë')");
            read("From a database", Map.of());
            assertThat(hdfs.rows(CUSTOMERS, 2, "name")).containsExactlyInAnyOrder("Ada", "Zoë");
            PageFixtures.run(
                    postgres,
                    "shop",
                    "UPDATE customers SET name = 'Bob' WHERE id = 2",
                    "DELETE FROM customers WHERE id = 1");
            assertThat(hdfs.rows(CUSTOMERS, 4, "_cdc.op", "id", "name"))
                    .containsExactlyInAnyOrder("I 1 Ada", "I 2 Zoë", "U 2 Bob", "D 1 None");

            read(
                    "On a secured node",
                    Map.of("millrace stop", ". $BLOCK\nmillrace produce orders '{\"item\":\"fig\",\"amount\":1}'"));
            assertThat(hdfs.rows(ORDERS, 4, "item", "amount"))
                    .containsExactlyInAnyOrder("pear 2", "plum 30", "pear 5", "fig 1");
        }
    }

    @Test
    void sparkAggregatesATopic() throws Exception {
        readWithEngine(
                "Spark",
                "totals.jar",
                "org.apache.spark:spark-sql_2.13:4.2.1",
                "org.apache.spark:spark-sql-kafka-0-10_2.13:4.2.1");
    }

    @Test
    void flinkFiltersATopicInTransactions() throws Exception {
        readWithEngine(
                "Flink",
                "filter.jar",
                "org.apache.flink:flink-clients:2.2.1",
                "org.apache.flink:flink-table-planner-loader:2.2.1",
                "org.apache.flink:flink-table-runtime:2.2.1",
                "org.apache.flink:flink-table-api-java-bridge:2.2.1",
                "org.apache.flink:flink-json:2.2.1",
                "org.apache.flink:flink-connector-base:2.2.1",
                "org.apache.flink:flink-sql-connector-kafka:5.0.0-2.2",
                "org.slf4j:slf4j-simple:2.0.17");
    }

    @Test
    void stormCopiesATopic() throws Exception {
        readWithEngine(
                "Storm",
                "copy.jar",
                "org.apache.storm:storm-server:2.8.3",
                "org.apache.storm:storm-kafka-client:2.8.3");
    }

    private void readWithEngine(String section, String jar, String... artifacts) throws Exception {
        reader.with(Map.of("ENGINE", MavenJars.classPath(artifacts)));
        read(section, Map.of("import", ". " + ENGINES + "\nbuild " + jar));
    }

    private void read(String section, Map<String, String> overrides) throws Exception {
        reader.read("docs/build/hadoop.md#" + section, directory.resolve("work"), overrides);
        reader.assertAllExamplesPassed();
    }
}
