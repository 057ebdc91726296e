package io.millrace.broker;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.settings.HostPort;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs one broker with non-default settings. Each test checks the effect of one setting. */
@Timeout(60)
class BrokerSettingsTest {

    @TempDir
    private static Path data;

    private static BrokerServer broker;
    private static Admin admin;

    private WireClient wire;

    @BeforeAll
    static void start() {
        broker = BrokerServer.start(BrokerConfig.with(
                data,
                Map.ofEntries(
                        entry("listeners", "PLAINTEXT://127.0.0.1:0,QUORUM://127.0.0.1:0"),
                        entry("controller.listener.names", "QUORUM"),
                        entry("cluster.listen", "127.0.0.2:0"),
                        entry("node.id", "7"),
                        entry("num.partitions", "3"),
                        entry("offsets.topic.num.partitions", "2"),
                        entry("transaction.state.log.num.partitions", "1"),
                        entry("fetch.max.bytes", "2500"),
                        entry("max.incremental.fetch.session.cache.slots", "0"),
                        entry("max.in.flight.requests", "1"),
                        entry("socket.request.max.bytes", "20000"),
                        entry("group.min.session.timeout.ms", "100"),
                        entry("group.max.session.timeout.ms", "20000"),
                        entry("offset.metadata.max.bytes", "5"),
                        entry("transaction.max.timeout.ms", "600000"),
                        entry("transaction.partition.verification.enable", "false"),
                        entry("producer.id.expiration.ms", "1"),
                        entry("log.retention.check.interval.ms", "20"),
                        entry("log.cleaner.enable", "false"),
                        entry("log.journal.bytes", "1048576"),
                        entry("quota.window.num", "3"),
                        entry("quota.window.size.seconds", "50"),
                        entry("controller.quota.window.num", "3"),
                        entry("controller.quota.window.size.seconds", "100"))));
        admin = new TestClients(broker).admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @BeforeEach
    void connect() throws IOException {
        wire = new WireClient(broker.advertised());
    }

    @AfterEach
    void disconnect() throws IOException {
        wire.close();
    }

    @Test
    void theNodeHasItsIdAndListensOnlyOnTheConfiguredAddresses() throws Exception {
        assertThat(admin.describeCluster().nodes().get()).map(Node::id).containsExactly(7);
        ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "7");
        Config config = admin.describeConfigs(List.of(node)).all().get().get(node);
        assertThat(config.get("listeners").value()).isEqualTo("PLAINTEXT://" + broker.advertised());
        int port = HostPort.parse("cluster.listen", config.get("cluster.listen").value())
                .port();
        try (Socket peer = new Socket("127.0.0.2", port)) {
            assertThat(peer.isConnected()).isTrue();
        }
    }

    @Test
    void topicsHaveTheConfiguredNumberOfPartitions() throws Exception {
        admin.createTopics(List.of(new NewTopic("default", Optional.empty(), Optional.empty())))
                .all()
                .get();
        admin.listGroups().all().get();
        admin.listTransactions().all().get();
        List<String> names = List.of("default", "__consumer_offsets", "__transaction_state");
        Map<String, TopicDescription> topics =
                admin.describeTopics(names).allTopicNames().get();
        assertThat(names).map(name -> topics.get(name).partitions().size()).containsExactly(3, 2, 1);
    }

    @Test
    void aFetchResponseIsNoLargerThanTheNodeAllows() throws Exception {
        create("fetched");
        for (int i = 0; i < 5; i++) {
            produce("fetched", records(1_000));
        }
        assertThat(fetchedBytes((FetchResponseData) wire.call(ApiKeys.FETCH, 12, fetch("fetched", 0))))
                .isBetween(2_000, 2_500);
    }

    @Test
    void thereAreNoMoreFetchSessionsThanSlots() throws Exception {
        create("session");
        FetchResponseData response = (FetchResponseData)
                wire.call(ApiKeys.FETCH, 12, fetch("session", 0).setSessionEpoch(0));
        assertThat(response.errorCode()).isZero();
        assertThat(response.sessionId()).isZero();
    }

