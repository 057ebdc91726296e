package io.millrace.streams.append;

import io.millrace.api.broker.Broker;
import io.millrace.api.log.LocalLogs;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The real broker, running in this process. As in the platform, it has its own copy of Kafka's classes and shares only
 * those of the JDK and the Millrace API.
 */
public final class RunningBroker implements AutoCloseable {

    private static final Path KAFKA = Path.of("target", "broker", "kafka-clients.jar");

    /** Loads the broker's and Kafka's classes itself instead of delegating to its parent. */
    private static final class ChildFirstLoader extends URLClassLoader {

        ChildFirstLoader(URL... urls) {
            super(urls, RunningBroker.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.millrace.broker.") && !name.startsWith("org.apache.kafka.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }

        @Override
        public URL getResource(String name) {
            URL own = findResource(name);
            return own != null ? own : super.getResource(name);
        }
    }

    private final Broker broker;
    private final LocalLogs logs;

    public RunningBroker(Path directory, String... settings) throws ReflectiveOperationException, IOException {
        Map<String, String> brokerSettings = new HashMap<>(Map.of("listen", "127.0.0.1:0"));
        for (int i = 0; i < settings.length; i += 2) {
            brokerSettings.put(settings[i], settings[i + 1]);
        }
        ClassLoader loader = new ChildFirstLoader(
                moduleOf("BrokerServer"),
                moduleOf("log.LogStore"),
                moduleOf("quorum.Quorum"),
                KAFKA.toUri().toURL());
        Class<?> config = loader.loadClass("io.millrace.broker.BrokerConfig");
        Class<?> server = loader.loadClass("io.millrace.broker.BrokerServer");
        Thread thread = Thread.currentThread();
        ClassLoader previousLoader = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            broker = (Broker) server.getMethod("start", config)
                    .invoke(
                            null,
                            config.getMethod("with", Path.class, Map.class).invoke(null, directory, brokerSettings));
            logs = (LocalLogs) server.getMethod("localLogs").invoke(broker);
        } finally {
            thread.setContextClassLoader(previousLoader);
        }
    }

    private static URL moduleOf(String brokerClass) throws ClassNotFoundException {
        return Class.forName("io.millrace.broker." + brokerClass, false, RunningBroker.class.getClassLoader())
                .getProtectionDomain()
                .getCodeSource()
                .getLocation();
    }

    public Broker broker() {
        return broker;
    }

    public LocalLogs logs() {
        return logs;
    }

    /** Returns a Kafka client configuration for this broker, with the given key-value pairs added. */
    public Map<String, Object> client(String... settings) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", broker.bootstrapServers()));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return all;
    }

    public void createTopic(String name, int partitions, Map<String, String> config)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(client())) {
            admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config)))
                    .all()
                    .get();
        }
    }

    @Override
    public void close() throws Exception {
        ((AutoCloseable) broker).close();
    }
}
