package io.millrace.hosted.process;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.Producer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sockets, thread pools and clients that a program has created, which the end of a JVM releases. Thread-safe. */
final class Resources {

    private static final Logger LOG = LoggerFactory.getLogger(Resources.class);

    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    /** Weak, because the program's own {@code close} calls are not seen. */
    private final Set<Reference<?>> references = ConcurrentHashMap.newKeySet();

    /** Strong, because the threads of these do not keep the object itself reachable. */
    private final Set<Object> threadOwners = ConcurrentHashMap.newKeySet();

    void add(Object resource) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            references.remove(gone);
        }
        if (resource instanceof Producer || resource instanceof ExecutorService || resource instanceof Timer) {
            threadOwners.removeIf(Resources::isClosed);
            threadOwners.add(resource);
        } else if (resource != null) {
            references.add(new WeakReference<>(resource, collected));
        }
    }

    private static boolean isClosed(Object owner) {
        return switch (owner) {
            // Closing a producer removes these metrics.
            case Producer<?, ?> producer ->
                producer.metrics().keySet().stream()
                        .noneMatch(metric -> metric.group().equals("app-info"));
            case ExecutorService executor -> executor.isTerminated();
            default -> false;
        };
    }

    /**
     * Releases all but consumers, which may be closed only when no other thread uses them.
     *
     * @return releases the consumers
     */
    Runnable release() {
        Map<Boolean, List<Object>> all = Stream.concat(
                        threadOwners.stream(), references.stream().map(Reference::get))
                .filter(Objects::nonNull)
                .collect(Collectors.partitioningBy(Resources::isConsumer));
        threadOwners.clear();
        references.clear();
        all.get(false).forEach(Resources::release);
        return () -> all.get(true).forEach(Resources::release);
    }

    private static boolean isConsumer(Object resource) {
        return resource instanceof Consumer || resource instanceof ShareConsumer;
    }

    static void release(Object resource) {
        try {
            switch (resource) {
                case ExecutorService executor -> executor.shutdownNow();
                case Timer timer -> timer.cancel();
                case Producer<?, ?> producer -> producer.close(Duration.ZERO);
                case Admin admin -> admin.close(Duration.ZERO);
                case Consumer<?, ?> consumer -> consumer.close(CloseOptions.timeout(Duration.ZERO));
                case ShareConsumer<?, ?> consumer -> consumer.close(Duration.ZERO);
                case AutoCloseable closeable -> closeable.close();
                // This bundle does not import the package of the JDK's HttpServer.
                default ->
                    Class.forName("com.sun.net.httpserver.HttpServer", false, ClassLoader.getPlatformClassLoader())
                            .getMethod("stop", int.class)
                            .invoke(resource, 0);
            }
        } catch (Exception | ProgramExit e) {
            LOG.debug("cannot release a {}", resource.getClass().getName(), e);
        }
    }

    /** Unregisters the program's MBeans, whose names its next run needs. */
    static void unregisterBeans(ClassLoader program) {
        // Does not create the platform's server, which is slow to start.
        MBeanServerFactory.findMBeanServer(null).forEach(server -> unregisterBeans(server, program));
    }

    private static void unregisterBeans(MBeanServer server, ClassLoader program) {
        for (ObjectName name : server.queryNames(null, null)) {
            try {
                if (server.getClassLoaderFor(name) == program) {
                    server.unregisterMBean(name);
                }
            } catch (JMException e) {
                LOG.debug("cannot unregister the MBean {}", name, e);
            }
        }
    }
}
