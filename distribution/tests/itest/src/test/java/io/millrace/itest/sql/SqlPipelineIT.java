package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Breaks the README's pipeline, finds each cause in {@code GET /pipeline}, and follows its fix. */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SqlPipelineIT {
    private static final String PRIVATE_VALUE = "private-value";

    private Path directory;
    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;
    private int port;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        port = Millrace.freePort();
        shop = new SqlShop(directory);
        node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
        sql = SqlConnection.to(node, port);
        shop.createPipeline(sql);
    }

    @AfterAll
    void stop() throws SQLException {
        try (SqlShop _ = shop;
                Millrace _ = node) {
            sql.close();
        }
    }

    @Test
    @Order(1)
    void objectsHaveTheirUsersNamesAndOwnAllGeneratedParts() throws Exception {
        JsonNode sink = awaitFresh("report");
        String server = "external 127.0.0.1:" + shop.port();
        assertThat(refs(object("shop").get("inputs"))).containsExactly(server + "/shop");
        assertThat(refs(object("revenue").get("inputs"))).containsExactly("source shop");
        assertThat(refs(sink.get("inputs"))).containsExactly("view revenue");
        assertThat(refs(sink.get("outputs"))).containsExactly(server + "/reports revenue");
        List<String> parts = node.get("/pipeline").findValues("parts").stream()
                .flatMap(list -> refs(list).stream())
                .toList();
        assertThat(sql.rows("SHOW TOPICS").stream().map(row -> "topic " + row.getFirst()))
                .filteredOn(topic -> !parts.contains(topic))
                .allMatch(topic -> topic.matches("topic (_|connect-).*"));
        assertThat(node.get("/status").at("/listen/sql").asText()).isEqualTo("127.0.0.1:" + port);
        assertThat(node.output()).contains("SQL for PostgreSQL clients on 127.0.0.1:" + port);
        assertThatThrownBy(() -> sql.run("SELECT * FROM revenue EMIT CHANGES")).hasMessageContaining("use SUBSCRIBE");
    }

    @Test
    @Order(2)
    void eachBreakHasItsCauseAndAFixThatWorks() throws Exception {
        shop.reports.run("""
            CREATE ROLE writer LOGIN;
            CREATE TABLE checked (id int PRIMARY KEY, code text CONSTRAINT short CHECK (length(code) < 3));
            CREATE TABLE granted (id int PRIMARY KEY, code text);
            GRANT ALL ON granted TO writer\
            """);
        sql.run("CREATE TABLE items (id int PRIMARY KEY, code text)");
        sql.run("CREATE TABLE events (id int) APPEND ONLY");
        sql.run("CREATE MATERIALIZED VIEW numbers AS SELECT id, code::int FROM items");
        sql.run("CREATE MATERIALIZED VIEW resting AS SELECT count(*) FROM items");
        sql.run("CREATE SINK checked FROM items INTO '" + shop.url("reports") + "' TABLE checked");
        sql.run("CREATE SINK granted FROM items INTO '" + shop.url("reports").replace("postgres:", "writer:")
                + "' TABLE granted");
        String logged = "CREATE SINK logged FROM events INTO '" + shop.url("reports") + "'";
        sql.run(logged);

        sql.run("ALTER MATERIALIZED VIEW resting PAUSE");
        shop.reports.run("DROP TABLE events, revenue; REVOKE INSERT ON granted FROM writer");
        shop.source.run("DROP VIEW shop.orders CASCADE; ALTER TABLE orders ALTER amount TYPE text");
        sql.run("INSERT INTO items VALUES (1, '" + PRIVATE_VALUE + "'); INSERT INTO events VALUES (1)");

        awaitProblem("checked", true, "rejects a row: violates check constraint \"short\"", "change the table");
        awaitProblem("granted", true, "permission denied for table granted", "grant that privilege");
        awaitProblem("numbers", false, "1 bad row (invalid text representation)", "correct or delete them");
        awaitProblem("resting", true, "it is paused", "ALTER MATERIALIZED VIEW resting RESUME");
        awaitProblem("logged", true, "its table was dropped", "run DROP SINK logged, and create the sink again");
        awaitProblem("revenue", true, "column amount of shop.orders is now text", "CREATE OR REPLACE");
        await(
                "resting",
                view -> view.path("lag").asLong() > 0
                        && view.path("freshness_seconds").asDouble() > 0);
        await(
                "report",
                sink -> sink.at("/waiting_for/name").asText().equals("revenue")
                        && sink.get("problem").isNull());

        shop.reports.run("ALTER TABLE checked DROP CONSTRAINT short; GRANT INSERT ON granted TO writer");
        sql.run("UPDATE items SET code = '7'");
        sql.run("ALTER MATERIALIZED VIEW resting RESUME");
        sql.run("DROP SINK logged");
        sql.run(logged);
        sql.run(sql.run("SHOW CREATE MATERIALIZED VIEW revenue")
                .getFirst()
                .replace("CREATE", "CREATE OR REPLACE")
                .replace("o.amount", "o.amount::numeric(10, 2)"));

        for (String name : List.of("checked", "granted", "numbers", "resting", "logged", "report")) {
            awaitFresh(name);
        }
        assertThat(shop.reports.run("TABLE checked UNION ALL TABLE granted")).containsExactly("1|7", "1|7");
        assertThat(shop.reports.run("TABLE events")).containsExactly("1");
        // The sink has created and refilled its table by itself.
        shop.reports.await("SELECT sum(orders) FROM revenue", List.of("150"));
        assertThat(node.output()).contains("sink checked: PostgreSQL at ");
        sql.run("DROP TABLE items, events CASCADE");
    }

    @Test
    @Order(3)
    void aDeletedTopicIsReportedAlsoAfterItWasCreatedAgain() throws Exception {
        sql.run("CREATE TABLE notes (id int PRIMARY KEY)");
        sql.run("INSERT INTO notes VALUES (1), (2)");
        sql.run("CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM notes");
        String view = sql.run("SHOW CREATE MATERIALIZED VIEW revenue").getFirst();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            replaceTopic(admin, "counted");
            awaitDeletedTopic("counted", "counted", "counted", "run DROP MATERIALIZED VIEW counted CASCADE");
            sql.run("DROP MATERIALIZED VIEW counted CASCADE");
            admin.deleteTopics(List.of("counted")).all().get();
            sql.run("CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM notes");
            assertThat(sql.run("TABLE counted")).containsExactly("2");

            replaceTopic(admin, "notes");
            awaitDeletedTopic("notes", "notes", "notes", "run DROP TABLE notes CASCADE");
            sql.run("DROP TABLE notes CASCADE");
            admin.deleteTopics(List.of("notes")).all().get();

            replaceTopic(admin, "shop.public.orders");
        }
        shop.source.run("UPDATE orders SET amount = '1.00' WHERE id = 1");
        String drop = "ALTER SOURCE shop DROP TABLE orders CASCADE";
        String add = "ALTER SOURCE shop ADD TABLE orders";
        awaitDeletedTopic("shop", "shop.public.orders", "shop.orders", "run " + drop + " and " + add);
        sql.run(drop);
        sql.run(add);
        sql.run(view);
        shop.reports.run("DROP TABLE revenue");
        sql.run("CREATE SINK report FROM revenue INTO '" + shop.url("reports") + "'");
        awaitFresh("report");
        assertThat(sql.run("SELECT id, amount FROM shop.orders"))
                .isEqualTo(shop.source.run("SELECT id, amount FROM orders"));
    }

    @Test
    @Order(3)
    void aViewDoesNotCountTheRowsOfARecreatedInputAgain() throws Exception {
        String create = "CREATE MATERIALIZED VIEW paid AS SELECT sum(cents) FROM payments";
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("payments", 1, (short) 1)))
                    .all()
                    .get();
            producePayments();
            sql.run(create);
            assertThat(sql.run("TABLE paid")).containsExactly("150");
            replaceTopic(admin, "payments");
        }
        producePayments();

        String cause = "topic payments was deleted and recreated";
        awaitProblem("paid", true, cause, "drop the view and create it again");
        assertThat(sql.notices("TABLE paid")).contains(cause);
        assertThat(sql.run("TABLE paid")).containsExactly("150");
        sql.run("DROP MATERIALIZED VIEW paid");
        sql.run(create);
        assertThat(sql.run("TABLE paid")).containsExactly("150");
        sql.run("DROP MATERIALIZED VIEW paid");
    }

    private void producePayments() throws Exception {
        try (Producer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int cents : List.of(100, 50)) {
                producer.send(new ProducerRecord<>("payments", "{\"cents\":" + cents + "}"))
                        .get();
            }
        }
    }

    private static void replaceTopic(Admin admin, String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        try {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        } catch (ExecutionException e) {
            // The topic's writer was faster.
            assertThat(e).hasCauseInstanceOf(TopicExistsException.class);
        }
    }

    /** Neither a query nor FLUSH waits for the lost rows. */
    private void awaitDeletedTopic(String owner, String topic, String relation, String fix) throws Exception {
        String cause = "topic " + topic + " was deleted with its rows";
        awaitProblem(owner, true, cause, fix);
        assertThat(sql.notices("TABLE " + relation)).contains(cause);
        assertThatThrownBy(() -> sql.run("FLUSH")).hasMessageContaining(cause);
    }

    @Test
    @Order(4)
    void aStatementThatWasInterruptedIsReported() throws Exception {
        sql.run("CREATE TABLE begun (id int)");
        sql.run("CREATE TABLE doomed (id int)");
        interrupt("begun", "CREATING");
        interrupt("doomed", "DROPPING");

        awaitProblem("begun", true, "its CREATE has not finished", "run DROP TABLE begun CASCADE, and create it again");
        awaitProblem("doomed", true, "its DROP has not finished", "run DROP TABLE doomed CASCADE");
        sql.run("DROP TABLE begun, doomed CASCADE");
        assertThat(sql.run("SHOW TOPICS")).doesNotContain("begun|1", "doomed|1");
        // A health check that overlaps the DROP puts its findings back until it ends.
        node.await(
                "the findings to end",
                SqlConnection.LIMIT,
                () -> !assertDoesNotThrow(() -> node.get("/status")).toString().contains("has not finished"));
    }

    /** Stores the catalog entry that a kill during the statement leaves. */
    private void interrupt(String table, String status) throws Exception {
        List<String> stored = sql.rows("SELECT _key, _value FROM _sql_catalog ORDER BY _offset").stream()
                .filter(row -> row.getFirst().contains(table))
                .toList()
                .getLast();
        try (Producer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(
                            "_sql_catalog", stored.getFirst(), stored.getLast().replace("READY", status)))
                    .get();
        }
    }

    @Test
    @Order(5)
    void aSourceIsNotFreshWhileItsDatabaseIsDownOrItsSlotIsLost() throws Exception {
        shop.stopServer();
        String refused = "cannot connect to PostgreSQL at 127.0.0.1:" + shop.port() + "/%s: connection refused";
        awaitProblem("shop", true, refused.formatted("shop"), "start the database");
        assertThat(sql.run("SHOW SOURCES").getFirst()).contains(refused.formatted("shop"));
        await("report", sink -> sink.at("/problem/cause").asText().equals(refused.formatted("reports")));
        assertThat(object("revenue").path("freshness_seconds").asDouble()).isPositive();

        sql.run("ALTER SOURCE shop PAUSE");
        try (EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"), shop.port());
                SqlConnection source = SqlConnection.to(server, "shop");
                SqlConnection reports = SqlConnection.to(server, "reports")) {
            source.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
            source.run("DELETE FROM orders WHERE id > 100");
            sql.run("ALTER SOURCE shop RESUME");
            awaitProblem("shop", true, "no longer exists", "run ALTER SOURCE shop REFRESH TABLE customers");

            sql.run("ALTER SOURCE shop REFRESH TABLE customers");
            reports.await("SELECT sum(orders) FROM revenue", List.of("75"));
            awaitFresh("report");
        }
    }

    /** The node's status has the same words, and neither quotes a row or a password. */
    private void awaitProblem(String name, boolean stuck, String cause, String fix) throws Exception {
        // A health check that overlaps a statement can have the new cause with a generic fix, until the next one.
        JsonNode found = await(
                name,
                object -> object.at("/problem/cause").asText().contains(cause)
                        && object.at("/problem/fix").asText().contains(fix)
                        && object.path("first_stuck").asBoolean() == stuck);
        JsonNode problem = found.get("problem");
        assertThat(found.toString()).doesNotContain(PRIVATE_VALUE, SqlShop.PASSWORD);
        assertThat(node.get("/status").findValuesAsText("detail"))
                .contains(problem.get("cause").asText() + "; "
                        + problem.get("fix").asText());
    }

    private JsonNode awaitFresh(String name) throws Exception {
        return await(
                name,
                object -> object.path("problem").isNull()
                        && object.path("lag").asLong(-1) == 0
                        && object.path("freshness_seconds").asDouble(-1) == 0);
    }

    private JsonNode await(String name, Predicate<JsonNode> condition) throws Exception {
        long deadline = System.nanoTime() + SqlConnection.LIMIT.toNanos();
        JsonNode found = object(name);
        for (; !condition.test(found) && System.nanoTime() < deadline; found = object(name)) {
            Pause.betweenStatusRequests();
        }
        assertThat(condition.test(found)).as("%s: %s", name, found).isTrue();
        return found;
    }

    private JsonNode object(String name) throws Exception {
        return node.get("/pipeline")
                .get("objects")
                .valueStream()
                .filter(object -> object.get("name").asText().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static List<String> refs(JsonNode list) {
        return list.valueStream()
                .map(ref -> ref.get("kind").asText() + " " + ref.get("name").asText())
                .toList();
    }
}
