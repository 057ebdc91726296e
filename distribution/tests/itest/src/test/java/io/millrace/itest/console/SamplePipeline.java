package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.PluginFile;
import io.millrace.postgres.EmbeddedPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Creates one object of each kind, with the browser's session, so that it works on any deployment. */
final class SamplePipeline {

    /** A view with a bad row. Its name needs quotes in SQL, and escapes in HTML and in a URL. */
    static final String ODD_VIEW = "Per \"<b>\"/1.0";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String RESULTS = Measured.RESULTS + "map";

    private final Browser browser;
    private final CopiedDatabase shop;
    private final CopiedDatabase reports;
    private final CopiedDatabase stock;
    private final CopiedDatabase archive;

    /** @param prefix of the databases' names */
    SamplePipeline(Browser browser, EmbeddedPostgres postgres, String prefix) {
        this.browser = browser;
        String address = "127.0.0.1:" + postgres.port();
        shop = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, address, prefix + "_shop");
        reports = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, address, prefix + "_reports");
        stock = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, address, prefix + "_stock");
        archive = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, address, prefix + "_archive");
    }

    CopiedDatabase shop() {
        return shop;
    }

    CopiedDatabase reports() {
        return reports;
    }

    /** @param client settings of a Kafka client that may do everything */
    void create(Path directory, Map<String, Object> client) throws Exception {
        browser.await(
                "Promise.all(['connectors', 'jobs', 'subjects'].map(path => fetch(path))).then(all => all.every(one => one.ok))");
        // The tour counts errors from here on.
        browser.errors().clear();
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(Stream.of(Measured.EVENTS, RESULTS)
                            .map(name -> new NewTopic(name, Optional.of(1), Optional.empty()))
                            .toList())
                    .all()
                    .get();
            createConnectorAndJob(directory);
            stock.run("CREATE TABLE items (id int PRIMARY KEY)", "INSERT INTO items SELECT generate_series(1, 42)");
            post("copies", Map.of("name", "backup", "config", Map.of("source", stock.url(), "target", archive.url())));
            post(
                    "subjects/notes-value/versions",
                    Map.of("schema", "{\"type\":\"record\",\"name\":\"Note\",\"fields\":[]}"));
            createSqlObjects();
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition(Measured.EVENTS, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
            createQueue(admin, client);
        }
    }

    void mirror(String bootstrap) {
        post("mirrors", Map.of("name", "old", "source", bootstrap, "config", Map.of("topics", "payments")));
    }

    private void createConnectorAndJob(Path directory) throws Exception {
        install(Path.of("target/plugins/connect-file.jar").toAbsolutePath(), "connect-file");
        install(PluginFile.of(Measured.class).writeTo(directory.resolve("measured-1.0.0.jar")), "measured");
        Path lines = Files.writeString(directory.resolve("lines.txt"), "apples\npears\nplums\n");
        post(
                "connectors",
                Map.of(
                        "name",
                        "lines",
                        "config",
                        Map.of(
                                "connector.class",
                                "FileStreamSource",
                                "file",
                                lines.toString(),
                                "topic",
                                Measured.EVENTS)));
        post("jobs", Map.of("name", "trim", "job", "Measured", "config", Map.of(Measured.PROGRAM, "map")));
    }

    private void install(Path file, String name) {
        browser.click("Plugins");
        browser.click("Install a plugin");
        browser.selectFile(file);
        browser.click("Install");
        browser.await("/%s.* is active/.test(document.querySelector('.said').innerText)".formatted(name));
    }

    private void createSqlObjects() {
        shop.run(
                "CREATE TABLE orders (id int PRIMARY KEY, region text, amount int)",
                "INSERT INTO orders VALUES (1, 'north', 20), (2, 'north', 22), (3, 'south', 0)");
        assertThat(post("sql", Map.of("sql", """
            CREATE SOURCE shop FROM '%s';
            CREATE MATERIALIZED VIEW revenue AS SELECT region, sum(amount) AS total FROM shop.orders GROUP BY region;
            CREATE SINK report FROM revenue INTO '%s';
            CREATE MATERIALIZED VIEW "%s" AS SELECT id, 440 / amount AS share FROM shop.orders;
            CREATE TABLE regions (name text PRIMARY KEY);
            INSERT INTO regions VALUES ('east')\
            """.formatted(shop.url(), reports.url(), ODD_VIEW.replace("\"", "\"\"")))))
                .doesNotContain("\"error\"");
    }

    private static void createQueue(Admin admin, Map<String, Object> client) throws Exception {
        AlterConfigOp earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), List.of(earliest)))
                .all()
                .get();
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("group.id", "workers");
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(RESULTS));
            assertThat(member.poll(Duration.ofMinutes(2))).isNotEmpty();
        }
    }

    private String post(String path, Map<String, ?> body) {
        JsonNode response = browser.value("""
            fetch('%s', {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(%s)})
              .then(async answer => ({ok: answer.ok, text: await answer.text()}))\
            """.formatted(path, JSON.valueToTree(body)));
        assertThat(response.path("ok").asBoolean())
                .as("POST /%s: %s", path, response)
                .isTrue();
        return response.path("text").asText();
    }
}
