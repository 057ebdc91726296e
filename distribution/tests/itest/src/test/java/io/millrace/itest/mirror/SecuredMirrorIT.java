package io.millrace.itest.mirror;

import static io.millrace.itest.support.SecuredNode.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The life of a mirror between two nodes with TLS, SASL and ACLs. */
@Tag(Suite.E2E)
@SeveralNodes
class SecuredMirrorIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final TopicPartition ORDERS = new TopicPartition("orders.eu", 0);
    private static final String PASSWORD = "password-of-copier";
    private static final String NEW_PASSWORD = "second-password-of-copier";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private SecuredNode source;
    private SecuredNode target;
    private Admin there;
    private Admin here;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {here, there, target, source}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void topicsGroupsAclsAndSchemasFollowAcrossARestartUntilTheyArePromoted() throws Exception {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        source = SecuredNode.start(directory.resolve("source"), Map.of(), "--set", "log.retention.ms=-1");
        there = source.admin();
        startTarget();
        fillTheSource();
        createNamesEachObstacle();
        everythingFollows();
        aRefusedLoginIsAFindingUntilTheCredentialsAreChanged();
        clashesAndDeletionsAreFindingsAndChangeNothing();
        aConsumerContinuesAfterTheCutoverOfItsTopic();
        aFailoverPromotesTheRest();
    }

    private void startTarget() throws Exception {
        target = SecuredNode.start(directory.resolve("target"), Map.of());
        here = target.admin();
    }

    private void fillTheSource() throws Exception {
        create(there, "payments", "orders.eu", "unselected");
        send(source, "payments", "p0", "p1", "p2");
        try (KafkaProducer<String, String> producer = producer(source, Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            for (String outcome : List.of("committed", "aborted")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders.eu", "key", outcome)).get();
                if (outcome.equals("committed")) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        source.succeed("POST", "/subjects/payments-value/versions", "{\"schema\": \"\\\"string\\\"\"}");
        source.addUser("copier", "");
    }

    private void createNamesEachObstacle() throws Exception {
        assertThat(refusal(Map.of())).contains("does not respond like a Kafka broker", "--client-config");
        assertThat(refusal(Map.of("security.protocol", "SSL"))).contains("TLS handshake", "trust store");
        Map<String, String> settings = new HashMap<>(Map.of("security.protocol", "SSL"));
        settings.put("ssl.truststore.certificates", Files.readString(source.file("etc/tls/ca.crt")));
        assertThat(refusal(settings)).contains("requires a login");
        settings.putAll(login("guessed"));
        assertThat(refusal(settings)).contains("refused the login").doesNotContain("guessed");
        settings.putAll(login(PASSWORD));
        assertThat(refusal(settings)).contains("lacks a right on topic payments", "Read and DescribeConfigs");

        there.createAcls(List.of(
                        acl("copier", AclOperation.READ, ResourceType.TOPIC, "*"),
                        acl("copier", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "*"),
                        acl("copier", AclOperation.DESCRIBE, ResourceType.GROUP, "*"),
                        acl("copier", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster")))
                .all()
                .get();
        assertThat(mirror(
                        0,
                        "create prod " + source.kafkaAddress() + " --topics orders.*,payments --acls --schemas"
                                + " --client-config " + clientConfig(PASSWORD)))
                .contains("created mirror prod");
    }

    private String refusal(Map<String, String> settings) throws Exception {
        var response = target.send(
                ADMIN,
                "POST",
                "/mirrors",
                JSON.writeValueAsString(Map.of(
                        "name",
                        "prod",
                        "source",
                        source.kafkaAddress(),
                        "config",
                        Map.of("topics", "payments"),
                        "client_config",
                        settings)));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        return response.body();
    }

    private void everythingFollows() throws Exception {
        AclBinding revoked = acl("ann", AclOperation.READ, ResourceType.TOPIC, "payments");
        AclBinding unrelated = acl("ann", AclOperation.READ, ResourceType.TOPIC, "unselected");
        there.createAcls(List.of(revoked, unrelated)).all().get();
        create(there, "orders.us");
        there.createPartitions(Map.of("orders.eu", NewPartitions.increaseTo(2)))
                .all()
                .get();
        set(there, "payments", "max.message.bytes", "2000000");
        there.alterConsumerGroupOffsets(
                        "audit", Map.of(PAYMENTS, new OffsetAndMetadata(1000), ORDERS, new OffsetAndMetadata(1, "m")))
                .all()
                .get();
        target.await("the offsets", () -> offset("audit", PAYMENTS) == 3 && offset("audit", ORDERS) == 1);
        awaitHealthy();

        assertThat(here.listTopics().names().get()).contains("orders.us").doesNotContain("unselected");
        assertThat(here.describeTopics(List.of("orders.eu"))
                        .allTopicNames()
                        .get()
                        .get("orders.eu")
                        .partitions())
                .hasSize(2);
        assertThat(setting("payments", "max.message.bytes")).isEqualTo("2000000");
        assertThat(setting("payments", "retention.ms"))
                .as("the source's default")
                .isEqualTo("-1");
        assertThatThrownBy(() -> set(here, "payments", "retention.ms", "1")).hasMessageContaining("follows its source");
        assertThatThrownBy(() -> here.createPartitions(Map.of("payments", NewPartitions.increaseTo(2)))
                        .all()
                        .get())
                .hasMessageContaining("read-only mirror");
        assertThat(target.succeed("GET", "/schemas/ids/1", "")).contains("string");
        assertThat(has(revoked)).isTrue();
        assertThat(has(unrelated)).isFalse();
        assertThat(has(acl("copier", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster")))
                .isFalse();
        assertThat(target.succeed("GET", "/metrics", ""))
                .contains("millrace_mirror_lag_records{mirror=\"prod\",topic=\"payments\"} 0");
    }

    private void aRefusedLoginIsAFindingUntilTheCredentialsAreChanged() throws Exception {
        here.close();
        target.close();
        AclBinding revoked = acl("ann", AclOperation.READ, ResourceType.TOPIC, "payments");
        there.deleteAcls(List.of(revoked.toFilter())).all().get();
        source.succeed("PUT", "/users/copier", "{\"password\": \"" + NEW_PASSWORD + "\"}");
        send(source, "payments", "p3");
        startTarget();
        awaitFinding("refused the login");
        assertThat(PipelineObjects.of(target)
                        .awaitCause("mirror prod", "refused the login")
                        .at("/problem/fix")
                        .asText())
                .contains("--client-config");
        assertThat(mirror(3, "status prod")).containsPattern("payments +stalled +1 +unknown +unknown");

        mirror(0, "update prod --bandwidth 10MiB --client-config " + clientConfig(NEW_PASSWORD));
        awaitHealthy();
        JsonNode object = PipelineObjects.of(target).awaitFresh("mirror prod");
        assertThat(PipelineObjects.refs(object, "inputs")).containsExactly("external " + source.kafkaAddress());
        assertThat(PipelineObjects.refs(object, "outputs")).contains("topic payments", "topic orders.eu");
        assertThat(has(revoked)).isFalse();
        assertThat(mirror(0, "verify prod"))
                .containsPattern("orders.eu +equal +2 ")
                .containsPattern("payments +equal +4 ");
    }

    private void clashesAndDeletionsAreFindingsAndChangeNothing() throws Exception {
        create(here, "orders.own");
        create(there, "orders.own");
        there.deleteTopics(List.of("orders.us")).all().get();
        awaitFinding("topic orders.own already exists here");
        awaitFinding("topic orders.us was deleted at the source");
        send(target, "orders.own", "still writable");
        assertThat(mirror(3, "cutover prod")).contains("orders.own", "orders.us", "nothing was changed");

        try (Browser browser =
                Browser.open(Browser.executable().orElseThrow(), directory, target.url() + "/#/mirrors")) {
            browser.type("Name", ADMIN);
            browser.type("Password", target.password(ADMIN));
            browser.click("Log in");
            browser.click("Mirrors");
            browser.awaitText("topic orders.us was deleted at the source");
            browser.awaitTexts("tbody tr:nth-last-child(-n+2) td:nth-child(4)", "unknown", "0");
            browser.inspect("mirrors");
        }
    }

    private void aConsumerContinuesAfterTheCutoverOfItsTopic() throws Exception {
        try (KafkaConsumer<String, String> consumer = consumer(source)) {
            assertThat(List.of(next(consumer), next(consumer))).containsExactly("p0", "p1");
            consumer.commitSync();
            assertThat(mirror(1, "cutover prod payments --wait 0")).contains("group billing has members");
        }
        assertThat(mirror(0, "cutover prod payments"))
                .containsPattern("payments +0 +4")
                .contains("writable");
        send(target, "payments", "p4");
        try (KafkaConsumer<String, String> consumer = consumer(target)) {
            assertThat(List.of(next(consumer), next(consumer), next(consumer))).containsExactly("p2", "p3", "p4");
        }
        there.alterConsumerGroupOffsets(
                        "audit", Map.of(PAYMENTS, new OffsetAndMetadata(0), ORDERS, new OffsetAndMetadata(2)))
                .all()
                .get();
        target.await("the offset", () -> offset("audit", ORDERS) == 2);
        assertThat(offset("audit", PAYMENTS)).as("in the promoted topic").isEqualTo(4);
    }

    private void aFailoverPromotesTheRest() throws Exception {
        there.close();
        source.close();
        assertThat(mirror(0, "failover prod")).containsPattern("orders.eu +0 +4 ");
        send(target, "orders.us", "writable");
        assertThat(target.succeed("POST", "/subjects/orders-value/versions", "{\"schema\": \"\\\"long\\\"\"}"))
                .contains("\"id\":2");
        String status = target.succeed("GET", "/mirrors/prod", "");
        assertThat(JSON.readTree(status).path("state").asText()).isEqualTo("promoted");
        assertThat(status + Files.readString(target.file("data/logs/millrace.log")))
                .doesNotContain(PASSWORD);
        target.succeed("DELETE", "/mirrors/prod", "");
        assertThat(findings()).isEmpty();
    }

    private String mirror(int exitCode, String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(("mirror " + arguments).split(" ", -1)));
        command.addAll(List.of("--data", target.file("data").toString()));
        Result result = Millrace.command(Duration.ofMinutes(2), command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private void awaitHealthy() throws Exception {
        target.await("a healthy mirror without lag", () -> {
            JsonNode status = JSON.readTree(target.succeed("GET", "/mirrors/prod", ""));
            return status.path("healthy").asBoolean()
                    && status.path("lag_records").asLong(-1) == 0;
        });
    }

    private void awaitFinding(String text) throws Exception {
        target.await(text, () -> findings().stream().anyMatch(detail -> detail.contains(text)));
    }

    private List<String> findings() throws Exception {
        return JSON.readTree(target.succeed("GET", "/status", ""))
                .path("health")
                .valueStream()
                .filter(finding -> finding.path("kind").asText().equals("mirror"))
                .map(finding -> finding.path("detail").asText())
                .toList();
    }

    private static Map<String, String> login(String password) {
        return Map.of(
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "SCRAM-SHA-512",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"copier\" password=\""
                                + password + "\";");
    }

    /** Writes client properties as a team has them, with a JKS trust store. */
    private Path clientConfig(String password) throws Exception {
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        Path store = directory.resolve("trust.jks");
        try (InputStream in = Files.newInputStream(source.file("etc/tls/ca.crt"));
                OutputStream out = Files.newOutputStream(store)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            trusted.store(out, "changeit".toCharArray());
        }
        List<String> lines =
                new ArrayList<>(List.of("ssl.truststore.location=" + store, "ssl.truststore.password=changeit"));
        login(password).forEach((name, value) -> lines.add(name + "=" + value));
        return Files.write(directory.resolve("prod.properties"), lines);
    }

    private static AclBinding acl(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private boolean has(AclBinding acl) throws Exception {
        return !here.describeAcls(acl.toFilter()).values().get().isEmpty();
    }

    private static void create(Admin admin, String... topics) throws Exception {
        for (String topic : topics) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        }
    }

    private static void set(Admin admin, String topic, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private String setting(String topic, String name) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return here.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(name)
                .value();
    }

    private long offset(String group, TopicPartition partition) throws Exception {
        OffsetAndMetadata offset = here.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition);
        return offset == null ? -1 : offset.offset();
    }

    private static KafkaProducer<String, String> producer(SecuredNode node, Map<String, String> more) {
        Properties settings = node.clientSettings();
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void send(SecuredNode node, String topic, String... values) throws Exception {
        try (KafkaProducer<String, String> producer = producer(node, Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private static KafkaConsumer<String, String> consumer(SecuredNode node) {
        Properties settings = node.clientSettings();
        settings.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
        settings.putAll(Map.of("enable.auto.commit", "false", "max.poll.records", "1"));
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("payments"));
        return consumer;
    }

    private static String next(KafkaConsumer<String, String> consumer) {
        ConsumerRecord<String, String> record =
                consumer.poll(Duration.ofMinutes(2)).iterator().next();
        return record.value();
    }
}
