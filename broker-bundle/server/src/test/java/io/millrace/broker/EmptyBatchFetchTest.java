package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fetches from a log that has one batch per segment, of which compaction has emptied those at offsets 0, 1 and 3. */
@Timeout(60)
class EmptyBatchFetchTest {

    private static final int SEGMENT_BYTES = 3000;
    private static final int KAFKAJS = 11;
    private static final int MIRROR = 12;

    private static BrokerServer broker;
    private static KafkaProducer<String, String> open;

    @BeforeAll
    @Timeout(60)
    static void compact(@TempDir Path data) throws Exception {
        broker = BrokerServer.start(BrokerConfig.with(
                data,
                Map.of(
                        "listen", "127.0.0.1:0",
                        "transaction.state.log.num.partitions", "1",
                        "log.cleaner.backoff.ms", "86400000")));
        TestClients clients = new TestClients(broker);
        clients.createTopic("table", 1, Map.of("internal.segment.bytes", Integer.toString(SEGMENT_BYTES)));
        String value = "x".repeat(SEGMENT_BYTES * 2 / 3);
        try (KafkaProducer<String, String> producer = clients.producer("linger.ms", "0")) {
            for (String key : List.of("a", "a", "a")) {
                producer.send(new ProducerRecord<>("table", key, value)).get();
            }
            // Compaction removes a record without a key.
            producer.send(new ProducerRecord<>("table", value)).get();
        }
        open = clients.producer("transactional.id", "open", "transaction.timeout.ms", "600000");
        open.initTransactions();
        open.beginTransaction();
        open.send(new ProducerRecord<>("table", "b", value)).get();
        try (Admin admin = clients.admin()) {
            AlterConfigOp compact = new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "table"), List.of(compact)))
                    .all()
                    .get();
        }
        RestartableCluster.await(() -> {
            broker.cleaner().orElseThrow().cleanNow();
            return fetch(MIRROR, 3, 1, IsolationLevel.READ_UNCOMMITTED).equals(List.of("3: 0 records"));
        });
    }

    @AfterAll
    static void stop() {
        open.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "4, 1048576", "11, 1", "11, 1048576"})
    void anOlderClientGetsTheNextRecord(int version, int maxBytes) throws IOException {
        for (IsolationLevel isolation : IsolationLevel.values()) {
            for (long offset = 0; offset <= 2; offset++) {
                assertThat(fetch(version, offset, maxBytes, isolation)).contains("2: 1 records");
            }
        }
        assertThat(fetch(version, 3, maxBytes, IsolationLevel.READ_UNCOMMITTED)).containsExactly("4: 1 records");
    }

    @Test
    void itGetsAnEmptyBatchThatOnlyUnstableRecordsFollow() throws IOException {
        assertThat(fetch(KAFKAJS, 3, 1, IsolationLevel.READ_COMMITTED)).containsExactly("3: 0 records");
    }

    @Test
    void aMirrorGetsTheEmptyBatches() throws IOException {
        assertThat(fetch(MIRROR, 0, 1, IsolationLevel.READ_UNCOMMITTED)).containsExactly("0: 0 records");
    }

    private static List<String> fetch(int version, long offset, int maxBytes, IsolationLevel isolation)
            throws IOException {
        FetchPartition partition = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(maxBytes);
        FetchRequestData request = new FetchRequestData()
                .setIsolationLevel(isolation.id())
                .setTopics(List.of(new FetchTopic().setTopic("table").setPartitions(List.of(partition))));
        try (RawClient client = new RawClient(broker)) {
            client.send(new FetchRequest(request, (short) version));
            FetchResponse response = (FetchResponse) client.receive();
            PartitionData fetched =
                    response.data().responses().getFirst().partitions().getFirst();
            assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NONE);
            List<String> batches = new ArrayList<>();
            for (RecordBatch batch : FetchResponse.recordsOrFail(fetched).batches()) {
                batches.add(batch.baseOffset() + ": " + batch.countOrNull() + " records");
            }
            return batches;
        }
    }
}
