package io.millrace.itest.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.module.Krb5LoginModule;
import io.millrace.itest.programs.Measured;
import io.millrace.itest.support.CountingJob;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.RawConnection;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SpreadEvents;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * SASL/GSSAPI with a real KDC and the settings of docs/operate/security.md. The tests are in one class, because a JVM has only
 * one Kerberos configuration.
 */
@Tag(Suite.COMPAT)
@Timeout(600)
class KerberosIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SERVICE = "kafka/localhost";
    private static final String JAAS = "listener.name.sasl_plaintext.gssapi.sasl.jaas.config";
    private static final String RULES = "sasl.kerberos.principal.to.local.rules";
    /** The rules map this principal to the user etl-worker. */
    private static final String WORKER = "ETL/worker";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final int port = Millrace.freePort();
    private final Set<String> nodes = new HashSet<>();
    private final Map<String, String> environment = new HashMap<>();
    private Kdc kdc;
    private Properties server;

    @BeforeEach
    void startKdc() throws Exception {
        kdc = new Kdc(directory.resolve("kdc"));
        kdc.add(SERVICE, "admin", WORKER);
        environment.putAll(kdc.environment());
        System.setProperty(Kdc.CONFIG_PROPERTY, kdc.config().toString());
        // Makes this JVM read the new configuration.
        logIn("admin");
        server = documented("listen.protocol=SASL_PLAINTEXT", SERVICE);
        server.put(RULES, "RULE:[2:$1-$2](ETL-.*)/L, RULE:[1:$1](admin)");
        server.put("sasl.kerberos.service.name", "kafka");
        server.put("sasl.kerberos.ticket.renew.jitter", "0.1");
        server.put("delegation.token.secret.key", "a-long-random-text");
    }

    @AfterEach
    void stop() throws Exception {
        try (Kdc _ = kdc) {
            for (String node : nodes) {
                millrace(node, "stop");
            }
        } finally {
            System.clearProperty(Kdc.CONFIG_PROPERTY);
        }
    }

    @Test
    @Tag(Suite.E2E)
    void clientsActAsTheUsersThatTheirPrincipalsMapTo() throws Exception {
        succeeds(start("node", port));

        assertBehavesLikeKafka();

        kdc.add("stranger");
        assertRejected(client("stranger"));
        await(() -> log("millrace.log").contains("stranger@EXAMPLE.ORG maps to no user"));
        assertThat(log("audit.log")).contains("refused User:etl-worker from 127.0.0.1: create topic salaries");
    }

    @Test
    void apacheKafkaBehavesTheSameWithTheseSettings() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            startKafka(kafka);
            assertBehavesLikeKafka();
        }
    }

    private void assertBehavesLikeKafka() throws Exception {
        createOrders();
        try (Admin admin = Admin.create(client("admin"))) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(admin.describeConfigs(List.of(broker))
                            .all()
                            .get()
                            .get(broker)
                            .entries())
                    .anyMatch(entry -> entry.name().equals(RULES))
                    .noneMatch(entry -> String.valueOf(entry.value()).contains("keyTab"));
        }
        DelegationToken token;
        try (Admin worker = Admin.create(client(WORKER))) {
            await(() -> worker.listTopics().names().get().contains("orders"));
            assertThatThrownBy(() -> worker.createTopics(List.of(new NewTopic("salaries", 1, (short) 1)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            token = worker.createDelegationToken().delegationToken().get();
        }
        assertThat(token.tokenInfo().ownerAsString()).isEqualTo("User:etl-worker");
        assertThat(userOf(logIn(WORKER), "admin@EXAMPLE.ORG")).isEqualTo("etl-worker");

        kdc.add("other/localhost");
        Properties otherService = client("admin");
        otherService.put("sasl.kerberos.service.name", "other");
        assertRejected(otherService);

        Subject withOldTicket = logIn("admin");
        assertThat(userOf(withOldTicket, null)).isEqualTo("admin");
        kdc.rotate(SERVICE, kdc.keytab(SERVICE));
        assertThat(userOf(withOldTicket, null)).isEqualTo("admin");
        produce(client(WORKER), "tea");

        Properties byToken = client(WORKER);
        byToken.put("sasl.mechanism", "SCRAM-SHA-512");
        byToken.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required tokenauth=true username=\""
                        + token.tokenInfo().tokenId() + "\" password=\"" + token.hmacAsBase64String() + "\";");
        produce(byToken, "cup");

        assertThat(kdc.run(
                        "kcat",
                        "-Ceq",
                        "-torders",
                        "-blocalhost:" + port,
                        "-Xsecurity.protocol=SASL_PLAINTEXT",
                        "-Xsasl.kerberos.principal=" + WORKER,
                        "-Xsasl.kerberos.keytab=" + kdc.keytab(WORKER)))
                .endsWith("tea\ncup\n");
    }

    @Test
    void aClientReauthenticatesAndHasTheQuotaOfItsUser() throws Exception {
        server.put("connections.max.reauth.ms", "3000");
        succeeds(start("node", port));
        createOrders();
        try (Admin admin = Admin.create(client("admin"));
                KafkaProducer<String, String> producer = producer(client(WORKER))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("user", "etl-worker")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0)))))
                    .all()
                    .get();
            for (String name : List.of("successful-reauthentication-total", "produce-throttle-time-max")) {
                await(() -> {
                    producer.send(new ProducerRecord<>("orders", "x".repeat(5_000)))
                            .get();
                    return producer.metrics().values().stream()
                            .anyMatch(metric ->
                                    metric.metricName().name().equals(name) && (double) metric.metricValue() > 0);
                });
            }
        }
    }

    @Test
    void commandsUseATicketCacheAndFailuresNameTheirCause() throws Exception {
        succeeds(start("node", port));
        Properties cached = client("admin");
        cached.put("sasl.jaas.config", Krb5LoginModule.class.getName() + " required useTicketCache=true;");
        String[] list = {"topic", "list", "--client-config", write(cached, "client.properties")};
        assertThat(millrace("node", list).output()).contains("kinit");
        kdc.run("kinit", "-kt", kdc.keytab("admin").toString(), "admin");
        succeeds(millrace("node", list));

        try (RawConnection connection = handshake()) {
            connection.send(RawConnection.frame(new byte[] {1, 2, 3}));
            assertThat(connection.isEnded()).isTrue();
        }
        kdc.rotate(SERVICE, directory.resolve("new.keytab"));
        assertRejected(client("admin"));
        await(() -> log("millrace.log").contains("Checksum failed"));
        assertThat(log("millrace.log")).contains("Kerberos: Defective token");

        Files.delete(kdc.keytab(SERVICE));
        assertRejected(client("admin"));
        assertThat(millrace("node", "status").output()).contains(kdc.keytab(SERVICE) + " does not exist");
        Files.move(directory.resolve("new.keytab"), kdc.keytab(SERVICE));
        assertThat(userOf(logIn("admin"), null)).isEqualTo("admin");
        assertThat(succeeds(millrace("node", "status"))).doesNotContain("keytab");
    }

    @Test
    void aWrongSettingOrKeytabFailsTheStart() throws Exception {
        String jaas = server.getProperty(JAAS);
        assertStartFails("sasl.kerberos.service.name", "hdfs", "does not match the principal");
        assertStartFails(RULES, "RULE:x", "Invalid rule");
        assertStartFails("sasl.enabled.mechanisms", "SCRAM-SHA-512", "add GSSAPI");
        assertStartFails(JAAS, jaas.replace(";", ""), "no valid JAAS configuration");
        assertStartFails(JAAS, "org.example.Module required;", "org.example.Module is not supported");
        assertStartFails(JAAS, jaas.replace("storeKey=true", ""), "storeKey=true");
        assertStartFails(JAAS, jaas.replace("kafka-localhost", "missing"), "missing.keytab does not exist");
        assertStartFails(JAAS, jaas.replace("kafka-localhost", "admin"), "has no usable key for " + SERVICE);
        kdc.rotate(SERVICE, directory.resolve("new.keytab"));
        assertStartFails(JAAS, jaas, "cannot log in with keytab");

        kdc.close();
        server.put(JAAS, jaas.replace(";", " isInitiator=false;"));
        succeeds(start("node", port));
    }

    private void assertStartFails(String key, String value, String message) throws Exception {
        Result result = start("node", port, "--set", key + "=" + value);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        assertThat(result.output()).contains(key, message);
    }

    @Test
    void threeNodesWithTlsAndAJaasFileServeClientsAcrossARestart() throws Exception {
        Path jaas = Files.writeString(
                directory.resolve("jaas.conf"),
                "KafkaServer { org.apache.kafka.common.security.scram.ScramLoginModule required; " + server.get(JAAS)
                        + " };");
        environment.put("MILLRACE_OPTS", kdc.jvmOption() + " -Djava.security.auth.login.config=" + jaas);
        succeeds(millrace("node", "secure", "--etc", directory.resolve("etc").toString()));
        server.clear();
        server.load(new StringReader(Files.readString(directory.resolve("etc/millrace.properties"))));
        server.put("sasl.enabled.mechanisms", "GSSAPI");
        server.put("listener.name.sasl_ssl." + RULES, "RULE:[2:$1](ETL)s/.+/admin/");
        int second = Millrace.freePort();
        succeeds(start("node", port));
        succeeds(start("second", second, "--join", "localhost:" + port));
        succeeds(start("third", Millrace.freePort(), "--join", "localhost:" + port));
        Properties client = client(WORKER);
        client.put("bootstrap.servers", "localhost:" + port + ",localhost:" + second);
        client.put("security.protocol", "SASL_SSL");
        client.put("ssl.truststore.type", "PEM");
        client.put(
                "ssl.truststore.location", directory.resolve("etc/tls/ca.crt").toString());
        try (Admin admin = Admin.create(client)) {
            await(() ->
                    admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                    .all()
                    .get();
        }
        produce(client, "tea");
        succeeds(millrace("node", "stop"));
        produce(client, "cup");
        succeeds(start("node", port));

        assertThat(succeeds(millrace(
                        "node",
                        "consume",
                        "orders",
                        "--from-beginning",
                        "--max-messages",
                        "2",
                        "--client-config",
                        write(client, "client.properties"))))
                .contains("tea", "cup");
    }

    @Test
    void connectorsAndJobsRunOnAKerberizedKafka() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            startKafka(kafka);
            Properties settings = documented("security.protocol=SASL_PLAINTEXT", "admin");
            write(settings, "etc/millrace.properties");
            String[] options = {
                "--kafka",
                "localhost:" + port,
                "--etc",
                directory.resolve("etc").toString()
            };
            try (Millrace node = Millrace.startWith(environment, directory.resolve("node"), options);
                    Admin admin = Admin.create(client("admin"))) {
                admin.createTopics(SpreadEvents.topics("count")).all().get();
                node.sendFile("POST", "/plugins?filename=connect-file.jar", Path.of("target/plugins/connect-file.jar"));
                node.sendFile(
                        "POST",
                        "/plugins?filename=measured-1.0.0.jar",
                        PluginFile.of(Measured.class).writeTo(directory.resolve("measured.jar")));
                Path output = Files.createFile(directory.resolve("out.txt"));
                String connector = """
                    {"connector.class": "FileStream%s", "file": "%s", "%s": "%s",
                     "key.converter": "org.apache.kafka.connect.storage.StringConverter",
                     "value.converter": "org.apache.kafka.connect.storage.StringConverter"}
                    """;
                String results = Measured.RESULTS + "count";
                node.send(
                        "PUT",
                        "/connectors/in/config",
                        connector.formatted(
                                "Source", Files.writeString(directory.resolve("in.txt"), "tea\n"), "topic", results));
                node.send("PUT", "/connectors/out/config", connector.formatted("Sink", output, "topics", results));
                CountingJob.create(node, "millrace");
                try (KafkaProducer<String, String> producer = producer(client("admin"))) {
                    producer.send(new ProducerRecord<>(Measured.EVENTS, "key", "x"))
                            .get();
                }
                await(() -> Files.readAllLines(output).containsAll(List.of("tea", "1")));
                assertThat(node.get("/topics").toString()).contains(results);
            }

            settings.put("sasl.kerberos.service.name", "unknown");
            server = settings;
            Files.delete(kdc.keytab("admin"));
            start("node", Millrace.freePort(), "--kafka", "localhost:" + port);
            await(() -> log("millrace.log").contains("login failed"));
            kdc.rotate("admin", kdc.keytab("admin"));
            await(() -> log("millrace.log").contains("terminated during authentication"));
            await(() -> log("millrace.log").contains("the KDC has no Kerberos principal"));
        }
    }

    private void startKafka(KafkaPeer kafka) throws Exception {
        for (String key : server.stringPropertyNames()) {
            kafka.set(key, server.getProperty(key));
        }
        Properties formatted = new Properties();
        formatted.load(new StringReader(Files.readString(directory.resolve("kafka/server.properties"))));
        String listeners = formatted.get("listeners") + ",SASL_PLAINTEXT://localhost:" + port;
        kafka.set("listeners", listeners);
        kafka.set("advertised.listeners", listeners);
        kafka.set(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT");
        kafka.set(
                JAAS.replace("gssapi", "scram-sha-512"),
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
        kafka.set("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        kafka.set("super.users", "User:admin;User:ANONYMOUS");
        kafka.startWith(kdc.jvmOption());
    }

    /** Returns the settings of the block of docs/operate/security.md that starts with a text, for another principal. */
    private Properties documented(String start, String principal) throws IOException {
        String block = PageBlock.of(Files.readString(Path.of("../../../docs/operate/security.md"))).stream()
                .map(PageBlock::text)
                .filter(text -> text.startsWith(start))
                .findFirst()
                .orElseThrow();
        Properties settings = new Properties();
        settings.load(new StringReader(block.replaceAll(
                        "/etc/security/\\w+\\.keytab", kdc.keytab(principal).toString())
                .replaceAll("principal=\"[^@]+", "principal=\"" + principal)));
        return settings;
    }

    private Properties client(String principal) throws IOException {
        Properties settings = documented("security.protocol=SASL_PLAINTEXT", principal);
        settings.put("bootstrap.servers", "localhost:" + port);
        return settings;
    }

    private Subject logIn(String principal) throws Exception {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(
                subject,
                null,
                Map.of(),
                Map.of(
                        "refreshKrb5Config",
                        "true",
                        "useKeyTab",
                        "true",
                        "keyTab",
                        kdc.keytab(principal).toString(),
                        "principal",
                        principal));
        module.login();
        module.commit();
        return subject;
    }

    /** Version 0 is followed by raw tokens, as kafka-python sends them. */
    private RawConnection handshake() throws IOException {
        RawConnection connection = new RawConnection(port);
        connection.receive(connection.send(
                new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism("GSSAPI"), (short) 0)));
        return connection;
    }

    /** Returns the user that the broker takes a client for. Kafka's client cannot choose its authorization id. */
    private String userOf(Subject subject, String authorizationId) {
        return Subject.callAs(subject, () -> {
            SaslClient sasl = Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, authorizationId, "kafka", "localhost", Map.of(), null);
            try (RawConnection connection = handshake()) {
                connection.send(RawConnection.frame(sasl.evaluateChallenge(new byte[0])));
                while (!sasl.isComplete()) {
                    connection.send(RawConnection.frame(sasl.evaluateChallenge(connection.receiveFrame())));
                }
                var request = new CreateDelegationTokenRequest.Builder(
                        new CreateDelegationTokenRequestData().setMaxLifetimeMs(-1));
                return ((CreateDelegationTokenResponse) connection.receive(connection.send(request.build((short) 2))))
                        .data()
                        .principalName();
            }
        });
    }

    private void createOrders() throws Exception {
        try (Admin admin = Admin.create(client("admin"))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                            new AccessControlEntry("User:etl-worker", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    private static KafkaProducer<String, String> producer(Properties settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void produce(Properties settings, String value) throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> producer = producer(settings)) {
            producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    private static void assertRejected(Properties settings) {
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class)
                    .hasMessageContaining("invalid credentials with SASL mechanism GSSAPI");
        }
    }

    private Result start(String node, int kafkaPort, String... options) throws Exception {
        write(server, "etc/millrace.properties");
        nodes.add(node);
        List<String> command = new ArrayList<>(List.of(
                "start", "--background", "--etc", directory.resolve("etc").toString()));
        command.addAll(List.of("--listen", "localhost:" + kafkaPort, "--http", "127.0.0.1:" + Millrace.freePort()));
        command.addAll(List.of(options));
        return millrace(node, command.toArray(String[]::new));
    }

    private Result millrace(String node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--data", directory.resolve(node).toString()));
        return Millrace.commandWith(environment, TIMEOUT, command.toArray(String[]::new));
    }

    private static String succeeds(Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private String write(Properties settings, String name) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        try (Writer writer = Files.newBufferedWriter(file)) {
            settings.store(writer, null);
        }
        return file.toString();
    }

    private String log(String name) throws IOException {
        return Files.readString(directory.resolve("node/logs").resolve(name));
    }

    private void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out; the logs are in " + directory);
            }
            Pause.aMoment();
        }
    }
}
