package io.millrace.proxy;

import io.millrace.caller.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Briefly caches the {@code max.message.bytes} of topics. The limit only decides which records get their own batch;
 * the broker still decides what is too large. Thread-safe.
 */
final class BatchLimits implements AutoCloseable {

    /** Kafka's default, assumed if the cluster does not return the setting. */
    private static final int DEFAULT = 1_048_588;

    private static final int TIMEOUT_MS = 5_000;
    private static final long SUCCESS_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FAILURE_TTL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Limit(int bytes, long expiresAt) {

        boolean isExpired() {
            return System.nanoTime() - expiresAt > 0;
        }
    }

    /** The platform's own clients, because a user who may write may lack DescribeConfigs. */
    private final KafkaClients clients;

    private final Map<String, Limit> limits = new ConcurrentHashMap<>();

    BatchLimits(KafkaClients callers) {
        this.clients = new KafkaClients(callers::broker, "Platform:console");
    }

    int of(String topic) throws InterruptedException {
        Limit limit = limits.get(topic);
        if (limit == null || limit.isExpired()) {
            limits.values().removeIf(Limit::isExpired);
            limit = describe(topic);
            limits.put(topic, limit);
        }
        return limit.bytes();
    }

    private Limit describe(String topic) throws InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try {
            ConfigEntry entry = KafkaClients.await(clients.admin()
                            .describeConfigs(List.of(resource), new DescribeConfigsOptions().timeoutMs(TIMEOUT_MS))
                            .values()
                            .get(resource))
                    .get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
            return new Limit(
                    entry == null ? DEFAULT : Integer.parseInt(entry.value()), System.nanoTime() + SUCCESS_TTL_NANOS);
        } catch (KafkaException | NumberFormatException _) {
            return new Limit(DEFAULT, System.nanoTime() + FAILURE_TTL_NANOS);
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
