package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's SQL editor and its pages for schemas, copies and queues, in a real browser and behind a path prefix. */
@Tag(Suite.E2E)
class ConsoleEditingIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String EDITOR_TEXT = "document.querySelector('.CodeMirror').CodeMirror.getValue()";

    @TempDir
    private static Path directory;

    private static PrefixProxy proxy;
    private static Millrace node;
    private static Browser browser;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        proxy = new PrefixProxy();
        node = Millrace.start(
                directory.resolve("data"),
                "--set",
                "http.public.url=" + proxy.url(),
                "--set",
                "group.share.max.record.lock.duration.ms=3600000");
        proxy.forwardTo(node.url(), HttpClient.newBuilder());
        browser = Browser.open(Browser.executable().orElseThrow(), directory, proxy.url() + "/#/schemas");
        browser.resize(1280, 800);
        assertThat(browser.value("typeof CodeMirror").asText()).isEqualTo("undefined");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {browser, node, proxy}) {
            if (part != null) {
                part.close();
            }
        }
    }

    /** Chromium logs every response with an error status. Any other entry is a script or security policy error. */
    @AfterEach
    void thePageHadNoErrors() {
        assertThat(browser.errors()).allMatch(error -> error.matches(".*responded with a status of 4\\d\\d.*"));
    }

    @Test
    void textStaysTextInAnExportedResult() throws IOException {
        open("SQL");
        run("""
            SELECT * FROM (VALUES
              ('=1+1', -5, 9223372036854775807, 0.10000000000000000000000001, -1.5e-300::float8),
              ('-5', NULL, -9223372036854775807, -1.50, '-Infinity'),
              ('', 0, 0, 0, 0), (NULL, 0, 0, 0, 0), ('007', 0, 0, 0, 0), ('+1', 0, 0, 0, 0), (' @SUM(A1)', 0, 0, 0, 0),
              (E'\\tx', 0, 0, 0, 0), (E'Zürich, "東京"\\n=2', 0, 0, 0, 0)) AS t ("=name", i, big, exact, f)""", "9 rows");
        assertThat(Files.readString(browser.download("Export CSV", directory, "result.csv"))
                        .split("\r\n", -1))
                .containsExactly(
                        "\ufeff\"'=name\",\"i\",\"big\",\"exact\",\"f\"",
                        "\"'=1+1\",-5,9223372036854775807,0.10000000000000000000000001,-1.5e-300",
                        "\"'-5\",,-9223372036854775807,-1.50,\"'-Infinity\"",
                        "\"\",0,0,0,0",
                        ",0,0,0,0",
                        "\"007\",0,0,0,0",
                        "\"'+1\",0,0,0,0",
                        "\"' @SUM(A1)\",0,0,0,0",
                        "\"'\tx\",0,0,0,0",
                        "\"Zürich, \"\"東京\"\"\n=2\",0,0,0,0",
                        "");

        run("SELECT generate_series(1, 10000)", "10,000 rows · the table shows 500");
        assertThat(Files.readAllLines(browser.download("Export CSV", directory, "result.csv")))
                .hasSize(10_001);
        run(
                "SELECT generate_series(1, 10001)",
                "10,000 rows · the table shows 500 · truncated: the run stopped at the limit of this page");
        assertThat(Files.readAllLines(browser.download("Export CSV", directory, "result-truncated.csv")))
                .hasSize(10_001);
    }

    @Test
    void theEditorListsAndCompletesObjectsAndMarksErrors() throws Exception {
        createTopic("web-clicks", Map.of());
        produce(List.of(new ProducerRecord<>("web-clicks", "{\"page\": \"/\", \"visitor\": 7}")));
        open("SQL");
        run("""
            CREATE TABLE sales (id int PRIMARY KEY, region text, "unitPrice" numeric(8, 2), "order" int);
            INSERT INTO sales VALUES (1, 'north', 12.50, 1), (2, 'south', 7.25, 2), (3, 'north', 30, 3);
            CREATE VIEW regions AS SELECT region, sum("unitPrice") AS total FROM sales GROUP BY 1;
            SELECT * FROM regions ORDER BY total DESC;""", "2 rows");
        browser.await("[...document.querySelectorAll('.cm-keyword')].some(word => word.innerText === 'VIEW')");
        browser.click("sales");
        browser.awaitTexts("details[open] span", "id", "region", "unitPrice", "order");
        browser.click("web-clicks");
        browser.awaitText("visitor");
        inspect("sql");

        assertCompletes("subs", "subscribe");
        assertCompletes("SELECT * FROM sa", "SELECT * FROM sales");
        assertCompletes("SELECT * FROM web", "SELECT * FROM \"web-clicks\"");
        assertCompletes("SELECT * FROM \"web-clicks\" WHERE vis", "SELECT * FROM \"web-clicks\" WHERE visitor");
        assertCompletes(
                "SELECT 1 FROM regions, sales s WHERE s.u", "SELECT 1 FROM regions, sales s WHERE s.\"unitPrice\"");
        assertCompletes("SELECT 1 FROM sales WHERE sales.o", "SELECT 1 FROM sales WHERE sales.\"order\"");
        browser.typeSql("SELECT *\nFROM sales AS s\nWHERE s");
        browser.insert(".");
        browser.awaitTexts(".CodeMirror-hint small", "integer", "text", "numeric(8,2)", "integer");
        browser.inspect("sql-completion");
        browser.key("Escape");
        browser.key("Tab");
        assertThat(browser.value("document.activeElement.closest('.editor')").isNull())
                .isTrue();

        browser.typeSql("SELECT '😀😀';\nSELECT '😀', regoin FROM sales");
        browser.key("Ctrl+Enter");
        browser.awaitTexts(".error-position", "regoin");
        inspect("sql-error");
        browser.typeSql("SELECT 1 FROM sales WHERE ");
        browser.awaitTexts(".error-position");
        browser.click("Run");
        browser.awaitTexts(".error-position", "WHERE");

        open("SQL");
        browser.awaitText("SELECT 1 FROM sales WHERE");
    }

    @Test
    void theHistoryOutlastsAReloadAndStoresNoPassword() throws IOException {
        open("SQL");
        browser.click("History");
        run("SELECT 41", "1 row");
        browser.click("Clear history");
        run("SELECT 42 UNION SELECT 43", "2 rows");
        for (String mistyped : List.of(
                "CREAT SOURCE s FROM 'postgresql://me:hunter2@localhost/shop'",
                "CREAT SOURCE s FROM 'me:hunter2 x@localhost/shop",
                "CREAT SINK s WITH (\"connection.password\" = $$hunter2$$)",
                "SELEC 1 -- api_key hunter2")) {
            browser.typeSql(mistyped);
            browser.click("Run");
            browser.awaitTexts(".past:first-of-type code", mistyped);
            // A late error would move the cursor, and cancel the selection that the next statement replaces.
            browser.await("![...document.querySelectorAll('header button')].some(one => one.innerText === 'Stop')");
        }
        inspect("sql-history");
        assertThat(browser.value("JSON.stringify([{...localStorage}, {...sessionStorage}, location.href])")
                        .asText())
                .contains("SELECT 42")
                .doesNotContain("hunter2");

        browser.load(proxy.url() + "/#/sql");
        browser.click("History");
        browser.awaitTexts(".past code", "SELECT 42 UNION SELECT 43");
        browser.press("SELECT 42 UNION SELECT 43");
        browser.await(EDITOR_TEXT + " === 'SELECT 42 UNION SELECT 43'");
    }

    @Test
    void schemasAreRegisteredAndDeleted() throws Exception {
        String order =
                "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}%s]}";
        register("money.proto", "PROTOBUF", "syntax = \"proto3\"; message Money { int64 cents = 1; }", "");
        register(
                "bill-value",
                "PROTOBUF",
                "syntax = \"proto3\"; import \"money.proto\"; message Bill { Money total = 1; }",
                "money.proto=money.proto:1");
        browser.awaitText("references money.proto");
        register("a/b c", "JSON", "{\"type\": \"object\"}", "");
        browser.awaitText("JSON Schema · schema ID");
        browser.click("Delete");
        browser.choose("Versions", "all");
        browser.click("Delete");
        browser.awaitTexts("td.name", "bill-value", "money.proto");
        register(":.team:..", "AVRO", "\"bytes\"", "");
        browser.awaitText("\"bytes\"");

        register("orders-value", "AVRO", order.formatted(""), "");
        browser.click("New version");
        browser.type("Schema", order.formatted(", {\"name\": \"note\", \"type\": \"string\"}"));
        browser.click("Register");
        browser.await("/incompatible.*note/s.test(document.querySelector('dialog .trouble')?.innerText)");
        inspect("schema-incompatible");
        browser.type("Schema", order.formatted(", {\"name\": \"note\", \"type\": \"string\", \"default\": \"\"}"));
        browser.click("Register");
        browser.awaitText("Changes since version 1");
        inspect("schema");
        browser.click("Delete");
        browser.click("Delete");
        browser.awaitTexts(".tabs a", "Version 1");
        assertThat(node.get("/subjects/orders-value/versions").toString()).isEqualTo("[1]");
    }

    @Test
    void aCopyIsCreatedVerifiedAndRepaired() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"))) {
            CopiedDatabase source = CopiedDatabase.create("postgresql", "127.0.0.1:" + postgres.port(), "shop");
            CopiedDatabase target = CopiedDatabase.create("postgresql", source.address(), "replica");
            source.run(
                    "CREATE TABLE items (id int PRIMARY KEY, name text)",
                    "CREATE TABLE skipped (id int PRIMARY KEY)",
                    "INSERT INTO items VALUES (1, 'apple'), (2, 'pear'), (3, 'fig')");
            open("Copies");
            browser.click("Create copy");
            browser.type("Name", "replica");
            browser.type("Source URL", source.url());
            browser.type("Source password", "p@ss/w%rd #1");
            browser.type("Target URL", target.url() + "_typo");
            browser.type("Tables", "items");
            browser.click("Create");
            browser.awaitText("\"replica_typo\" does not exist");
            inspect("copy-create");
            browser.type("Target URL", target.url());
            browser.click("Create");
            browser.awaitTexts("h1", "replica");
            node.await(
                    "the snapshot",
                    TIMEOUT,
                    () -> browser.value("document.querySelector('main .state')?.innerText")
                            .asText()
                            .equals("streaming"));
            assertThat(node.get("/connectors/replica/config").path("source").asText())
                    .contains("postgres:p%40ss%2Fw%25rd%20%231@");
            assertThat(browser.value("document.body.innerText").asText()).doesNotContain("p%40ss", "p@ss", "skipped");

            target.run("DELETE FROM items WHERE id = 1", "UPDATE items SET name = 'plum' WHERE id = 2");
            browser.click("Verify");
            browser.click("Verify");
            browser.awaitText("Source and target differ");
            browser.awaitTexts("[role=status] td", "public.items", "differs", "3", "2", "1", "0", "1");
            inspect("copy");
            browser.click("Verify");
            browser.toggle("Copy what differs again");
            browser.click("Verify");
            browser.awaitText("Source and target are equal");
            assertThat(target.rows("SELECT * FROM items")).containsExactly("1|apple", "2|pear", "3|fig");
            browser.click("Copies");
            browser.awaitTexts("td:nth-child(-n+2)", "replica", "streaming");
            inspect("copies");
            node.send("DELETE", "/copies/replica", null);
        }
    }

    @Test
    void aQueueShowsItsLockedWaitingAndDeadRecords() throws Exception {
        createTopic("jobs", Map.of());
        createTopic("dlq.jobs", Map.of("errors.deadletterqueue.group.enable", "true"));
        Result configured = Millrace.command(
                TIMEOUT,
                "group",
                "config",
                "workers",
                "share.auto.offset.reset=earliest",
                "share.record.lock.duration.ms=3600000",
                "share.retry.backoff.ms=3600000",
                "errors.deadletterqueue.topic.name=dlq.jobs",
                "errors.deadletterqueue.copy.record.enable=true",
                "--url",
                node.url());
        assertThat(configured.exitCode()).as(configured.output()).isZero();
        produce(IntStream.range(0, 10)
                .mapToObj(i -> new ProducerRecord<String, String>("jobs", "job " + i))
                .toList());
        List<JsonNode> records = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            node.send("POST", "/queues/workers/receive", "{\"topic\":\"jobs\",\"wait_ms\":60000}")
                    .path("records")
                    .forEach(records::add);
        }
        assertThat(records).hasSize(6);
        List<String> actions = List.of("reject", "release", "release");
        for (int i = 0; i < actions.size(); i++) {
            node.send(
                    "POST",
                    "/queues/workers/" + actions.get(i),
                    "{\"receipts\":[" + records.get(i).get("receipt") + "]}");
        }

        open("Queues");
        browser.awaitTexts("tbody td", "workers", "jobs", "1", "9", "4", "3", "2", "1");
        inspect("queues");
        browser.click("Consumers");
        browser.await(
                "document.querySelector('h1').innerText === 'Consumer groups' && document.querySelector('table, .empty') !== null");
        assertThat(browser.value("document.body.innerText").asText()).doesNotContain("workers");
        browser.value("location.hash = '#/groups/workers'");
        browser.awaitTexts(".tiles b", "4", "3", "2", "1");
        inspect("queue");
        browser.click("Show the dead records");
        browser.awaitText("job 0");
    }

    private static void open(String page) {
        browser.click("Plugins");
        browser.awaitTexts("h1", "Plugins");
        browser.click(page);
        browser.awaitTexts("h1", page);
    }

    private static void run(String sql, String status) {
        browser.typeSql(sql);
        browser.click("Run");
        browser.awaitTexts(".result-status p", status);
    }

    private static void assertCompletes(String typed, String completed) {
        browser.typeSql(typed);
        browser.key("Ctrl+Space");
        browser.await("document.querySelector('.CodeMirror-hint') !== null");
        browser.key("Enter");
        assertThat(browser.value(EDITOR_TEXT).asText()).isEqualTo(completed);
    }

    private static void register(String subject, String type, String schema, String references) {
        open("Schemas");
        browser.click("Register schema");
        browser.type("Subject", subject);
        browser.choose("Type", type);
        browser.type("Schema", schema);
        browser.click("References");
        browser.type("Imported schemas", references);
        browser.click("Register");
        browser.awaitTexts("h1", subject);
    }

    /** Inspects the page in both themes, and checks that it fits a phone. */
    private static void inspect(String name) throws IOException {
        browser.inspect(name);
        browser.value("document.documentElement.dataset.light = 'dark'");
        browser.inspect(name + "-dark");
        browser.value("document.documentElement.dataset.light = 'light'");
        browser.resize(400, 800);
        browser.await("document.documentElement.scrollWidth <= 400");
        browser.inspect(name + "-narrow");
        browser.resize(1280, 800);
    }

    private static void createTopic(String name, Map<String, String> settings) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
        }
    }

    private static void produce(List<ProducerRecord<String, String>> records) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (ProducerRecord<String, String> record : records) {
                producer.send(record).get();
            }
        }
    }
}
