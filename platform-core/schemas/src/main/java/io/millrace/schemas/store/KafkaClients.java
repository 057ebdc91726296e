package io.millrace.schemas.store;

import io.millrace.api.plugin.PluginScope;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.RegistryException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/** Creates the registry's Kafka clients, and holds their shared admin client. Thread-safe. */
final class KafkaClients implements AutoCloseable {

    /** Exceeds the transaction timeout plus the 10 s between a Kafka broker's checks for it. */
    static final int TIMEOUT_MS = 20_000;

    private final Map<String, String> connection;
    private final Admin admin;
    private volatile boolean isClosed;

    /** @param connection the settings with which a Kafka client reaches the broker */
    KafkaClients(Map<String, String> connection) {
        this.connection = connection;
        this.admin = create(Map.of("default.api.timeout.ms", TIMEOUT_MS), Admin::create);
    }

    Admin admin() {
        return admin;
    }

    boolean isClosed() {
        return isClosed;
    }

    <T> T create(Map<String, Object> overrides, Function<Map<String, Object>, T> factory) {
        if (isClosed) {
            throw new RegistryException(ErrorCode.STORE_FAILED, "the node is stopping");
        }
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(Map.of(
                "client.id",
                "schema-registry",
                "request.timeout.ms",
                TIMEOUT_MS / 2,
                "enable.metrics.push",
                false,
                "metric.reporters",
                ""));
        settings.putAll(overrides);
        // Clients load classes by name, and their threads inherit the context class loader.
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            return factory.apply(settings);
        }
    }

    static <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        admin.close(Duration.ZERO);
    }
}
