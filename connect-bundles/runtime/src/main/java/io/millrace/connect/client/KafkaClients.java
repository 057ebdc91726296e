package io.millrace.connect.client;

import io.millrace.api.metrics.MeterSource;
import io.millrace.api.plugin.PluginScope;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Makes clients of the node's broker. The shared Kafka bundle's loader is in view while one is made, whoever asks: clients look classes up
 * by name, and the threads they start keep the loader they are born with, which must never be a plugin's.
 */
public final class KafkaClients {

    private static final ClassLoader KAFKA = Producer.class.getClassLoader();

    private static final String ADDRESS = "bootstrap.servers";

    private final Function<String, Map<String, String>> ways;
    private final String principal;
    private final ClientDefaults defaults;
    private final ClientMeters meters;

    /**
     * Clients of the runtime itself.
     *
     * @param ways     what a client of the broker is made with, by the principal as which it works
     * @param defaults for those who make clients of tasks; the node's own do not heed them
     */
    public KafkaClients(Function<String, Map<String, String>> ways, ClientDefaults defaults) {
        this(ways, "Platform:connect", defaults, new ClientMeters());
    }

    private KafkaClients(Function<String, Map<String, String>> ways, String principal, ClientDefaults defaults, ClientMeters meters) {
        this.ways = ways;
        this.principal = principal;
        this.defaults = defaults;
        this.meters = meters;
    }

    /** Those of a connector's tasks. */
    public KafkaClients of(String connector) {
        return new KafkaClients(ways, "Connector:" + connector, defaults, meters);
    }

    /** The metrics of all open clients, including those of tasks. */
    public MeterSource meters() {
        return meters;
    }

    public ClientDefaults defaults() {
        return defaults;
    }

    public Producer<byte[], byte[]> producer(String clientId, Map<String, ?> settings) {
        Map<String, Object> all = base(clientId, settings);
        all.put("acks", "all");
        all.put("enable.idempotence", true);
        all.put("delivery.timeout.ms", 60_000);
        all.put("request.timeout.ms", 20_000);
        all.put("max.block.ms", 60_000L);
        // A producer keeps a buffer of this size for each partition it wrote to, however little it writes; there may be a thousand producers.
        all.put("batch.size", 32_768);
        all.putAll(settings);
        return make(clientId, () -> new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    public Consumer<byte[], byte[]> consumer(String clientId, Map<String, ?> settings) {
        return consumer(clientId, settings, all -> new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    public <C extends Consumer<byte[], byte[]>> C consumer(String clientId, Map<String, ?> settings, Function<Map<String, Object>, C> constructor) {
        Map<String, Object> all = base(clientId, settings);
        all.put("enable.auto.commit", false);
        all.put("auto.offset.reset", "earliest");
        all.putAll(settings);
        return make(clientId, () -> constructor.apply(all));
    }

    public Admin admin(String clientId) {
        return admin(clientId, Map.of());
    }

    public Admin admin(String clientId, Map<String, ?> settings) {
        Map<String, Object> all = base(clientId, settings);
        all.putAll(settings);
        return make(clientId, () -> Admin.create(all));
    }

    /** Kafka's clients say that they failed, and only their causes say of what. */
    private <T> T make(String clientId, Supplier<T> maker) {
        try (var _ = PluginScope.of(KAFKA)) {
            return meters.track(maker.get());
        } catch (KafkaException e) {
            if (e.getCause() == null) {
                throw e;
            }
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            throw new ConnectException("cannot create client " + clientId + ": " + root + "; correct its settings", e);
        }
    }

    private Map<String, Object> base(String clientId, Map<String, ?> asked) {
        // Another cluster is not to learn how clients log in here.
        Map<String, Object> settings = new HashMap<>(asked.containsKey(ADDRESS) ? Map.of() : ways.apply(principal));
        settings.put("client.id", clientId);
        settings.putIfAbsent("reconnect.backoff.max.ms", 1_000L);
        // Nothing inside the platform reports to a remote collector or reads JMX of its own clients.
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        return settings;
    }
}
