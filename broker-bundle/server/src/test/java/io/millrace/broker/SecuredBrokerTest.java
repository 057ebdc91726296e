package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.Access.Wish;
import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.broker.access.Audit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** On a secured broker, quotas, ACLs and the audit log apply to network clients and in-process clients alike. */
@Timeout(60)
class SecuredBrokerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private static Path data;

    private static BrokerServer broker;
    private static Admin root;

    @BeforeAll
    static void start() throws Exception {
        broker = BrokerServer.start(BrokerConfig.with(
                data,
                Map.of(
                        "listeners",
                        "SASL_PLAINTEXT://127.0.0.1:0",
                        "super.users",
                        "User:root",
                        "audit.log.topic",
                        "audit",
                        "quota.window.num",
                        "2")));
        root = Admin.create(inProcess("User:root"));
        root.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
                .all()
                .get();
        for (String user : List.of("ann", "bob")) {
            broker.access().user(user, "of-" + user);
            broker.access().allow(user, List.of(new Wish("WRITE", "TOPIC", "orders")));
        }
    }

    @AfterAll
    static void stop() {
        root.close();
        broker.close();
    }

    /** Returns the settings of an in-process client, such as those that serve HTTP requests. */
    private static Map<String, Object> inProcess(String principal) {
        return new HashMap<>(broker.clientSettings(principal));
    }

    private static Map<String, Object> overTheNetwork(String user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                broker.advertised(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user
                        + "\" password=\"of-" + user + "\";"));
    }

    /** Produces a record and returns the client's throttle time in milliseconds. */
    private static double throttleTimeMs(Map<String, Object> client) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("orders", new byte[60_000])).get();
            return producer.metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("produce-throttle-time-max"))
                    .mapToDouble(metric -> ((Number) metric.getValue().metricValue()).doubleValue())
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void setQuota(String user, Double bytes) throws Exception {
        Map<String, String> entity = new HashMap<>();
        entity.put(ClientQuotaEntity.USER, user);
        root.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(entity),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytes)))))
                .all()
                .get();
    }

    @Test
    void userQuotasAlsoApplyOverHttp() throws Exception {
        setQuota("ann", 10_000.0);
        assertThat(throttleTimeMs(overTheNetwork("ann"))).isPositive();
        assertThat(throttleTimeMs(inProcess("User:ann"))).isPositive();
        assertThat(throttleTimeMs(overTheNetwork("bob"))).isZero();
        setQuota(null, 10_000.0);
        assertThat(throttleTimeMs(inProcess("User:bob")))
                .as("the default user quota applies")
                .isPositive();
        assertThat(throttleTimeMs(inProcess("Job:bob")))
                .as("the default user quota does not apply to jobs")
                .isZero();
        setQuota(null, null);
    }

    @Test
    void aDenyAclForAJobAlsoAppliesToInProcessWrites() throws Exception {
        root.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "salaries", PatternType.LITERAL),
                        new AccessControlEntry("Job:copier", "*", AclOperation.WRITE, AclPermissionType.DENY))))
                .all()
                .get();
        try (LogWriter writer =
                broker.localLogs().writer("Job:copier", "copier", "copier").orElseThrow()) {
            Producer producer = writer.open(TIMEOUT).get();
            assertThat(writer.append(
                                    List.of(
                                            LocalWriterTest.batch(new TopicPartition("salaries", 0), producer, 0, "a"),
                                            LocalWriterTest.batch(new TopicPartition("orders", 0), producer, 0, "a")),
                                    TIMEOUT)
                            .get())
                    .extracting(Appended::error)
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED.code(), (short) 0);
        }
    }

    @Test
    void theAuditLogLeavesOutRepeatedChecksAndTheMarkersOfNodes() throws Exception {
        List<String> entries = new CopyOnWriteArrayList<>();
        Consumer<Audit.Event> listener = event -> entries.add(event.principal() + " " + event.detail());
        Audit.addListener(listener);
        try {
            Wish action = Wish.ofCluster("ALTER_CONFIGS");
            assertThat(broker.access().allows("User:root", "::1", action, "first"))
                    .isTrue();
            assertThat(broker.access().stillAllows("User:root", "::1", action, "again"))
                    .isTrue();
            assertThat(broker.access().stillAllows("User:bob", "::1", action, "again"))
                    .isFalse();
            for (String principal : List.of("Platform:node-2", "User:root")) {
                try (Admin admin = Admin.create(inProcess(principal))) {
                    admin.abortTransaction(new AbortTransactionSpec(new TopicPartition("salaries", 0), 7, (short) 0, 0))
                            .all()
                            .get();
                }
            }
        } finally {
            Audit.removeListener(listener);
        }
        assertThat(entries)
                .filteredOn(entry -> entry.matches(".* (first|again|WriteTxnMarkers)"))
                .containsExactly("User:root first", "User:bob again", "User:root WriteTxnMarkers");
    }

    @Test
    void theAuditLogIsWrittenToATopic() throws Exception {
        try (KafkaProducer<byte[], byte[]> bob =
                new KafkaProducer<>(inProcess("User:bob"), new ByteArraySerializer(), new ByteArraySerializer())) {
            assertThatThrownBy(() -> bob.send(new ProducerRecord<>("salaries", new byte[1]))
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
        List<String> lines = new ArrayList<>();
        try (KafkaConsumer<String, String> reader =
                new KafkaConsumer<>(inProcess("User:root"), new StringDeserializer(), new StringDeserializer())) {
            TopicPartition audit = new TopicPartition("audit", 0);
            reader.assign(List.of(audit));
            reader.seekToBeginning(List.of(audit));
            while (lines.stream().noneMatch(line -> line.contains("salaries") && line.contains("User:bob"))) {
                reader.poll(Duration.ofMillis(200)).forEach(record -> lines.add(record.value()));
            }
        }
        assertThat(lines)
                .anySatisfy(line -> assertThat(line)
                        .contains(
                                "\"allowed\":false",
                                "\"principal\":\"User:bob\"",
                                "\"host\":\"127.0.0.1\"",
                                "\"time\":\""));
        assertThat(lines)
                .anySatisfy(line -> assertThat(line)
                        .contains("\"allowed\":true", "create topic orders")
                        .doesNotContain("\n"));
    }
}
