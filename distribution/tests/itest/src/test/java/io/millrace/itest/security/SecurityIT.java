package io.millrace.itest.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that was secured with {@code millrace secure}, and a cluster of such nodes. */
@Tag(Suite.COMPAT)
@Timeout(240)
@Order(4)
class SecurityIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private Path data;
    private Path etc;
    private final int kafka = Millrace.freePort();
    private final int http = Millrace.freePort();

    private static String run(int exitCode, String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private Map<String, Object> client(String user, String password) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "localhost:" + kafka,
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + password + "\";",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                etc.resolve("tls/ca.crt").toString()));
    }

    @Test
    void authorizedUsersAreServedAndConnectorsKeepRunning() throws Exception {
        data = directory.resolve("data");
        etc = directory.resolve("etc");
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        Files.copy(Path.of("target", "plugins", "connect-file.jar"), plugins.resolve("connect-file.jar"));
        Path input = Files.writeString(directory.resolve("in.txt"), "one\ntwo\n");
        Files.writeString(
                Files.createDirectories(etc.resolve("connectors")).resolve("lines.json"), """
                    {"name": "lines", "config": {"connector.class": "org.apache.kafka.connect.file.FileStreamSourceConnector", "file": "%s", "topic": "lines",
                     "key.converter": "org.apache.kafka.connect.storage.StringConverter", "value.converter": "org.apache.kafka.connect.storage.StringConverter"}}
                    """.formatted(input));
        run(0, "secure", "--data", data.toString(), "--etc", etc.toString());
        String started = run(
                0,
                "start",
                "--background",
                "--data",
                data.toString(),
                "--etc",
                etc.toString(),
                "--listen",
                "127.0.0.1:" + kafka,
                "--http",
                "127.0.0.1:" + http,
                "--plugins",
                plugins.toString());
        try {
            String password = run(0, "user", "add", "reader", "--read", "lines", "--data", data.toString())
                    .replaceAll("(?s).* password (\\S+).*", "$1");
            assertThat(read(password)).containsExactly("one", "two");
            Map<String, Object> plain = client("reader", password);
            // An idempotent producer would be rejected before it names the topic, because the user may write to none.
            plain.put("enable.idempotence", "false");
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(plain, new StringSerializer(), new StringSerializer())) {
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>("lines", "three"))
                                .get())
                        .hasRootCauseInstanceOf(TopicAuthorizationException.class);
            }
            try (Admin wrongPassword = Admin.create(client("reader", "guessed"))) {
                assertThatThrownBy(() -> wrongPassword.listTopics().names().get())
                        .hasRootCauseInstanceOf(SaslAuthenticationException.class);
            }
            assertThat(run(0, "connector", "list", "--data", data.toString())).contains("lines", "RUNNING");
            assertThat(run(0, "topic", "list", "--data", data.toString()))
                    .as("with the credentials in the node's configuration directory")
                    .contains("lines");
            if (Browser.executable().isPresent()) {
                browse(Browser.executable().get(), password);
            }
            assertThat(run(
                            1,
                            "connector",
                            "list",
                            "--url",
                            "https://localhost:" + http,
                            "--ca",
                            etc.resolve("tls/ca.crt").toString(),
                            "--user",
                            "reader:" + password))
                    .contains("User:reader may not GET /connectors");
            assertThat(Files.readString(data.resolve("logs/audit.log")))
                    .contains(
                            "refused User:reader from 127.0.0.1: write topic lines (Produce)",
                            "the password of user reader is wrong");
            assertFailover(started, input, password);
        } finally {
            // It may have been killed.
            Millrace.command(TIMEOUT, "stop", "--data", data.toString());
        }
    }

    @Test
    @Tag(Suite.E2E)
    void plainClientAuthRequiresCertificatesOfSaslClientsAndTheNodesStillWork() throws Exception {
        data = directory.resolve("data");
        etc = directory.resolve("etc");
        String joined = directory.resolve("joined").toString();
        run(0, "secure", "--data", data.toString(), "--etc", etc.toString());
        Files.writeString(
                etc.resolve("millrace.properties"),
                "ssl.client.auth=required\nssl.ca=tls/ca.crt\n",
                StandardOpenOption.APPEND);
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            assertThat(Files.readString(node.file("data/logs/console.log")))
                    .contains("ssl.client.auth=required also applies to listener SASL_SSL");
            node.succeed("GET", "/topics", "");
            run(0, "connector", "list", "--data", data.toString());
            run(1, "topic", "list", "--data", data.toString());
            assertThat(Files.readString(node.file("data/logs/millrace.log"))).contains("the client has no certificate");

            Path keyStore = Files.writeString(
                    directory.resolve("client.pem"),
                    Files.readString(etc.resolve("tls/node.key")) + Files.readString(etc.resolve("tls/node.crt")));
            Files.writeString(
                    etc.resolve("tls/admin.properties"),
                    "ssl.keystore.type=PEM\nssl.keystore.location=" + keyStore + "\n",
                    StandardOpenOption.APPEND);
            run(0, "topic", "list", "--data", data.toString());

            run(
                    0,
                    "start",
                    "--background",
                    "--data",
                    joined,
                    "--etc",
                    etc.toString(),
                    "--listen",
                    "127.0.0.1:" + kafka,
                    "--http",
                    "127.0.0.1:" + http,
                    "--join",
                    node.kafkaAddress());
            node.await("two nodes", () -> node.succeed("GET", "/brokers", "").contains(","));
        } finally {
            Millrace.command(TIMEOUT, "stop", "--data", joined);
        }
    }

    /** Adds two nodes and kills the first. Users, ACLs, records and the connector must survive. */
    private void assertFailover(String first, Path input, String reader) throws Exception {
        int second = Millrace.freePort();
        int third = Millrace.freePort();
        try {
            for (int port : List.of(second, third)) {
                run(
                        0,
                        "start",
                        "--background",
                        "--data",
                        directory.resolve("data-" + port).toString(),
                        "--etc",
                        etc.toString(),
                        "--listen",
                        "127.0.0.1:" + port,
                        "--http",
                        "127.0.0.1:" + Millrace.freePort(),
                        "--plugins",
                        directory.resolve("plugins").toString(),
                        "--join",
                        "127.0.0.1:" + kafka);
            }
            String writer = run(
                            0,
                            "user",
                            "add",
                            "writer",
                            "--write",
                            "sent",
                            "--data",
                            directory.resolve("data-" + second).toString())
                    .replaceAll("(?s).* password (\\S+).*", "$1");
            Map<String, Object> settings = client("writer", writer);
            settings.putAll(Map.of("bootstrap.servers", "127.0.0.1:" + third, "acks", "all"));
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("sent", "before")).get();
                awaitReplicas("127.0.0.1:" + third);
                ProcessHandle.of(Long.parseLong(first.replaceAll("(?s).* as process (\\d+).*", "$1")))
                        .orElseThrow()
                        .destroyForcibly();
                producer.send(new ProducerRecord<>("sent", "after")).get();
            }
            Files.writeString(input, "three\n", StandardOpenOption.APPEND);
            assertThat(read(reader, "127.0.0.1:" + second, 3)).containsExactly("one", "two", "three");
        } finally {
            for (int port : List.of(third, second)) {
                Millrace.command(
                        TIMEOUT,
                        "stop",
                        "--data",
                        directory.resolve("data-" + port).toString());
            }
        }
    }

    /** Waits until all three nodes are in the ISR of every partition. */
    private void awaitReplicas(String bootstrap) throws Exception {
        Properties administrator = new Properties();
        try (Reader file = Files.newBufferedReader(etc.resolve("tls/admin.properties"))) {
            administrator.load(file);
        }
        administrator.put("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(administrator)) {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            List<Integer> isrSizes;
            do {
                Pause.aMoment();
                Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get();
                isrSizes = admin.describeTopics(topics).allTopicNames().get().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> partition.isr().size())
                        .distinct()
                        .toList();
            } while (!isrSizes.equals(List.of(3)) && System.nanoTime() < deadline);
            assertThat(isrSizes).as("ISR sizes").containsExactly(3);
        }
    }

    /** A user who may read one topic sees only that topic. */
    private void browse(Path chromium, String password) throws Exception {
        try (Browser browser = Browser.open(chromium, directory, "https://localhost:" + http + "/#/topics")) {
            browser.type("Name", "reader");
            browser.type("Password", "guessed");
            browser.click("Log in");
            browser.awaitText("wrong user name or password");
            browser.type("Password", password);
            browser.click("Log in");
            browser.click("lines");
            browser.awaitText("two");
            assertThat(browser.value("fetch('console/data/topics').then(answer => answer.json())")
                            .path("topics"))
                    .hasSize(1);
            browser.click("Log out");
            browser.awaitText("Log in to Millrace");
        }
    }

    private List<String> read(String password) {
        return read(password, "localhost:" + kafka, 2);
    }

    private List<String> read(String password, String bootstrap, int count) {
        Map<String, Object> settings = client("reader", password);
        settings.put("bootstrap.servers", bootstrap);
        // The user may not create the topic; the connector creates it.
        settings.putAll(Map.of(
                "group.id", "readers-" + count, "auto.offset.reset", "earliest", "allow.auto.create.topics", "false"));
        List<String> lines = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("lines"));
            for (int i = 0; i < 60 && lines.size() < count; i++) {
                consumer.poll(Duration.ofMillis(500)).forEach(record -> lines.add(record.value()));
            }
        }
        return lines;
    }
}