    @Test
    void aRequestIsNotReadWhileTooManyAreInFlight() throws Exception {
        create("pipelined");
        int fetch = wire.send(ApiKeys.FETCH, 12, fetch("pipelined", 300));
        int waiting = wire.send(ApiKeys.FETCH, 12, fetch("pipelined", 0));
        int produce = wire.send(ApiKeys.PRODUCE, 9, produceRequest("pipelined", records(10)));
        assertThat(fetchedBytes((FetchResponseData) wire.receive(ApiKeys.FETCH, 12, fetch)))
                .isZero();
        wire.receive(ApiKeys.FETCH, 12, waiting);
        assertThat(error((ProduceResponseData) wire.receive(ApiKeys.PRODUCE, 9, produce)))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void aRequestThatIsTooLargeClosesItsConnection() throws Exception {
        create("large");
        assertThat(error(produce("large", records(19_000)))).isEqualTo(Errors.NONE);
        assertThatThrownBy(() -> produce("large", records(20_001)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "99, INVALID_SESSION_TIMEOUT",
        "100, MEMBER_ID_REQUIRED",
        "20000, MEMBER_ID_REQUIRED",
        "20001, INVALID_SESSION_TIMEOUT"
    })
    void aSessionTimeoutMustBeWithinTheBounds(int timeoutMs, Errors expected) throws Exception {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId("sessions")
                .setSessionTimeoutMs(timeoutMs)
                .setProtocolType("consumer");
        request.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        assertThat(((JoinGroupResponseData) wire.call(ApiKeys.JOIN_GROUP, 5, request)).errorCode())
                .isEqualTo(expected.code());
    }

    @ParameterizedTest
    @CsvSource({
        "group.version, 1, ",
        "share.version, 2, ",
        "group.version, 0, 'group.version is already at level 1, and Millrace does not lower'",
        "streams.version, 2, supports streams.version up to level 1",
        "metadata.version, 30, Millrace has no feature metadata.version"
    })
    void onlyTheFeatureLevelInForceIsConfirmed(String feature, short level, String reason) throws Exception {
        var result = admin.updateFeatures(
                        Map.of(feature, new FeatureUpdate(level, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)))
                .all();
        if (reason == null) {
            result.get();
        } else {
            assertThatThrownBy(result::get)
                    .hasCauseInstanceOf(InvalidUpdateVersionException.class)
                    .hasMessageContaining(reason);
        }
    }

    @Test
    void theMetadataOfAnOffsetIsLimited() throws Exception {
        TopicPartition partition = create("committed");
        admin.alterConsumerGroupOffsets("notes", Map.of(partition, new OffsetAndMetadata(0, "12345")))
                .all()
                .get();
        assertThatThrownBy(() -> admin.alterConsumerGroupOffsets(
                                "notes", Map.of(partition, new OffsetAndMetadata(0, "123456")))
                        .all()
                        .get())
                .hasCauseInstanceOf(OffsetMetadataTooLarge.class);
    }

    @Test
    void aTransactionTimeoutIsLimited() throws Exception {
        assertThat(init("patient", 600_000).errorCode()).isZero();
        assertThat(init("patient", 600_001).errorCode()).isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT.code());
    }

    @Test
    void aWriteToAPartitionThatWasNotAddedIsRejectedOnlyWithVerification() throws Exception {
        String key = "transaction.partition.verification.enable";
        assertThat(writeWithoutAdding("static")).isEqualTo(Errors.NONE);
        set("", key, "true");
        assertThat(writeWithoutAdding("of-cluster")).isEqualTo(Errors.INVALID_TXN_STATE);
        set("7", key, "false");
        assertThat(writeWithoutAdding("of-node")).isEqualTo(Errors.NONE);
    }

    @Test
    void anIdleProducerExpiresAtTheNextRetentionCheck() throws Exception {
        TopicPartition partition = create("idle");
        assertThat(error(produce(
                        "idle",
                        MemoryRecords.withIdempotentRecords(
                                Compression.NONE,
                                99,
                                (short) 0,
                                0,
                                new SimpleRecord(System.currentTimeMillis(), new byte[1])))))
                .isEqualTo(Errors.NONE);
        while (!admin.describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers()
                .isEmpty()) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void thereIsNoCleanerIfItIsDisabled() {
        assertThat(broker.cleaner()).isEmpty();
    }

    @Test
    void theJournalStaysWithinItsSize() throws Exception {
        create("journaled");
        for (int i = 0; i < 100; i++) {
            assertThat(error(produce("journaled", records(15_000)))).isEqualTo(Errors.NONE);
        }
        try (Stream<Path> files = Files.list(data.resolve("logs"))) {
            assertThat(files.filter(file -> file.getFileName().toString().startsWith("journal-"))
                            .mapToLong(file -> file.toFile().length())
                            .sum())
                    .isBetween(1L, 1_048_576L);
        }
    }

    /** Two full windows of 50 s at 100 bytes per second allow 10,000 bytes at once. */
    @Test
    void aByteRateIsAveragedOverTheQuotaWindows() throws Exception {
        create("metered");
        withQuota("producer_byte_rate", 100, () -> {
            assertThat(produce("metered", records(8_000)).throttleTimeMs()).isZero();
            assertThat(produce("metered", records(12_000)).throttleTimeMs()).isPositive();
        });
    }

    /** Three windows of 100 s at 0.01 partitions per second allow three at once, and one overdraft. */
    @Test
    void aMutationRateAllowsABurstOfItsWindows() throws Exception {
        withQuota("controller_mutation_rate", 0.01, () -> {
            List<Errors> errors = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                CreateTopicsRequestData request = new CreateTopicsRequestData();
                request.topics()
                        .add(new CreatableTopic()
                                .setName("burst-" + i)
                                .setNumPartitions(2)
                                .setReplicationFactor((short) 1));
                CreateTopicsResponseData response =
                        (CreateTopicsResponseData) wire.call(ApiKeys.CREATE_TOPICS, 7, request);
                errors.add(Errors.forCode(response.topics().iterator().next().errorCode()));
                if (response.throttleTimeMs() > 0) {
                    // A throttled connection is not read for that long.
                    disconnect();
                    connect();
                }
            }
            assertThat(errors).containsExactly(Errors.NONE, Errors.NONE, Errors.THROTTLING_QUOTA_EXCEEDED);
        });
    }

    private interface Requests {
        void send() throws IOException;
    }

    private static void withQuota(String key, double value, Requests requests) throws Exception {
        ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "wire"));
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(client, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
        try {
            requests.send();
        } finally {
            admin.alterClientQuotas(List.of(
                            new ClientQuotaAlteration(client, List.of(new ClientQuotaAlteration.Op(key, null)))))
                    .all()
                    .get();
        }
    }

