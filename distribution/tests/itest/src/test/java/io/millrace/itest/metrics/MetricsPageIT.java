package io.millrace.itest.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the alert rules, the dashboard and docs/reference/metrics.md with the scrape of a node that uses every
 * feature. The page is written from that scrape, because many meters compute their names.
 */
@Tag(Suite.E2E)
class MetricsPageIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Path PAGE = AlertRulesIT.DOCS.resolve("reference/metrics.md");
    private static final String BEGIN = "<!-- metrics: written by MetricsPageIT -->\n";
    private static final boolean WRITE = "write".equals(System.getProperty("millrace.docs"));
    private static final Pattern QUERIED =
            Pattern.compile("\\b((?:kafka|millrace|jvm|process|system)_\\w+?)(?:_bucket)?\\b");
    private static final Pattern DECLARED = Pattern.compile("Meter\\.\\w+\\(\\s*\"(\\w+)\",");
    private static final Pattern LISTED = Pattern.compile("(?m)^\\| `(\\w+)` \\| (?:counter|gauge|summary|histogram) ");
    /** The kinds that the rules and panels select. */
    private static final List<String> KINDS = List.of("source", "view", "sink", "copy", "queue");

    @TempDir
    private Path directory;

    private Millrace node;

    @Test
    void aNodeExportsWhatTheAlertsAndTheDashboardQueryAndThePageListsAllOfIt() throws Exception {
        String page = Files.readString(PAGE);
        Set<String> wanted =
                find(QUERIED, Files.readString(AlertRulesIT.RULES) + Files.readString(AlertRulesIT.DASHBOARD));
        wanted.addAll(declared());
        wanted.addAll(WRITE ? Set.of() : find(LISTED, page));
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Millrace mirrored = Millrace.start(directory.resolve("mirrored"));
                Millrace started = Millrace.start(
                        directory.resolve("data"),
                        "--set=remote.storage.url=" + directory.resolve("tier").toUri(),
                        "--set=backup.url=" + directory.resolve("backup"))) {
            node = started;
            useEveryFeature("127.0.0.1:" + postgres.port(), mirrored);

            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            Scrape scrape;
            do {
                Pause.betweenStatusRequests();
                useBriefly();
                scrape = scrape();
            } while (!missing(scrape, wanted).isEmpty() && System.nanoTime() < deadline);

            assertThat(missing(scrape, wanted))
                    .as("not exported; use its feature here, or remove it from the docs")
                    .isEmpty();
            String expected = page.substring(0, page.indexOf(BEGIN))
                    + BEGIN
                    + scrape.tables()
                    + page.substring(page.indexOf("<!-- end -->"));
            if (WRITE) {
                Files.writeString(PAGE, expected);
            }
            assertThat(Files.readString(PAGE))
                    .as(
                            "write it anew with: ./mvnw verify -pl distribution/tests/itest -am -DskipUnitTests -Dit.test=MetricsPageIT -Dmillrace.docs=write")
                    .isEqualTo(expected);
        }
    }

    private static List<String> missing(Scrape scrape, Set<String> wanted) {
        List<String> missing = new ArrayList<>(wanted);
        missing.removeAll(scrape.names());
        KINDS.stream()
                .map(kind -> "millrace_pipeline_freshness_seconds{kind=\"" + kind + "\"")
                .filter(sample -> !scrape.text().contains(sample))
                .forEach(missing::add);
        return missing;
    }

    /** The meters whose names are literals, so that those of a new feature cannot be left out. */
    private static Set<String> declared() throws Exception {
        Result sources = Result.of(
                TIMEOUT,
                List.of("git", "grep", "--untracked", "-h", "-A1", "Meter\\.", ":/*/src/main/*.java"),
                Map.of());
        Set<String> names = find(DECLARED, sources.output());
        assertThat(names).as(sources.output()).contains("millrace_share_lag", "millrace_mirror_lag_seconds");
        return names;
    }

    private static Set<String> find(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void useEveryFeature(String postgres, Millrace mirrored) throws Exception {
        CopiedDatabase shop = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, postgres, "shop");
        shop.run("CREATE TABLE orders (id int PRIMARY KEY)", "INSERT INTO orders VALUES (1)");
        run(
                "copy",
                "create",
                "replica",
                shop.url(),
                CopiedDatabase.create(CopiedDatabase.POSTGRESQL, postgres, "replica")
                        .url());
        run("sql", "-c", """
            CREATE SOURCE shop FROM '%s';
            CREATE MATERIALIZED VIEW ids AS SELECT id, count(*) AS n FROM shop.orders GROUP BY id;
            CREATE SINK report FROM ids INTO '%s' TABLE ids
            """.formatted(
                        shop.url(),
                        CopiedDatabase.create(CopiedDatabase.POSTGRESQL, postgres, "reports")
                                .url()));
        try (Admin admin = Admin.create(ClientSettings.of(mirrored.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("payments", 1, (short) 1)))
                    .all()
                    .get();
        }
        run("mirror", "create", "east", mirrored.bootstrap(), "--topics", "payments");
        run("topic", "create", "jobs", "--config", "remote.storage.enable=true");
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            admin.alterConsumerGroupOffsets("readers", Map.of(new TopicPartition("jobs", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            admin.alterClientQuotas(List.of(
                            quota(
                                    "client-id",
                                    "limited",
                                    "producer_byte_rate",
                                    "consumer_byte_rate",
                                    "request_percentage"),
                            quota("ip", "127.0.0.1", "connection_creation_rate")))
                    .all()
                    .get();
        }
    }

    private static ClientQuotaAlteration quota(String type, String name, String... keys) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(type, name)),
                Stream.of(keys)
                        .map(key -> new ClientQuotaAlteration.Op(key, 1e6))
                        .toList());
    }

    /** The meters of queues and quotas disappear soon after their clients. */
    private void useBriefly() throws Exception {
        Map<String, Object> settings = ClientSettings.of(node.bootstrap(), Map.of("client.id", "limited"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("jobs", 0, null, "next")).get();
            consumer.assign(List.of(new TopicPartition("jobs", 0)));
            consumer.seek(new TopicPartition("jobs", 0), 0);
            assertThat(consumer.poll(TIMEOUT)).isNotEmpty();
        }
        node.send("POST", "/queues/workers/receive", "{\"topic\": \"jobs\", \"wait_ms\": 500}");
    }

    private void run(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add("--data=" + directory.resolve("data"));
        Result result = Millrace.command(TIMEOUT, command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private Scrape scrape() throws IOException {
        try (InputStream body = URI.create(node.url() + "/metrics").toURL().openStream()) {
            return new Scrape(new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
