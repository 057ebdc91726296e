package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.UnknownStartOffsetException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Readers of tiered topics on two nodes in different racks. Each batch has a segment of its own. */
@Timeout(120)
class TieredReadsTest {

    /** Longer than the test's timeout: a fetch that is not woken fails the test. */
    private static final int FOREVER_MS = 600_000;

    @TempDir
    static Path directory;

    private static final List<BrokerServer> NODES = new ArrayList<>();
    private static Queues queues;

    @BeforeAll
    static void start() throws Exception {
        for (String rack : List.of("a", "b")) {
            NODES.add(start(rack, "16777216"));
        }
        queues = new Queues(node(1).advertised());
        await(() -> queues.admin.describeCluster().nodes().get().size() == 2);
    }

    private static BrokerServer start(String rack, String cacheBytes) {
        return BrokerServer.start(BrokerConfig.with(
                directory.resolve(rack),
                Map.of(
                        "listen",
                        "127.0.0.1:0",
                        "cluster.join",
                        NODES.isEmpty() ? "" : node(1).advertised(),
                        "broker.rack",
                        rack,
                        "remote.storage.url",
                        directory.resolve("store").toString(),
                        "remote.storage.cache.bytes",
                        cacheBytes,
                        "group.share.min.heartbeat.interval.ms",
                        "100",
                        "group.share.heartbeat.interval.ms",
                        "100")));
    }

    @AfterAll
    static void stop() {
        queues.close();
        NODES.reversed().forEach(BrokerServer::close);
    }

    /** The expected values follow {@code UnifiedLog.fetchOffsetByTimestamp} of Apache Kafka. */
    @Test
    void listOffsetsCoversBothTiersWithTheLeaderEpochOfEachOffset() throws Exception {
        create("epochs", List.of(1, 2));
        assertThat(offset(1, "epochs", ListOffsetsRequest.LATEST_TIERED_TIMESTAMP))
                .isEqualTo("-1 in -1");
        assertThat(offset(1, "epochs", ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP))
                .isEqualTo("0 in 0");
        send("epochs", 10, 90, 30);
        moveToNode2("epochs");
        send("epochs", 95, 50);
        awaitLocalStart(2, "epochs", 4);

        Map.of(
                        ListOffsetsRequest.EARLIEST_TIMESTAMP,
                        "0 in 0",
                        ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP,
                        "4 in 1",
                        ListOffsetsRequest.LATEST_TIERED_TIMESTAMP,
                        "3 in 1",
                        ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP,
                        "4 in 1",
                        ListOffsetsRequest.MAX_TIMESTAMP,
                        "3 in 1",
                        ListOffsetsRequest.LATEST_TIMESTAMP,
                        "5 in 1",
                        30L,
                        "1 in 0",
                        96L,
                        "-1 in -1")
                .forEach((time, expected) ->
                        assertThat(offset(2, "epochs", time)).as("at %d", time).isEqualTo(expected));
    }

    @Test
    void aFollowerSendsAConsumerOfRemoteRecordsToTheLeaderWhichKeepsIt() throws Exception {
        create("racks", List.of(1, 2));
        send("racks", 1, 2, 3);
        awaitLocalStart(1, "racks", 2);

        await(() -> fetch(2, "b", 0, 2, "racks").getFirst().records().sizeInBytes() > 0);
        await(() -> fetch(2, "b", 0, 0, "racks").getFirst().errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code());
        PartitionData remote = fetch(1, "b", FOREVER_MS, 0, "racks").getFirst();

        assertThat(remote.records().sizeInBytes()).isPositive();
        assertThat(remote.logStartOffset()).isZero();
        assertThat(fetch(2, "b", 0, 2, "racks").getFirst().logStartOffset()).isEqualTo(-1);
    }

