package io.millrace.itest.storage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The stock clients of one {@link SeededWorkload}. They outlast every fault of the brokers. */
final class WorkloadClients implements AutoCloseable {

    static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    static final int TIMEOUT_MS = 240_000;

    final List<KafkaProducer<byte[], byte[]>> plain = new ArrayList<>();
    final List<KafkaProducer<byte[], byte[]>> transactional = new ArrayList<>();
    final KafkaConsumer<byte[], byte[]> consumer;

    /** Aborts the transactions that earlier clients of that name have left open. */
    WorkloadClients(String bootstrap, String name, Random random, int maxInFlight) {
        for (int i = 0; i < 2; i++) {
            plain.add(producer(bootstrap, random, maxInFlight, Map.of()));
            transactional.add(producer(
                    bootstrap,
                    random,
                    maxInFlight,
                    Map.of("transactional.id", name + "-" + i, "transaction.timeout.ms", 900_000)));
            transactional.getLast().initTransactions();
        }
        consumer = consumer(bootstrap, Map.of("max.partition.fetch.bytes", 1 << (12 + random.nextInt(9))));
    }

    static KafkaConsumer<byte[], byte[]> consumer(String bootstrap, Map<String, Object> more) {
        Map<String, Object> settings = settings(bootstrap);
        settings.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                "default.api.timeout.ms",
                TIMEOUT_MS,
                "fetch.max.wait.ms",
                10,
                "max.poll.records",
                100_000));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static Admin admin(String bootstrap) {
        Map<String, Object> settings = settings(bootstrap);
        settings.put("default.api.timeout.ms", TIMEOUT_MS);
        return Admin.create(settings);
    }

    private static Map<String, Object> settings(String bootstrap) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "enable.metrics.push",
                false,
                "request.timeout.ms",
                10_000,
                "metric.reporters",
                ""));
    }

    private static KafkaProducer<byte[], byte[]> producer(
            String bootstrap, Random random, int maxInFlight, Map<String, Object> more) {
        Map<String, Object> settings = settings(bootstrap);
        settings.putAll(more);
        settings.put("max.in.flight.requests.per.connection", maxInFlight);
        settings.putAll(Map.of(
                "compression.type",
                RecordGenerator.oneOf(random, CODECS),
                "batch.size",
                RecordGenerator.oneOf(random, List.of(500, 16_384, 100_000)),
                // Only a flush or a full batch sends.
                "linger.ms",
                60_000,
                "max.request.size",
                2_000_000,
                "delivery.timeout.ms",
                TIMEOUT_MS,
                "max.block.ms",
                TIMEOUT_MS));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public void close() {
        plain.forEach(producer -> producer.close(Duration.ZERO));
        transactional.forEach(producer -> producer.close(Duration.ZERO));
        consumer.close();
    }
}
