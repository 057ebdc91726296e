package io.millrace.sql.platform;

import io.millrace.api.broker.Broker;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.PluginScope;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.streams.append.Producers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** The services of this node. Thread-safe. */
public final class Node implements AutoCloseable {

    static final String PRINCIPAL = "Platform:sql";
    private static final int TIMEOUT_MS = 30_000;

    /** The reference has no bundle once the service is unregistered. */
    private record Service(ServiceReference<?> reference, Object object) {}

    private final BundleContext context;
    /** A search of the service registry takes longer than a read by key. */
    private final Map<Class<?>, Service> services = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private Admin admin;

    public Node(BundleContext context) {
        this.context = context;
    }

    BundleContext context() {
        return context;
    }

    public <S> Optional<S> find(Class<S> type) {
        Service known = services.get(type);
        if (known == null || known.reference.getBundle() == null) {
            ServiceReference<S> reference = context.getServiceReference(type);
            S service = reference == null ? null : context.getService(reference);
            if (service == null) {
                services.remove(type);
                return Optional.empty();
            }
            known = new Service(reference, service);
            services.put(type, known);
        }
        return Optional.of(type.cast(known.object));
    }

    public <S> S require(Class<S> type) {
        return find(type)
                .orElseThrow(() -> SqlState.CANNOT_CONNECT_NOW.error(
                        "the node is starting or stopping, or lacks the service " + type.getSimpleName()));
    }

    public Path dataDirectory() {
        return NodeConfig.of(context).data();
    }

    /** False in a data directory of a release whose sources kept every change by default. */
    public boolean hasBoundedDefaults() {
        return Files.exists(dataDirectory().resolve("defaults.properties"));
    }

    public LocalLogs logs() {
        return require(LocalLogs.class);
    }

    Map<String, Object> clientSettings() {
        Map<String, Object> settings = new HashMap<>(require(Broker.class).clientSettings(PRINCIPAL));
        settings.putAll(Map.of(
                "client.id",
                "millrace-sql",
                "enable.metrics.push",
                false,
                "metric.reporters",
                "",
                "retry.backoff.ms",
                20));
        return settings;
    }

    public Producer<byte[], byte[]> producer(Map<String, Object> own) {
        Map<String, Object> settings = clientSettings();
        settings.putAll(Map.of("linger.ms", 5, "batch.size", 128 << 10, "max.block.ms", TIMEOUT_MS));
        settings.putAll(own);
        try (var _ = PluginScope.of(KafkaProducer.class.getClassLoader())) {
            return Producers.of(logs(), PRINCIPAL, settings);
        }
    }

    Admin admin() {
        lock.lock();
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            if (admin == null) {
                Map<String, Object> settings = clientSettings();
                settings.put("default.api.timeout.ms", TIMEOUT_MS);
                settings.put("request.timeout.ms", TIMEOUT_MS / 2);
                admin = Admin.create(settings);
            }
            return admin;
        } finally {
            lock.unlock();
        }
    }

    public static <T> T await(Future<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    public static SqlException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new SqlException(SqlState.ADMIN_SHUTDOWN, "the statement was interrupted", cause);
    }

    public static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Polls a condition, and returns false if it does not hold in time. */
    public static boolean eventually(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        for (long millis = 2; !condition.getAsBoolean(); millis = Math.min(100, 2 * millis)) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause(millis);
        }
        return true;
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (admin != null) {
                admin.close(Duration.ZERO);
            }
        } finally {
            lock.unlock();
        }
    }
}