    @Test
    void whileTheStoreIsAwayReadersGetNoEndAndOtherPartitionsAreServed() throws Exception {
        create("away", List.of(1));
        send("away", 1, 2, 3);
        awaitLocalStart(1, "away", 2);
        queues.admin
                .createTopics(List.of(new NewTopic("near", Map.of(0, List.of(1)))))
                .all()
                .get();
        send("near", 1);
        List<LogReader> readers = readers("away");

        withoutStore(() -> {
            assertThat(fetch(1, "", FOREVER_MS, 0, "away", "near"))
                    .map(data -> data.records().sizeInBytes() > 0)
                    .containsExactly(false, true);
            await(() -> fetch(1, "", 50, 0, "away").getFirst().errorCode() == Errors.KAFKA_STORAGE_ERROR.code());
            assertThat(offset(1, "away", 1)).isEqualTo("LEADER_NOT_AVAILABLE");
            assertThat(readFindings()).containsExactly("away-0");
            for (LogReader reader : readers) {
                LogSlice slice = reader.read(0, 1, Isolation.READ_COMMITTED);
                assertThat(List.of(reader.startOffset(), slice.nextOffset(), slice.endOffset()))
                        .containsExactly(0L, 0L, 3L);
            }
            return null;
        });

        assertThat(fetch(1, "", FOREVER_MS, 0, "away").getFirst().records().sizeInBytes())
                .isPositive();
        assertThat(readFindings()).isEmpty();
        for (LogReader reader : readers) {
            await(() -> reader.read(1, 1, Isolation.READ_COMMITTED).nextOffset() == 2);
        }
    }

    @Test
    void aNewLeaderWithoutItsManifestServesLocalRecordsAndNamesNoStartOffset() throws Exception {
        create("moved", List.of(1, 2));
        send("moved", 1, 2, 3);
        awaitLocalStart(1, "moved", 2);
        await(() -> fetch(2, "b", 0, 0, "moved").getFirst().errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code());
        List<LogReader> readers = readers("moved");

        withoutStore(() -> {
            moveToNode2("moved");
            send("moved", 4);
            PartitionData local = fetch(2, "", FOREVER_MS, 3, "moved").getFirst();
            assertThat(local.records().sizeInBytes()).isPositive();
            assertThat(local.logStartOffset()).isEqualTo(-1);
            await(() -> fetch(2, "", 50, 0, "moved").getFirst().errorCode() == Errors.KAFKA_STORAGE_ERROR.code());
            readers.parallelStream()
                    .forEach(reader ->
                            assertThatThrownBy(reader::startOffset).isInstanceOf(UnknownStartOffsetException.class));
            return null;
        });

        assertThat(fetch(2, "", FOREVER_MS, 0, "moved").getFirst().records().sizeInBytes())
                .isPositive();
        assertThat(readers).map(LogReader::startOffset).containsOnly(0L);
    }

    @Test
    void aQueueHonorsTransactionsAndDeliveryTimesAndCopiesDeadLetters() throws Exception {
        create("jobs", List.of(1));
        queues.admin
                .createTopics(List.of(new NewTopic("dlq.jobs", Map.of(0, List.of(1)))
                        .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
                .all()
                .get();
        queues.configure(
                "jobs",
                "share.auto.offset.reset",
                "by_duration:PT1H",
                "share.isolation.level",
                "read_committed",
                "errors.deadletterqueue.topic.name",
                "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        send("jobs", 1);
        try (var producer = queues.producer("transactional.id", "jobs")) {
            producer.initTransactions();
            for (String value : List.of("aborted", "later", "rejected", "accepted")) {
                ProducerRecord<String, String> record = new ProducerRecord<>("jobs", value);
                if (value.equals("later")) {
                    record.headers().add("millrace.deliver.at", "4102444800000".getBytes(UTF_8));
                }
                producer.beginTransaction();
                producer.send(record).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        awaitLocalStart(1, "jobs", 8);

        try (var member = queues.member("jobs")) {
            assertThat(Queues.receive(
                            member,
                            2,
                            record -> record.value().equals("rejected")
                                    ? AcknowledgeType.REJECT
                                    : AcknowledgeType.ACCEPT))
                    .map(record -> record.value() + " " + record.deliveryCount().orElseThrow())
                    .containsExactly("rejected 1", "accepted 1");
        }

        assertThat(new TestClients(node(1)).read(new TopicPartition("dlq.jobs", 0), 0, 1))
                .map(ConsumerRecord::value)
                .containsExactly("rejected");
        await(() -> queues.progress("jobs").getFirst() == 3);
    }

    @Test
    void moreConsumersThanTheCacheHasRoomForAllFinish() throws Exception {
        int records = 40;
        create("replay", List.of(1));
        try (var producer = queues.producer("batch.size", "0")) {
            for (int i = 0; i <= records; i++) {
                producer.send(new ProducerRecord<>("replay", i + " ".repeat(50_000)));
            }
        }
        awaitLocalStart(1, "replay", records);

        // The cache counts a chunk as at least 1 MiB, so it holds 16.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> consumers = new ArrayList<>();
            for (int first = 0; first < records; first += 2) {
                long from = first;
                consumers.add(threads.submit(() -> {
                    for (long offset = from; offset < records; offset++) {
                        assertThat(fetch(1, "", FOREVER_MS, offset, "replay")
                                        .getFirst()
                                        .records()
                                        .sizeInBytes())
                                .isGreaterThan(50_000);
                    }
                    return null;
                }));
            }
            for (Future<?> consumer : consumers) {
                consumer.get();
            }
        }

        long cached = withoutStore(() -> IntStream.range(0, records)
                .filter(offset ->
                        fetch(1, "", 0, offset, "replay").getFirst().records().sizeInBytes() > 0)
                .count());
        assertThat(cached).isBetween(1L, 16L);
        assertThatThrownBy(() -> start("small", "1000"))
                .hasMessageContaining("remote.storage.cache.bytes=1000 is outside the range 16777216 to");
    }

    private static BrokerServer node(int id) {
        return NODES.get(id - 1);
    }

    private static void create(String topic, List<Integer> replicas) throws Exception {
        Map<String, String> config = Map.of(
                "remote.storage.enable", "true",
                "retention.ms", "-1",
                "local.retention.bytes", "0",
                "internal.segment.bytes", topic.equals("replay") ? "60000" : "120");
        queues.admin
                .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(config)))
                .all()
                .get();
        await(() -> offset(1, topic, ListOffsetsRequest.LATEST_TIMESTAMP).equals("0 in 0"));
    }

    private static void moveToNode2(String topic) throws Exception {
        queues.admin
                .alterPartitionReassignments(
                        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(List.of(2)))))
                .all()
                .get();
        await(() -> offset(2, topic, ListOffsetsRequest.LATEST_TIMESTAMP).endsWith(" in 1"));
    }