    private static void set(String node, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, node),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static TopicPartition create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        return new TopicPartition(topic, 0);
    }

    private Errors writeWithoutAdding(String name) throws Exception {
        create(name);
        InitProducerIdResponseData producer = init(name, 60_000);
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, new SimpleRecord(new byte[1]));
        return error((ProduceResponseData)
                wire.call(ApiKeys.PRODUCE, 9, produceRequest(name, records).setTransactionalId(name)));
    }

    private InitProducerIdResponseData init(String id, int timeoutMs) throws IOException {
        return (InitProducerIdResponseData) wire.call(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs));
    }

    private static MemoryRecords records(int bytes) {
        return MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[bytes]));
    }

    private ProduceResponseData produce(String topic, MemoryRecords records) throws IOException {
        return (ProduceResponseData) wire.call(ApiKeys.PRODUCE, 9, produceRequest(topic, records));
    }

    private static ProduceRequestData produceRequest(String topic, MemoryRecords records) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return request;
    }

    private static Errors error(ProduceResponseData response) {
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    private static FetchRequestData fetch(String topic, int waitMs) {
        return new FetchRequestData()
                .setMaxWaitMs(waitMs)
                .setMinBytes(1)
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 20)))));
    }

    private static int fetchedBytes(FetchResponseData response) {
        return response.responses().getFirst().partitions().getFirst().records().sizeInBytes();
    }
}
