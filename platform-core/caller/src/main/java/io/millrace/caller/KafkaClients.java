package io.millrace.caller;

import io.millrace.api.broker.Broker;
import io.millrace.api.broker.PlatformTopics;
import io.millrace.api.http.HttpError;
import io.millrace.api.plugin.PluginScope;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * One caller's admin client, producers and consumer pool. They are recreated when the broker's address changes.
 * Thread-safe.
 */
public final class KafkaClients implements AutoCloseable {

    private static final ClassLoader KAFKA = Producer.class.getClassLoader();
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    /** The consumers pooled between requests. Concurrent requests create more. */
    private static final int MAX_IDLE_CONSUMERS = 2;

    private static final int MAX_REQUEST_BYTES = 64 << 20;

    private final Supplier<Broker> brokers;
    private final String principal;
    private final Deque<Consumer<byte[], byte[]>> idleConsumers = new ArrayDeque<>();
    private final Semaphore unbatchedSend = new Semaphore(1, true);
    private String address;
    private Admin admin;
    private Producer<byte[], byte[]> producer;
    private Producer<byte[], byte[]> unbatchedProducer;

    /**
     * @param brokers   returns null while there is no broker
     * @param principal the principal that the clients act as
     */
    public KafkaClients(Supplier<Broker> brokers, String principal) {
        this.brokers = brokers;
        this.principal = principal;
    }

    /** Returns the principal that the clients act as, an {@link io.millrace.api.broker.Identity#login}. */
    public String principal() {
        return principal;
    }

    /** @throws HttpError while the broker does not accept connections */
    public Broker broker() {
        Broker broker = brokers.get();
        if (broker == null) {
            throw new HttpError(503, "the broker is starting or stopping; try again in a moment");
        }
        return broker;
    }

    public synchronized Admin admin() {
        resetIfAddressChanged();
        if (admin == null) {
            admin = create(() -> Admin.create(
                    settings("console-admin", Map.of("default.api.timeout.ms", 20_000, "request.timeout.ms", 15_000))));
        }
        return admin;
    }

    public synchronized Producer<byte[], byte[]> producer() {
        resetIfAddressChanged();
        if (producer == null) {
            producer = newProducer("http-producer", Map.of());
        }
        return producer;
    }

    /**
     * Sends a record in its own batch and waits for the result.
     *
     * @throws org.apache.kafka.common.KafkaException if the write fails
     */
    public RecordMetadata sendUnbatched(ProducerRecord<byte[], byte[]> record) throws InterruptedException {
        unbatchedSend.acquire();
        try {
            return await(unbatchedProducer().send(record));
        } finally {
            unbatchedSend.release();
        }
    }

    private synchronized Producer<byte[], byte[]> unbatchedProducer() {
        resetIfAddressChanged();
        if (unbatchedProducer == null) {
            unbatchedProducer =
                    newProducer("http-large-producer", Map.of("linger.ms", 0, "buffer.memory", MAX_REQUEST_BYTES));
        }
        return unbatchedProducer;
    }

    private Producer<byte[], byte[]> newProducer(String clientId, Map<String, ?> overrides) {
        Map<String, Object> settings = settings(
                clientId,
                Map.of(
                        "acks",
                        "all",
                        "enable.idempotence",
                        true,
                        "max.block.ms",
                        5_000L,
                        "delivery.timeout.ms",
                        30_000,
                        "request.timeout.ms",
                        20_000,
                        "max.request.size",
                        MAX_REQUEST_BYTES));
        settings.putAll(overrides);
        return create(() -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    /**
     * Closes the producers that have never sent a record: if the user may not write to any topic, the producer retries
     * InitProducerId without backoff. Call only while no request uses the producers.
     */
    public synchronized void dropUnusedProducers() {
        producer = closeIfUnused(producer);
        unbatchedProducer = closeIfUnused(unbatchedProducer);
    }

    private static Producer<byte[], byte[]> closeIfUnused(Producer<byte[], byte[]> producer) {
        if (producer == null
                || producer.metrics().entrySet().stream()
                        .anyMatch(metric -> metric.getKey().name().equals("record-send-total")
                                && metric.getValue().metricValue() instanceof Number sent
                                && sent.longValue() > 0)) {
            return producer;
        }
        Thread.ofVirtual().name("http-producer-closing").start(() -> producer.close(Duration.ZERO));
        return null;
    }

    /** The names of the topics that hold the platform's state. */
    public Set<String> platformTopics() {
        return PlatformTopics.of(broker());
    }

    /** Creates a consumer, which the caller must close. */
    public Consumer<byte[], byte[]> consumer(String clientId, Map<String, ?> overrides) {
        broker();
        Map<String, Object> settings = settings(clientId, overrides);
        return create(() -> new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    public interface ConsumerTask<T> {
        T run(Consumer<byte[], byte[]> consumer) throws Exception;
    }

    /** Lends a pooled {@code read_committed} consumer that has no group and may be assigned freely. */
    public <T> T read(ConsumerTask<T> task) throws Exception {
        String borrowedAddress;
        Consumer<byte[], byte[]> consumer;
        synchronized (this) {
            resetIfAddressChanged();
            borrowedAddress = address;
            consumer = idleConsumers.poll();
        }
        if (consumer == null) {
            consumer = consumer(
                    "console-reader",
                    Map.of(
                            "enable.auto.commit",
                            false,
                            "auto.offset.reset",
                            "earliest",
                            "isolation.level",
                            "read_committed",
                            "allow.auto.create.topics",
                            false,
                            "default.api.timeout.ms",
                            15_000,
                            "fetch.max.wait.ms",
                            200));
        }
        boolean succeeded = false;
        try {
            T result = task.run(consumer);
            consumer.unsubscribe();
            succeeded = true;
            return result;
        } finally {
            if (!succeeded || !returnToPool(consumer, borrowedAddress)) {
                consumer.close();
            }
        }
    }

    private synchronized boolean returnToPool(Consumer<byte[], byte[]> consumer, String borrowedAddress) {
        return idleConsumers.size() < MAX_IDLE_CONSUMERS
                && borrowedAddress.equals(address)
                && idleConsumers.add(consumer);
    }

    /** Waits for the result, and rethrows the client's exception unwrapped. */
    public static <T> T await(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Closes the clients if the broker's in-process address has changed, as it does after a restart. */
    private void resetIfAddressChanged() {
        String current = broker().bootstrapServers();
        if (!current.equals(address)) {
            closeAll();
            address = current;
        }
    }

    private Map<String, Object> settings(String clientId, Map<String, ?> overrides) {
        Map<String, Object> settings = new HashMap<>(broker().clientSettings(principal));
        settings.putAll(overrides);
        settings.put("client.id", clientId);
        settings.put("reconnect.backoff.max.ms", 1_000L);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        return settings;
    }

    /** Sets the context class loader: clients load classes by name, and their threads inherit the loader. */
    private static <T> T create(Supplier<T> factory) {
        try (var _ = PluginScope.of(KAFKA)) {
            return factory.get();
        }
    }

    private void closeAll() {
        idleConsumers.forEach(Consumer::close);
        idleConsumers.clear();
        if (producer != null) {
            producer.close(CLOSE_TIMEOUT);
            producer = null;
        }
        if (unbatchedProducer != null) {
            unbatchedProducer.close(CLOSE_TIMEOUT);
            unbatchedProducer = null;
        }
        if (admin != null) {
            admin.close(CLOSE_TIMEOUT);
            admin = null;
        }
    }

    @Override
    public synchronized void close() {
        closeAll();
        address = "";
    }
}