    private static List<LogReader> readers(String topic) {
        return NODES.stream()
                .map(node -> node.localLogs().reader(topic, 0).orElseThrow())
                .toList();
    }

    private static void send(String topic, long... timestamps) throws Exception {
        try (var producer = queues.producer("linger.ms", "0")) {
            for (long timestamp : timestamps) {
                producer.send(new ProducerRecord<>(topic, 0, timestamp, null, "v"))
                        .get();
            }
        }
    }

    private static <T> T withoutStore(Callable<T> action) throws Exception {
        Path away = Files.move(directory.resolve("store"), directory.resolve("away"));
        try {
            return action.call();
        } finally {
            Files.move(away, directory.resolve("store"));
        }
    }

    /** Leaves out the findings of other tests' topics. */
    private static List<String> readFindings() {
        return node(1).health().findings().stream()
                .filter(finding -> finding.kind().equals("remote read"))
                .map(finding -> finding.name())
                .filter(name -> name.startsWith("away"))
                .toList();
    }

    private static void awaitLocalStart(int leader, String topic, long offset) throws Exception {
        await(() -> offset(leader, topic, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP)
                .startsWith(offset + " in"));
    }

    /** Returns the offset with its leader epoch, or the error. */
    private static String offset(int node, String topic, long timestamp) {
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)))));
        var found = ((ListOffsetsResponseData) call(node, ApiKeys.LIST_OFFSETS, 11, request))
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
        return found.errorCode() == Errors.NONE.code()
                ? found.offset() + " in " + found.leaderEpoch()
                : Errors.forCode(found.errorCode()).name();
    }

    private static List<PartitionData> fetch(int node, String rack, int maxWaitMs, long offset, String... topics) {
        var request = new FetchRequestData().setRackId(rack).setMinBytes(1).setMaxWaitMs(maxWaitMs);
        for (String topic : topics) {
            request.topics()
                    .add(new FetchTopic()
                            .setTopic(topic)
                            .setPartitions(List.of(
                                    new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20))));
        }
        return ((FetchResponseData) call(node, ApiKeys.FETCH, 12, request))
                .responses().stream()
                        .map(topic -> topic.partitions().getFirst())
                        .toList();
    }

    private static ApiMessage call(int node, ApiKeys api, int version, ApiMessage request) {
        try (WireClient wire = new WireClient(node(node).advertised())) {
            return wire.call(api, version, request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
