package io.millrace.console.client;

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

/** One administrator, one producer and a few readers for all requests of somebody; they are made anew when the broker is another one. Thread-safe. */
public final class KafkaClients implements AutoCloseable {

    private static final ClassLoader KAFKA = Producer.class.getClassLoader();
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
    /** Kept between requests; more are made if more ask at once. */
    private static final int IDLE_READERS = 2;
    private static final int LARGEST_REQUEST = 64 << 20;

    private final Supplier<Broker> brokers;
    private final String principal;
    private final Deque<Consumer<byte[], byte[]>> readers = new ArrayDeque<>();
    private final Semaphore oneAtATime = new Semaphore(1, true);
    private String address;
    private Admin admin;
    private Producer<byte[], byte[]> producer;
    private Producer<byte[], byte[]> soleProducer;

    /**
     * @param brokers   gives null while there is none
     * @param principal as whom they work, as access rules have it
     */
    public KafkaClients(Supplier<Broker> brokers, String principal) {
        this.brokers = brokers;
        this.principal = principal;
    }

    /** As whom they work: an {@link io.millrace.api.broker.Identity#login}. */
    public String principal() {
        return principal;
    }

    /** @throws HttpError as long as it does not accept connections */
    public Broker broker() {
        Broker broker = brokers.get();
        if (broker == null) {
            throw new HttpError(503, "the broker is starting or stopping; try again in a moment");
        }
        return broker;
    }

    public synchronized Admin admin() {
        look();
        if (admin == null) {
            admin = make(() -> Admin.create(settings("console-admin", Map.of("default.api.timeout.ms", 20_000, "request.timeout.ms", 15_000))));
        }
        return admin;
    }

    public synchronized Producer<byte[], byte[]> producer() {
        look();
        if (producer == null) {
            producer = newProducer("http-producer", Map.of());
        }
        return producer;
    }

    /** Sends a record in a batch of its own, and waits for the result. @throws org.apache.kafka.common.KafkaException if it is not written */
    public RecordMetadata sendAlone(ProducerRecord<byte[], byte[]> record) throws InterruptedException {
        oneAtATime.acquire();
        try {
            return got(soleProducer().send(record));
        } finally {
            oneAtATime.release();
        }
    }

    private synchronized Producer<byte[], byte[]> soleProducer() {
        look();
        if (soleProducer == null) {
            soleProducer = newProducer("http-large-producer", Map.of("linger.ms", 0, "buffer.memory", LARGEST_REQUEST));
        }
        return soleProducer;
    }

    private Producer<byte[], byte[]> newProducer(String clientId, Map<String, ?> more) {
        Map<String, Object> settings = settings(clientId, Map.of("acks", "all", "enable.idempotence", true, "max.block.ms", 5_000L,
                "delivery.timeout.ms", 30_000, "request.timeout.ms", 20_000, "max.request.size", LARGEST_REQUEST));
        settings.putAll(more);
        return make(() -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    /**
     * Call while no request uses them. A producer whose user may write to no topic asks for a producer id again and again
     * without a pause, so one that has never sent a record is not kept.
     */
    public synchronized void dropUnusedProducers() {
        producer = keptIfUsed(producer);
        soleProducer = keptIfUsed(soleProducer);
    }

    private static Producer<byte[], byte[]> keptIfUsed(Producer<byte[], byte[]> producer) {
        if (producer == null || producer.metrics().entrySet().stream().anyMatch(metric -> metric.getKey().name().equals("record-send-total")
                && metric.getValue().metricValue() instanceof Number sent && sent.longValue() > 0)) {
            return producer;
        }
        Thread.ofVirtual().name("http-producer-closing").start(() -> producer.close(Duration.ZERO));
        return null;
    }

    /** The names of the topics that hold the platform's state. */
    public Set<String> platformTopics() {
        return PlatformTopics.of(broker());
    }

    /** A consumer of the caller's own, who closes it. */
    public Consumer<byte[], byte[]> consumer(String clientId, Map<String, ?> more) {
        broker();
        Map<String, Object> settings = settings(clientId, more);
        return make(() -> new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    public interface Reading<T> {
        T with(Consumer<byte[], byte[]> reader) throws Exception;
    }

    /** Lends a consumer that is in no group, reads what is committed only, and may be assigned at will. */
    public <T> T read(Reading<T> reading) throws Exception {
        String before;
        Consumer<byte[], byte[]> reader;
        synchronized (this) {
            look();
            before = address;
            reader = readers.poll();
        }
        if (reader == null) {
            reader = consumer("console-reader", Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "isolation.level", "read_committed",
                    "allow.auto.create.topics", false, "default.api.timeout.ms", 15_000, "fetch.max.wait.ms", 200));
        }
        boolean well = false;
        try {
            T result = reading.with(reader);
            reader.unsubscribe();
            well = true;
            return result;
        } finally {
            if (!well || !keep(reader, before)) {
                reader.close();
            }
        }
    }

    private synchronized boolean keep(Consumer<byte[], byte[]> reader, String madeFor) {
        return readers.size() < IDLE_READERS && madeFor.equals(address) && readers.add(reader);
    }

    /** The result, or the client's own exception. */
    public static <T> T got(Future<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** After a restart the broker has another address for those in its process. */
    private void look() {
        String now = broker().bootstrapServers();
        if (!now.equals(address)) {
            closeAll();
            address = now;
        }
    }

    private Map<String, Object> settings(String clientId, Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(broker().clientSettings(principal));
        settings.putAll(more);
        settings.put("client.id", clientId);
        settings.put("reconnect.backoff.max.ms", 1_000L);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        return settings;
    }

    /** Clients look classes up by name, and their threads keep the loader that they are born with. */
    private static <T> T make(Supplier<T> maker) {
        try (var _ = PluginScope.of(KAFKA)) {
            return maker.get();
        }
    }

    private void closeAll() {
        readers.forEach(Consumer::close);
        readers.clear();
        if (producer != null) {
            producer.close(CLOSE_LIMIT);
            producer = null;
        }
        if (soleProducer != null) {
            soleProducer.close(CLOSE_LIMIT);
            soleProducer = null;
        }
        if (admin != null) {
            admin.close(CLOSE_LIMIT);
            admin = null;
        }
    }

    @Override
    public synchronized void close() {
        closeAll();
        address = "";
    }
}
