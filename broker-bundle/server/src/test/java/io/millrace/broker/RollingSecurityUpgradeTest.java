package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.port.FreePort;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the procedure of docs/operate/security.md that secures an unsecured cluster without downtime. */
@Timeout(240)
@Tag(Suite.FAULTS)
class RollingSecurityUpgradeTest {

    private static final int NODES = 3;
    private static final int PARTITIONS = 3;

    @TempDir
    private Path directory;

    private final BrokerServer[] nodes = new BrokerServer[NODES];
    private final Set<String> sent = new HashSet<>();

    @AfterEach
    void stop() {
        for (BrokerServer node : nodes) {
            if (node != null) {
                node.close();
            }
        }
    }

    private void start(int node, Map<String, String> settings) throws Exception {
        if (nodes[node] != null) {
            nodes[node].close();
        }
        nodes[node] = BrokerServer.start(BrokerConfig.with(directory.resolve("node-" + node), settings));
        try (Admin admin = Admin.create(client(node, "Platform:test"))) {
            while (!isFullyReplicated(admin)) {
                LockSupport.parkNanos(20_000_000);
            }
        }
    }

    /** Returns whether all started nodes are registered and every partition has a full ISR. */
    private boolean isFullyReplicated(Admin admin) throws Exception {
        long started =
                IntStream.range(0, NODES).filter(node -> nodes[node] != null).count();
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeCluster().nodes().get().size() == started
                && admin.describeTopics(topics).allTopicNames().get().values().stream()
                        .map(TopicDescription::partitions)
                        .flatMap(List::stream)
                        .allMatch(partition -> partition.isr().size()
                                == Math.min(started, partition.replicas().size()));
    }

    /** Returns the settings of an in-process client of the node, such as a connector. */
    private Map<String, Object> client(int node, String principal) {
        return new HashMap<>(nodes[node].clientSettings(principal));
    }

    /** Writes one transaction to all partitions, whose leaders and coordinators are on different nodes. */
    private void send(String transactionalId, Map<String, Object> client) {
        client.put("transactional.id", transactionalId);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String value = transactionalId + " " + sent.size();
                producer.send(new ProducerRecord<>("orders", partition, null, value));
                sent.add(value);
            }
            producer.commitTransaction();
        }
    }

    private void sendInProcess() {
        for (int node = 0; node < NODES; node++) {
            send("connector-" + node, client(node, "Connector:" + node));
        }
    }

    @Test
    void allClientsAreServedWhileNodesAreSecuredOneAtATime() throws Exception {
        Map<String, String> certificate =
                new TestCertificateAuthority(directory.resolve("tls")).sign("node", "Millrace node");
        List<String> unsecured = new ArrayList<>();
        List<String> secured = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            unsecured.add("127.0.0.1:" + FreePort.find());
            secured.add("127.0.0.1:" + FreePort.find());
            start(
                    node,
                    node == 0
                            ? Map.of("listen", unsecured.get(node))
                            : Map.of("listen", unsecured.get(node), "cluster.join", unsecured.getFirst()));
        }
        try (Admin admin = Admin.create(client(0, "Platform:test"))) {
            admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) NODES)))
                    .all()
                    .get();
        }
        // The file that 'millrace secure' writes next to the first node's data.
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
        Path users = Files.writeString(
                directory.resolve("first-users.properties"),
                mechanism.mechanismName() + "\\ shop="
                        + ScramCredentialUtils.credentialToString(
                                new ScramFormatter(mechanism).generateCredential("secret", 4096))
                        + "\n");
        Map<String, Object> anonymous = Map.of("bootstrap.servers", String.join(",", unsecured));
        Map<String, Object> shop = Map.of(
                "bootstrap.servers",
                String.join(",", secured),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"shop\""
                        + " password=\"secret\";",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificate.get("ssl.certificate"));
        for (int node = 0; node < NODES; node++) {
            Map<String, String> bothListeners = new HashMap<>(certificate);
            bothListeners.putAll(Map.of(
                    "listeners",
                    "PLAINTEXT://" + unsecured.get(node) + ",SASL_SSL://" + secured.get(node),
                    "super.users",
                    "User:shop",
                    "cluster.ssl.required",
                    "false",
                    "allow.everyone.if.no.acl.found",
                    "true"));
            start(node, bothListeners);
            assertThat(users).doesNotExist();
            send("anybody", new HashMap<>(anonymous));
            sendInProcess();
        }
        for (int node = 0; node < NODES; node++) {
            Map<String, String> securedOnly = new HashMap<>(certificate);
            securedOnly.putAll(Map.of("listeners", "SASL_SSL://" + secured.get(node), "super.users", "User:shop"));
            start(node, securedOnly);
            send("shop", new HashMap<>(shop));
            sendInProcess();
        }
        assertThat(committed(shop)).containsExactlyInAnyOrderElementsOf(sent);
    }

    private List<String> committed(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("isolation.level", "read_committed");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition("orders", partition))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            while (endOffsets.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }
}
