package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads by key and changes of tables, beside PostgreSQL. */
@Tag(Suite.E2E)
@Tag(Suite.SEEDED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlIndexIT {

    private static final String SCHEMA = """
            CREATE TABLE item (id int PRIMARY KEY, shelf int, name text, price numeric(6, 2) NOT NULL DEFAULT 1);
            CREATE TABLE line (bill bigint, n int, item int, PRIMARY KEY (bill, n));
            CREATE TABLE note (item int, body text);
            INSERT INTO item SELECT i, nullif(i % 7, 0), 'n' || i % 13, i % 50 / 4.0 FROM generate_series(1, 300) i;
            INSERT INTO line SELECT i / 4, i % 4, i * 7 % 330 FROM generate_series(1, 400) i;
            INSERT INTO note SELECT i % 20, 'b' || i % 2 FROM generate_series(1, 100) i""";

    private static final String INDEXES = """
            CREATE INDEX ON @item (shelf, price DESC); CREATE INDEX by_name ON @item (name); CREATE INDEX ON @note (item)""";

    /** Each query follows the indexes that it must read. A question mark is a random number. */
    private static final String QUERIES = """
            item_pkey | SELECT * FROM @item WHERE id = ?
            item_pkey | SELECT name FROM @item WHERE id IN (?, ?, NULL, 5, 5) OR id BETWEEN 3 AND 9
            item_pkey | SELECT id FROM @item WHERE id = ANY (ARRAY[?, NULL, ?]) AND shelf <> 2
            item_pkey | SELECT count(*) FROM @item WHERE ? < id AND id <= 5000000000
            item_pkey | SELECT id, price * 2 FROM @item WHERE id > ? ORDER BY id LIMIT 20 OFFSET 3
            item_pkey | SELECT id FROM @item WHERE id < ? ORDER BY id DESC LIMIT 3
            by_name | SELECT id FROM @item WHERE name >= 'n1' AND name < 'n?'
            item_shelf_price_idx | SELECT price FROM @item WHERE shelf = ? % 7 ORDER BY price DESC LIMIT 5
            item_shelf_price_idx | SELECT id FROM @item WHERE shelf IS NULL AND price > 2.5 AND price <= ?
            item_shelf_price_idx | SELECT id FROM @item WHERE shelf > 4
            line_pkey | SELECT * FROM @line WHERE (bill, n) > (?, 1) ORDER BY bill, n LIMIT 9
            note_item_idx | SELECT * FROM @note WHERE item = ? % 20
            item_pkey line_pkey | SELECT * FROM @item i JOIN @line l ON l.item = i.id WHERE l.bill < ? + 60
            item_pkey line_pkey | SELECT * FROM @line l LEFT JOIN @item i ON l.item = i.id AND i.shelf > 2 WHERE l.bill > ?
            item_pkey note_item_idx | SELECT id, (SELECT count(*) FROM @note n WHERE n.item = i.id) FROM @item i WHERE id < ?
             | SELECT * FROM @item i FULL JOIN @line l ON l.item = i.id
             | SELECT * FROM @item WHERE id = 5.0 OR price = ?
            """;

    private static final List<String> CHANGES = """
            UPDATE item SET shelf = ? % 7, price = price + 1 WHERE id = ? RETURNING id, price
            UPDATE item SET id = id + 1000 WHERE id = ?
            UPDATE item SET name = 'n?' WHERE shelf = ? % 7 AND price < 2
            UPDATE item SET price = NULL WHERE id = ?
            DELETE FROM item i WHERE id BETWEEN ? AND 10 RETURNING i.*
            INSERT INTO item (id, name) VALUES (?, 'new') RETURNING *
            INSERT INTO item VALUES (? % 9, 1, 'a'), (? % 9, 2, 'b') ON CONFLICT DO NOTHING RETURNING name
            INSERT INTO item VALUES (? % 9, 1, 'a'), (? % 9, 2, 'b') ON CONFLICT (id) DO UPDATE SET name = item.name || excluded.name RETURNING name
            INSERT INTO line AS l SELECT ?, n, n FROM generate_series(2, 5) n ON CONFLICT ON CONSTRAINT line_pkey DO UPDATE SET item = l.item + 1 WHERE l.n = 2
            INSERT INTO line VALUES (1, 1, 1) ON CONFLICT (bill) DO NOTHING
            INSERT INTO note VALUES (? % 20, 'b0'), (? % 20, NULL) ON CONFLICT DO NOTHING
            UPDATE note SET item = ? % 20 WHERE item = ? % 20 AND body = 'b0'
            """.lines().toList();

    private final Random random = new Random(Seed.get());
    private final int port = Millrace.freePort();
    private Path data;
    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory.resolve("data");
        shop = new SqlShop(directory);
        startNode();
    }

    private void startNode() throws SQLException {
        node = Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
        sql = SqlConnection.to(node, port);
    }

    @AfterAll
    void stop() throws SQLException {
        try (SqlShop _ = shop;
                Millrace _ = node) {
            sql.close();
        }
    }

    @Test
    void tablesViewsAndSourcesAreReadByKeyAsInPostgresAlsoAfterAKill() throws Exception {
        shop.source.run(SCHEMA + "; ALTER TABLE note REPLICA IDENTITY FULL");
        sql.run(SCHEMA);
        sql.run("CREATE SOURCE db FROM '" + shop.url("shop") + "' WITH (tables = 'item, line, note')");
        for (String table : List.of("item", "line", "note")) {
            sql.run("CREATE MATERIALIZED VIEW v.%s WITH (partitions = 3) AS TABLE db.%1$s".formatted(table));
        }
        List<String> schemas = List.of("", "db.", "v.");
        for (String schema : schemas) {
            sql.run(INDEXES.replace("@", schema));
        }
        for (int round = 0; round < 6; round++) {
            changeBoth(round % 3);
            if (round == 4) {
                node.kill();
                startNode();
            }
            sql.run("FLUSH");
            for (String schema : schemas) {
                compareQueries(schema);
            }
        }

        shop.source.run("ALTER TABLE item RENAME name TO label; ALTER TABLE item ADD weight int DEFAULT 7");
        sql.run("FLUSH");
        sql.await(
                "SELECT count(*) FROM information_schema.columns WHERE table_schema = 'db' AND column_name = 'weight'",
                List.of("1"));
        compare("by_name", "SELECT * FROM @item WHERE label = 'n3'", "db.");
        sql.assertFails("CREATE INDEX by_name ON line (item)", "42P07");
        sql.assertFails("CREATE UNIQUE INDEX ON line (item)", "0A000");
        sql.assertFails("DROP INDEX item_pkey", "42704");
        sql.run("DROP INDEX db.by_name");
        compare("", "SELECT * FROM @item WHERE label = 'n3'", "db.");
    }

    /** @param mode 0 for single statements, 1 for a block that commits, 2 for one that rolls back */
    private void changeBoth(int mode) throws SQLException {
        if (mode > 0) {
            onBoth("BEGIN");
        }
        for (int i = 0; i < 2 * CHANGES.size(); i++) {
            if (mode > 0) {
                onBoth("SAVEPOINT s");
            }
            boolean succeeded = onBoth(withNumbers(CHANGES.get(i % CHANGES.size())));
            if (mode > 0 && (!succeeded || random.nextInt(5) == 0)) {
                onBoth("ROLLBACK TO s");
            }
        }
        if (mode > 0) {
            compareQueries("");
            onBoth(mode == 1 ? "COMMIT" : "ROLLBACK");
        }
    }

    private boolean onBoth(String statement) {
        String expected = outcome(shop.source, statement);
        assertThat(outcome(sql, statement)).as(statement).isEqualTo(expected);
        return !expected.startsWith("error");
    }

    private static String outcome(SqlConnection connection, String text) {
        try (Statement statement = connection.jdbc().createStatement()) {
            return text.contains("RETURNING")
                    ? connection.run(text).toString()
                    : "rows " + statement.executeUpdate(text);
        } catch (SQLException e) {
            return "error " + e.getSQLState();
        }
    }

    private String withNumbers(String template) {
        return Pattern.compile("\\?").matcher(template).replaceAll(_ -> Integer.toString(random.nextInt(40)));
    }

    private void compareQueries(String schema) throws SQLException {
        for (String line : QUERIES.lines().toList()) {
            int bar = line.indexOf('|');
            compare(line.substring(0, bar).strip(), withNumbers(line.substring(bar + 1)), schema);
        }
    }

    private void compare(String indexes, String template, String schema) throws SQLException {
        String query = template.replace("@", schema);
        if (query.contains("ORDER BY")) {
            assertThat(sql.rows(query)).as(query).isEqualTo(shop.source.rows(template.replace("@", "")));
        } else {
            assertThat(sql.run(query)).as(query).isEqualTo(shop.source.run(template.replace("@", "")));
        }
        assertThat(sql.run("EXPLAIN " + query).stream()
                        .filter(line -> line.contains(" by index "))
                        .map(line -> line.replaceFirst(".* ", ""))
                        .collect(Collectors.joining(" ")))
                .as(query)
                .isEqualTo(indexes);
    }

    /** A session keeps the plan of a lookup, whether that is prepared or has its values in its text. */
    @ParameterizedTest
    @ValueSource(strings = {"preferQueryMode=simple", "prepareThreshold=1"})
    void aRepeatedLookupFollowsItsValuesItsRowsAndItsRelation(String protocol) throws Exception {
        String tags = "CREATE TABLE tag (name text, n int, hits int, PRIMARY KEY (name, n))";
        onBoth(tags + "; INSERT INTO tag VALUES ('a', 1, 0), ('a', 2, 0), ('', 1, 0), ('a = 1', 7, 0)");
        sql.run("CREATE MATERIALIZED VIEW tags AS TABLE tag");
        List<String> conditions = List.of(
                "name = 'a' AND n = 1",
                "name = 'a' AND n = 2",
                "name = 'a' AND n = '2'",
                "name = 'a' AND n = 5000000000",
                "name = 'a' AND n = 'x'",
                "name = 1 AND n = 1",
                "n = 1 and name='';",
                "name = 'a = 1'",
                "name = 'a'",
                "n = 1",
                "n = 1 AND n = 2");
        try (SqlConnection reader = SqlConnection.to(port, "millrace?user=test&" + protocol)) {
            for (String change : List.of(
                    "UPDATE tag SET hits = 5", "DELETE FROM tag WHERE n = 2", "INSERT INTO tag VALUES ('a', 2, 9)")) {
                for (String condition : conditions) {
                    String query = "SELECT hits, t.* FROM tag t WHERE " + condition;
                    assertThat(rows(reader, query)).as(query).isEqualTo(rows(shop.source, query));
                    assertThat(rows(reader, query.replace("tag", "tags")))
                            .as(query)
                            .isEqualTo(rows(shop.source, query));
                }
                onBoth(change);
                sql.run("FLUSH");
            }
            try (PreparedStatement lookup =
                    reader.jdbc().prepareStatement("SELECT hits FROM tag WHERE n = ? AND name = ?")) {
                assertThat(hits(lookup, 1)).containsExactly(5);
                assertThat(hits(lookup, 2)).containsExactly(9);
                reader.run("BEGIN; UPDATE tag SET hits = 6");
                assertThat(hits(lookup, 2)).containsExactly(6);
                reader.run("ROLLBACK");
                sql.run("DROP TABLE tag CASCADE; CREATE TABLE tag (hits int, n bigint PRIMARY KEY, name text)");
                sql.run("INSERT INTO tag VALUES (3, 1, 'a'), (4, 2, 'b')");
                assertThat(hits(lookup, 1)).containsExactly(3);
                assertThat(hits(lookup, 2)).isEmpty();
            }
        }
        onBoth("DROP TABLE tag");
    }

    private static String rows(SqlConnection connection, String query) {
        try {
            return connection.run(query).toString();
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    private static List<Integer> hits(PreparedStatement lookup, int n) throws SQLException {
        lookup.setInt(1, n);
        lookup.setString(2, "a");
        List<Integer> hits = new ArrayList<>();
        try (ResultSet rows = lookup.executeQuery()) {
            while (rows.next()) {
                hits.add(rows.getInt(1));
            }
        }
        return hits;
    }

    @Test
    void anUnreadableRowIsAFindingAndMakesLookupsScan() throws Exception {
        sql.run("CREATE TABLE stock (id int PRIMARY KEY, n int); INSERT INTO stock VALUES (1, 1), (2, 2)");
        assertThat(sql.notices("SELECT n FROM stock WHERE id = 1")).isEmpty();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("stock", "{\"id\":2}", "{\"id\":2,\"n\":\"x\"}"))
                    .get();
            assertThat(sql.notices("SELECT id FROM stock WHERE id = 2")).contains("index stock_pkey is not used");
            sql.assertFails("SELECT n FROM stock WHERE id = 2", "22P02");
            assertThat(node.get("/status").toString()).contains("queries scan all of stock");

            producer.send(new ProducerRecord<>("stock", "{\"id\":2}", null)).get();
        }
        assertThat(sql.notices("SELECT n FROM stock WHERE id = 2")).isEmpty();
        assertThat(sql.run("SELECT n FROM stock WHERE id > 0")).containsExactly("1");
    }

    @Test
    void aBlockIsInvisibleUntilItCommitsAndFailsIfItWouldOverwriteAnother() throws Exception {
        sql.run("CREATE TABLE seat (id int PRIMARY KEY, taken int); INSERT INTO seat VALUES (1, 0), (2, 0)");
        try (SqlConnection other = SqlConnection.to(node, port)) {
            other.run("BEGIN; UPDATE seat SET taken = 1 WHERE id = 1; INSERT INTO seat VALUES (3, 1)");
            assertThat(sql.run("TABLE seat")).containsExactly("1|0", "2|0");
            sql.run("UPDATE seat SET taken = 2 WHERE id = 2");
            other.run("COMMIT");

            other.run("BEGIN; DELETE FROM seat WHERE id = 2; INSERT INTO seat VALUES (4, 1)");
            sql.run("UPDATE seat SET taken = 3 WHERE id = 2");
            other.assertFails("COMMIT", "40001");
            other.run("BEGIN; INSERT INTO seat VALUES (5, 1)");
            sql.run("INSERT INTO seat VALUES (5, 2)");
            other.assertFails("COMMIT", "23505");
            assertThat(other.run("TABLE seat")).containsExactly("1|1", "2|3", "3|1", "5|2");
        }
    }

    @Test
    void noReaderSeesHalfOfATransactionOnTwoTables() throws Exception {
        try (SqlConnection first = SqlConnection.to(node, port);
                SqlConnection second = SqlConnection.to(node, port)) {
            SqlTransfers.run(sql, List.of(first, second), 15);
        }
    }
}
