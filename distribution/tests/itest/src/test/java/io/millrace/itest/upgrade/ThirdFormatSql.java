package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedDatabases.SOURCE;
import static io.millrace.itest.upgrade.ArchivedDatabases.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.SqlConnection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The SQL objects of {@link ThirdFormat}. The view {@code revenue} joins the PostgreSQL source {@code shop} with the
 * table {@code customers}, has its state on the heap, and feeds the sink {@code report}. The view {@code last_words}
 * reads the table {@code words} and has its state in RocksDB.
 */
record ThirdFormatSql(ArchivedCluster cluster, ArchivedTopics topics, ArchivedDatabases databases) {

    /** The jobs of the views have these names, followed by an id. */
    static final String HEAP_JOB = "sql-revenue-";

    static final String ROCKSDB_JOB = "sql-last_words-";

    /** Enough state to be worth a checkpoint. */
    private static final int ORDERS = 2000;

    private static final ObjectMapper JSON = new ObjectMapper();

    void writeTable() throws Exception {
        try (SqlConnection sql = cluster.sql(1)) {
            sql.run("CREATE TABLE customers (id int PRIMARY KEY, region text NOT NULL DEFAULT 'west')");
            sql.run("INSERT INTO customers VALUES (0, 'north'), (1, 'south'), (2, 'east'), (3, 'east'), (4, 'gone')");
            sql.run("UPDATE customers SET region = 'south' WHERE id = 2");
            sql.run("DELETE FROM customers WHERE id = 4");
        }
    }

    /** Also adds customer 4. */
    void verifyTable(SqlConnection sql) throws Exception {
        sql.await("TABLE customers", List.of("0|north", "1|south", "2|south", "3|east"));
        sql.assertFails("INSERT INTO customers VALUES (0, 'again')", "23505");
        sql.run("INSERT INTO customers (id) VALUES (4)");
        assertThat(sql.run("SELECT region FROM customers WHERE id = 4")).containsExactly("west");
    }

    /** The nodes must have a heap of 128 MB. The view keeps 36 MB, more than the quarter that state may use. */
    void writeViewInRocksDb() throws Exception {
        try (SqlConnection sql = cluster.sql(1)) {
            sql.run("CREATE TABLE words (id int PRIMARY KEY, author int NOT NULL, word text NOT NULL)");
            sql.run("""
                CREATE MATERIALIZED VIEW last_words AS
                SELECT author, count(*) AS words, left(max(word || repeat('.', 60000)), 8) AS word FROM words GROUP BY 1\
                """);
            compressChangelog();
            sql.run("INSERT INTO words SELECT i, i % 3, 'word' || 1000 + i FROM generate_series(600, 1, -1) i");
            sql.await("TABLE last_words", List.of("0|200|word1600", "1|200|word1598", "2|200|word1599"));
        }
    }

    /** Keeps the unpacked archive small. */
    private void compressChangelog() throws Exception {
        try (Admin admin = topics.admin()) {
            String changelog = admin.listTopics().names().get().stream()
                    .filter(topic -> topic.startsWith(ROCKSDB_JOB) && topic.endsWith("-0-changelog"))
                    .findFirst()
                    .orElseThrow();
            AlterConfigOp zstd =
                    new AlterConfigOp(new ConfigEntry("compression.type", "zstd"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, changelog), List.of(zstd)))
                    .all()
                    .get();
        }
    }

    void writePipeline() throws Exception {
        databases.run(SOURCE, "CREATE TABLE orders (id int PRIMARY KEY, customer int NOT NULL, amount numeric(10, 2))");
        databases.run(SOURCE, "INSERT INTO orders SELECT i, i % 5, i * 0.25 FROM generate_series(1, " + ORDERS + ") i");
        try (SqlConnection sql = cluster.sql(1)) {
            sql.run("CREATE SOURCE shop FROM '" + ArchivedDatabases.url(SOURCE) + "' WITH (tables = 'orders')");
            sql.run("""
                CREATE MATERIALIZED VIEW revenue AS
                SELECT c.region, count(*) AS orders, sum(o.amount) AS total, max(o.amount) AS largest
                FROM shop.orders o JOIN customers c ON c.id = o.customer GROUP BY 1\
                """);
            sql.run("CREATE SINK report FROM revenue INTO '" + ArchivedDatabases.url(TARGET) + "' TABLE revenue");
            databases.run(SOURCE, "UPDATE orders SET amount = 1000 WHERE id = 5");
            assertRevenue(
                    sql, "east|400|100050.00|499.50", "north|400|101248.75|1000.00", "south|800|199800.00|499.25");
        }
    }

    /** Leaves a change that only the archived WAL has. */
    void writeAfterTheStop() throws Exception {
        databases.run(SOURCE, "DELETE FROM orders WHERE id = 5");
    }

    void verify() throws Exception {
        databases.run(SOURCE, "INSERT INTO orders VALUES (2001, 1, 0.01)");
        try (SqlConnection sql = cluster.sql(2)) {
            verifyTable(sql);
            verifySourceEvents();

            // Only the state has the orders of customers 3 and 4, and the second largest order of the north.
            sql.run("UPDATE customers SET region = 'south' WHERE id = 3");
            assertRevenue(
                    sql, "north|399|100248.75|500.00", "south|1201|299850.01|499.50", "west|400|100150.00|499.75");

            sql.run("DELETE FROM words WHERE id IN (600, 597, 1)");
            sql.run("FLUSH");
            assertThat(sql.run("TABLE last_words"))
                    .containsExactly("0|198|word1594", "1|199|word1598", "2|200|word1599");
        }
    }

    /** The topic has the rows of one snapshot, and then each change once. */
    private void verifySourceEvents() throws Exception {
        StringBuilder operations = new StringBuilder();
        for (String event : topics.awaitValues("shop.public.orders", ORDERS + 3)) {
            operations.append(JSON.readTree(event).path("op").asText());
        }
        assertThat(operations).hasToString("r".repeat(ORDERS) + "udc");
    }

    private void assertRevenue(SqlConnection sql, String... rows) throws Exception {
        sql.run("FLUSH");
        assertThat(sql.run("TABLE revenue")).containsExactly(rows);
        databases.awaitInTarget(
                "SELECT region, orders, total::numeric(10, 2), largest::numeric(10, 2) FROM revenue", rows);
    }
}
