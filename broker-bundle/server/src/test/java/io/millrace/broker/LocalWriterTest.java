package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.api.log.RefusedWriteException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The in-process writer is subject to the same rules as network clients. */
@Timeout(60)
class LocalWriterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 1);

    @TempDir
    private Path directory;

    private BrokerServer broker;
    private TestClients clients;

    @BeforeEach
    void start() throws Exception {
        broker = BrokerServer.start(
                BrokerConfig.with(directory, Map.of("listen", "127.0.0.1:0", "quota.window.num", "2")));
        clients = new TestClients(broker);
        clients.createTopic("orders", 2, Map.of());
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private LogWriter writer(String clientId) {
        return broker.localLogs().writer(clientId, "copier").orElseThrow();
    }

    static Batch batch(TopicPartition partition, Producer producer, int sequence, String... values) {
        SimpleRecord[] records = new SimpleRecord[values.length];
        for (int i = 0; i < records.length; i++) {
            records[i] = new SimpleRecord(values[i].getBytes(StandardCharsets.UTF_8));
        }
        return new Batch(
                partition.topic(),
                partition.partition(),
                MemoryRecords.withTransactionalRecords(
                                Compression.NONE, producer.id(), producer.epoch(), sequence, records)
                        .buffer());
    }

    private static short error(Throwable e) {
        return ((RefusedWriteException) e.getCause()).errorCode();
    }

    @Test
    void batchesOfSeveralPartitionsAreAnsweredInTheirOrder() throws Exception {
        try (LogWriter writer = writer("copier")) {
            Producer producer = writer.open(TIMEOUT).get();
            List<Appended> results = writer.append(
                            List.of(
                                    batch(ORDERS, producer, 0, "a", "b"),
                                    batch(new TopicPartition("absent", 0), producer, 0, "c"),
                                    batch(new TopicPartition("orders", 0), producer, 0, "d")),
                            TIMEOUT)
                    .get();
            assertThat(results)
                    .extracting(Appended::error)
                    .containsExactly((short) 0, Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), (short) 0);
            assertThat(writer.append(List.of(batch(ORDERS, producer, 2, "e")), TIMEOUT)
                            .get())
                    .singleElement()
                    .extracting(Appended::baseOffset)
                    .isEqualTo(2L);
            assertThat(writer.append(List.of(batch(ORDERS, producer, 2, "e")), TIMEOUT)
                            .get())
                    .as("a duplicate batch")
                    .singleElement()
                    .extracting(Appended::baseOffset)
                    .isEqualTo(2L);
            assertThat(writer.append(List.of(batch(ORDERS, producer, 4, "f")), TIMEOUT)
                            .get())
                    .as("a sequence gap")
                    .singleElement()
                    .extracting(Appended::error)
                    .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
            Producer next = writer.end(producer, true).get();
            assertThat(next.epoch()).isGreaterThan(producer.epoch());
            assertThat(clients.read(ORDERS, 0, 3, "isolation.level", "read_committed"))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b", "e");
        }
    }

    @Test
    void aWriterIsFencedByANewOneWithTheSameTransactionalId() throws Exception {
        try (LogWriter before = writer("copier");
                LogWriter after = writer("copier")) {
            Producer old = before.open(TIMEOUT).get();
            before.append(List.of(batch(ORDERS, old, 0, "lost")), TIMEOUT).get();
            after.open(TIMEOUT).get();
            assertThat(before.append(List.of(batch(ORDERS, old, 1, "lost")), TIMEOUT)
                            .get())
                    .singleElement()
                    .extracting(Appended::error)
                    .isEqualTo(Errors.INVALID_PRODUCER_EPOCH.code());
            assertThatThrownBy(before.end(old, true)::get)
                    .isInstanceOf(ExecutionException.class)
                    .satisfies(e -> assertThat(error(e)).isEqualTo(Errors.PRODUCER_FENCED.code()));
        }
    }

    @Test
    void aWriterIsThrottledByItsClientQuotaAndAppearsInTheMetrics() throws Exception {
        try (Admin admin = clients.admin()) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 100_000.0)))))
                    .all()
                    .get();
        }
        double requests = Measured.of(broker, "millrace_request_seconds");
        try (LogWriter writer = writer("greedy")) {
            Producer producer = writer.open(TIMEOUT).get();
            long startNanos = System.nanoTime();
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                sent.add(writer.append(List.of(batch(ORDERS, producer, i, "x".repeat(10_000))), TIMEOUT));
            }
            for (CompletableFuture<?> future : sent) {
                future.get();
            }
            // The quota of two windows is a burst, and the rest is throttled. A slow machine only takes longer.
            assertThat((System.nanoTime() - startNanos) / 1e9).isGreaterThan((50 * 10_000 - 3 * 100_000) / 100_000.0);
            assertThat(Measured.of(broker, "kafka_server_produce_throttle_time"))
                    .isPositive();
            assertThat(Measured.of(broker, "millrace_request_seconds")).isGreaterThan(requests + 50);
        }
    }

    @Test
    void requestsToAClosedWriterFail() throws Exception {
        LogWriter writer = writer("copier");
        Producer producer = writer.open(TIMEOUT).get();
        writer.close();
        assertThatThrownBy(writer.append(List.of(batch(ORDERS, producer, 0, "late")), TIMEOUT)::get)
                .hasCauseInstanceOf(RefusedWriteException.class);
        assertThatThrownBy(writer.end(producer, true)::get).hasCauseInstanceOf(RefusedWriteException.class);
    }
}
