package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Producer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The broker's side of schema id validation. SchemaRegistryIT has the real registry. */
class SchemaIdValidationTest {

    private static final String VALUES = "confluent.value.schema.validation";
    private static final byte[] PLAIN = {'p', 'l', 'a', 'i', 'n', '!'};
    private static final Set<String> REGISTERED = Set.of(
            "7 values false TOPIC_NAME",
            "7 retried false TOPIC_NAME",
            "7 local false TOPIC_NAME",
            "8 keys true RECORD_NAME",
            "9 keys false TOPIC_RECORD_NAME");
    private static final AtomicInteger OUTAGES = new AtomicInteger();

    private static BrokerServer broker;
    private static TestClients clients;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = BrokerServer.start(BrokerConfig.with(data, Map.of("listen", "127.0.0.1:0")));
        broker.validateSchemaIdsWith((id, topic, isKey, strategy) -> {
            if (OUTAGES.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                throw new IllegalStateException("it is loading");
            }
            return REGISTERED.contains(id + " " + topic + " " + isKey + " " + strategy);
        });
        clients = new TestClients(broker);
        clients.createTopic("values", 1, Map.of(VALUES, "TRUE"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void oneRecordWithoutARegisteredIdFailsItsBatch(CompressionType codec) throws IOException {
        Compression compression = Compression.of(codec).build();
        Header[] headers = {new RecordHeader("a", PLAIN), new RecordHeader("", null)};
        SimpleRecord large = new SimpleRecord(1L, PLAIN, framed(7, 100_000), headers);
        SimpleRecord tombstone = new SimpleRecord(PLAIN, null);
        MemoryRecords valid = MemoryRecords.withRecords(compression, large, tombstone, record(framed(7, 0)));
        long offset = produce("values", valid).baseOffset();

        for (byte[] value : List.of(PLAIN, new byte[0], new byte[4], framed(8, 1))) {
            PartitionProduceResponse response =
                    produce("values", MemoryRecords.withRecords(compression, large, tombstone, record(value)));
            assertThat(response.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
            assertThat(response.recordErrors()).singleElement().satisfies(error -> {
                assertThat(error.batchIndex()).isEqualTo(2);
                assertThat(error.batchIndexErrorMessage()).contains(VALUES);
            });
        }
        assertThat(produce("values", valid).baseOffset()).isEqualTo(offset + 3);
    }

    @Test
    void theLastHeaderTakesPrecedenceOverTheFirstBytes() throws IOException {
        Header known = new RecordHeader("__value_schema_id", framed(7, 20));
        Header unknown = new RecordHeader("__value_schema_id", framed(8, 0));

        assertThat(error("values", withHeaders(PLAIN, unknown, known))).isEqualTo(Errors.NONE);
        assertThat(error("values", withHeaders(framed(7, 1), new RecordHeader("__value_schema_id", null))))
                .isEqualTo(Errors.NONE);
        for (Header header : List.of(unknown, new RecordHeader("__value_schema_id", new byte[] {1, 2}))) {
            assertThat(error("values", withHeaders(framed(7, 1), known, header)))
                    .isEqualTo(Errors.INVALID_RECORD);
        }
        for (String name : List.of("__key_schema_id", "__value_schema_id2")) {
            assertThat(error("values", withHeaders(PLAIN, new RecordHeader(name, framed(7, 0)))))
                    .isEqualTo(Errors.INVALID_RECORD);
        }
    }

    private static MemoryRecords withHeaders(byte[] value, Header... headers) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1L, null, value, headers));
    }

    @Test
    void keysAndValuesHaveTheirOwnStrategies() throws Exception {
        String strategies = "io.confluent.kafka.serializers.subject.";
        clients.createTopic(
                "keys",
                1,
                Map.of(
                        "confluent.key.schema.validation",
                        "true",
                        "confluent.key.subject.name.strategy",
                        strategies + "RecordNameStrategy",
                        VALUES,
                        "true",
                        "confluent.value.subject.name.strategy",
                        strategies + "TopicRecordNameStrategy"));

        assertThat(error("keys", batch(framed(8, 1), framed(9, 1)))).isEqualTo(Errors.NONE);
        assertThat(error("keys", batch(null, framed(9, 1)))).isEqualTo(Errors.NONE);
        assertThat(error("keys", batch(framed(8, 1), framed(8, 1)))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(produce("keys", batch(framed(9, 1), framed(9, 1))).errorMessage())
                .contains("the key has schema id 9, which is not registered for this topic");
    }

    @Test
    void aCorruptBatchIsReportedAsCorrupt() throws IOException {
        MemoryRecords records = batch(null, PLAIN);
        records.buffer().put(records.sizeInBytes() - 2, (byte) 0);

        assertThat(error("values", records)).isEqualTo(Errors.CORRUPT_MESSAGE);
    }

    @Test
    void aBatchThatMustBeRetriedIsNotOvertaken() throws Exception {
        clients.createTopic("retried", 1, Map.of(VALUES, "true"));
        OUTAGES.set(1);

        assertThat(error("retried", idempotent(0))).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(error("retried", idempotent(1))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(produce("retried", idempotent(0)).baseOffset()).isZero();
        assertThat(produce("retried", idempotent(1)).baseOffset()).isOne();
    }

    @Test
    void anInProcessTransactionWaitsForTheRegistryAndIsValidated() throws Exception {
        clients.createTopic("local", 1, Map.of(VALUES, "true"));
        try (LogWriter writer = broker.localLogs().writer("job", "job").orElseThrow()) {
            Producer producer = writer.open(Duration.ofMinutes(1)).get();
            OUTAGES.set(1);

            assertThat(append(writer, producer, 0, framed(7, 1))).isEqualTo(Errors.NONE);
            assertThat(append(writer, producer, 1, PLAIN)).isEqualTo(Errors.INVALID_RECORD);
            writer.end(producer, false).get();
        }
    }

    private static Errors append(LogWriter writer, Producer producer, int sequence, byte[] value) throws Exception {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.id(), producer.epoch(), sequence, record(value));
        return Errors.forCode(
                writer.append(List.of(new LogWriter.Batch("local", 0, records.buffer())), Duration.ofMinutes(1))
                        .get()
                        .getFirst()
                        .error());
    }

    private static byte[] framed(int id, int payloadBytes) {
        return ByteBuffer.allocate(5 + payloadBytes).putInt(1, id).array();
    }

    private static SimpleRecord record(byte[] value) {
        return new SimpleRecord(value);
    }

    private static MemoryRecords batch(byte[] key, byte[] value) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(key, value));
    }

    private static MemoryRecords idempotent(int sequence) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, 4711, (short) 0, sequence, record(framed(7, 1)));
    }

    private static Errors error(String topic, MemoryRecords records) throws IOException {
        return Errors.forCode(produce(topic, records).errorCode());
    }

    private static PartitionProduceResponse produce(String topic, MemoryRecords records) throws IOException {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        try (WireClient wire = new WireClient(broker.advertised())) {
            return ((ProduceResponseData) wire.call(ApiKeys.PRODUCE, 9, request))
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst();
        }
    }
}
