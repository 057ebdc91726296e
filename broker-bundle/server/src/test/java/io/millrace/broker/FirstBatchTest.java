package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idempotent producer's first batch reaches the node just before its partition does (KAFKA-15591). */
class FirstBatchTest {

    private static final long PRODUCER = 7;

    private BrokerServer broker;
    private WireClient wire;

    @BeforeEach
    void rejectTheFirstBatch(@TempDir Path data) throws Exception {
        broker = BrokerServer.start(BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0")));
        wire = new WireClient(broker.advertised());
        assertThat(produce(wire, PRODUCER, 0)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        new TestClients(broker).createTopic("orders", 1, Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        wire.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBatchesBehindItDoNotOvertakeIt(boolean hasOtherRecords) throws IOException {
        if (hasOtherRecords) {
            assertThat(produce(wire, PRODUCER + 1, 0)).isEqualTo(Errors.NONE);
        }

        assertThat(produce(wire, PRODUCER, 1)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(produce(wire, PRODUCER, 2)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        for (int sequence = 0; sequence <= 2; sequence++) {
            assertThat(produce(wire, PRODUCER, sequence)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void itsRetryMayTakeAnotherWay() throws IOException {
        try (WireClient other = new WireClient(broker.advertised())) {
            assertThat(produce(other, PRODUCER, 0)).isEqualTo(Errors.NONE);
        }

        assertThat(produce(wire, PRODUCER, 1)).isEqualTo(Errors.NONE);
    }

    /** As after its topic was deleted and created again. */
    @Test
    void anotherProducerMayContinueItsSequence() throws IOException {
        assertThat(produce(wire, PRODUCER + 1, 500)).isEqualTo(Errors.NONE);
    }

    private static Errors produce(WireClient client, long producerId, int sequence) throws IOException {
        MemoryRecords records = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord(new byte[1]));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        ProduceResponseData response = (ProduceResponseData) client.call(ApiKeys.PRODUCE, 9, request);
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }
}
