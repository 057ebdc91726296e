package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients choose each request's version separately, so they mix the transaction protocols from before and after
 * KIP-890 (Produce 12, EndTxn 5). Apache Kafka delivers the committed records for all these combinations.
 */
@Timeout(120)
class TransactionVersionsTest {

    private static final List<Integer> PARTITIONS = List.of(0, 1);

    @TempDir
    private static Path data;

    private static BrokerServer broker;
    private static TestClients clients;

    @BeforeAll
    static void start() {
        broker = BrokerServer.start(BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0")));
        clients = new TestClients(broker);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    static void commitAbortCommit(WireProducer producer, boolean addsPartitions, int produceVersion, int endVersion)
            throws IOException {
        for (String value : List.of("first", "aborted", "second")) {
            for (int partition : PARTITIONS) {
                if (addsPartitions) {
                    producer.add(partition);
                }
                producer.produce(produceVersion, partition, value);
            }
            assertThat(producer.end(endVersion, !value.equals("aborted"))).isEqualTo(Errors.NONE);
        }
    }

    @ParameterizedTest(name = "AddPartitionsToTxn {0}, Produce v{1}, EndTxn v{2}")
    @CsvSource({
        "true, 9, 3", "true, 9, 4", "true, 9, 5",
        "true, 11, 3", "true, 11, 4", "true, 11, 5",
        "true, 12, 3", "true, 12, 4", "true, 12, 5",
        "false, 12, 3", "false, 12, 4", "false, 12, 5"
    })
    void committedRecordsAreReadAndAbortedOnesAreNot(boolean addsPartitions, int produceVersion, int endVersion)
            throws Exception {
        String topic = addsPartitions + "-" + produceVersion + "-" + endVersion;
        clients.createTopic(topic, PARTITIONS.size(), Map.of());
        try (WireProducer producer = new WireProducer(broker.advertised(), topic)) {
            commitAbortCommit(producer, addsPartitions, produceVersion, endVersion);
        }
        for (int partition : PARTITIONS) {
            assertThat(clients.read(new TopicPartition(topic, partition), 0, 2, "isolation.level", "read_committed"))
                    .map(ConsumerRecord::value)
                    .containsExactly("first", "second");
        }
    }

    @ParameterizedTest(name = "EndTxn v{0}")
    @ValueSource(ints = {4, 5})
    void aCommitAndItsRetriesFailIfAPartitionRejectsItsMarker(int version) throws Exception {
        String topic = "rejected-" + version;
        clients.createTopic(topic, 1, Map.of());
        try (WireProducer producer = new WireProducer(broker.advertised(), topic)) {
            producer.add(0);
            producer.produceWithLaterEpoch(0);
            assertThat(producer.end(version, true)).isEqualTo(Errors.INVALID_TXN_STATE);
            assertThat(producer.end(version, true)).isEqualTo(Errors.INVALID_TXN_STATE);
        }
    }
}
