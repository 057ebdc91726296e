package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which addresses reach the broker, and what it tells of itself there. */
@Timeout(60)
class EndpointsTest {

    private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");

    @TempDir
    private Path data;
    private BrokerServer broker;

    private void start(String... config) {
        Map<String, String> all = new HashMap<>(Map.of("listen", "127.0.0.1:0"));
        for (int i = 0; i < config.length; i += 2) {
            all.put(config[i], config[i + 1]);
        }
        broker = BrokerServer.start(BrokerConfig.with(data, all));
    }

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.close();
        }
    }

    private Map<String, Object> inside(String... more) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", broker.bootstrapServers()));
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return all;
    }

    /** One who produces in a transaction, joins a group and commits, so needs leaders and coordinators. */
    private void produceAndConsume() throws Exception {
        try (Admin admin = Admin.create(inside());
                KafkaProducer<String, String> producer = new KafkaProducer<>(inside("transactional.id", "t", "max.block.ms", "20000"), new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(inside("group.id", "g", "auto.offset.reset", "earliest"), new StringDeserializer(),
                        new StringDeserializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "k", "v")).get();
            producer.commitTransaction();
            consumer.subscribe(List.of("orders"));
            ConsumerRecords<String, String> read = ConsumerRecords.empty();
            while (read.isEmpty()) {
                read = consumer.poll(Duration.ofMillis(100));
            }
            consumer.commitSync();
        }
    }

    @Test
    void clientsOfTheSameProcessNeedNotReachTheAdvertisedAddress() throws Exception {
        start("advertised.listen", "nowhere.invalid:19092");
        assertThat(broker.advertised()).isEqualTo("nowhere.invalid:19092");
        produceAndConsume();
        try (Admin admin = Admin.create(inside())) {
            Node node = admin.describeCluster().nodes().get().iterator().next();
            assertThat(node.host() + ":" + node.port()).isEqualTo(broker.bootstrapServers());
        }
    }

    @Test
    void limitsForAllClientsDoNotHoldForThoseOfTheSameProcess() throws Exception {
        start("max.connections", "1", "max.connections.per.ip", "1", "max.connection.creation.rate", "1");
        try (Admin admin = Admin.create(inside()); Socket _ = new Socket("127.0.0.1", Integer.parseInt(broker.advertised().split(":")[1]))) {
            admin.alterClientQuotas(List.of(
                    quotas(ClientQuotaEntity.CLIENT_ID, Map.of("request_percentage", 0.001, "controller_mutation_rate", 0.001)),
                    quotas(ClientQuotaEntity.USER, Map.of("producer_byte_rate", 1.0)),
                    quotas(ClientQuotaEntity.IP, Map.of("connection_creation_rate", 1.0)))).all().get();
            produceAndConsume();
        }
    }

    private static ClientQuotaAlteration quotas(String type, Map<String, Double> values) {
        Map<String, String> ofAll = new HashMap<>();
        ofAll.put(type, null);
        return new ClientQuotaAlteration(new ClientQuotaEntity(ofAll),
                values.entrySet().stream().map(value -> new ClientQuotaAlteration.Op(value.getKey(), value.getValue())).toList());
    }

    private int port() {
        return Integer.parseInt(broker.advertised().replaceAll(".*:", ""));
    }

    private static boolean isReached(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), 10_000);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource({"localhost:0, true, true", "127.0.0.1:0, true, true", "[::1]:0, false, true", "127.0.0.2:0, false, false"})
    void whoConnectsToLocalhostFindsTheBrokerWhicheverAddressThatIs(String listen, boolean ipv4, boolean ipv6) throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(IPV6)).as("a machine with IPv6").isNotNull();
        start("listen", listen);
        assertThat(isReached("127.0.0.1", port())).isEqualTo(ipv4);
        assertThat(isReached("::1", port())).isEqualTo(ipv6);
    }

    @Test
    void anAddressThatWasGivenIsEnoughWhereTheOtherFamilyIsTaken() throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(IPV6)).as("a machine with IPv6").isNotNull();
        try (ServerSocket other = new ServerSocket(FreePort.find(), 1, IPV6)) {
            start("listen", "127.0.0.1:" + other.getLocalPort());
            assertThat(isReached("127.0.0.1", port())).isTrue();
        }
    }

    @Test
    void aPortThatIsTakenOnOneFamilyIsNamed() throws Exception {
        assumeThat(NetworkInterface.getByInetAddress(IPV6)).as("a machine with IPv6").isNotNull();
        try (ServerSocket other = new ServerSocket(FreePort.find(), 1, IPV6)) {
            assertThatThrownBy(() -> start("listen", "localhost:" + other.getLocalPort())).isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("cannot listen on [::1]:" + other.getLocalPort()).hasMessageContaining("--listen");
        }
    }
}
