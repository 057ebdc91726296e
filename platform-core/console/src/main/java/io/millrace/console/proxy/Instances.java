package io.millrace.console.proxy;

import io.millrace.console.client.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;

/** The consumers that HTTP clients have on this node. Those that nobody asks for any more are closed. Thread-safe. */
final class Instances implements AutoCloseable {

    private static final int MOST = 500;
    private static final Duration LONGEST_IDLE = Duration.ofMinutes(5);
    private static final Duration LOOK = Duration.ofSeconds(10);

    /** Of every user. */
    private static final Set<Instances> ALL = ConcurrentHashMap.newKeySet();

    private record Id(String group, String name) {}

    private final KafkaClients clients;
    private final Map<Id, Instance> instances = new ConcurrentHashMap<>();
    private Thread reaper;

    Instances(KafkaClients clients) {
        this.clients = clients;
        ALL.add(this);
    }

    /** @return its name */
    String create(String group, ConsumerSettings asked) {
        Map<String, Object> settings = new HashMap<>(Map.of("group.id", group, "enable.auto.commit", false, "auto.offset.reset", "latest",
                "isolation.level", "read_committed", "max.poll.interval.ms", (int) LONGEST_IDLE.toMillis()));
        settings.putAll(asked.client());
        String name = asked.name() == null ? "rest-consumer-" + UUID.randomUUID() : asked.name();
        Id id = new Id(group, name);
        if (instances.containsKey(id)) {
            throw new ProxyError(ProxyError.INSTANCE_EXISTS, "there is a consumer " + name + " in group " + group + " already; delete it or choose another name");
        }
        if (ALL.stream().mapToInt(one -> one.instances.size()).sum() >= MOST) {
            throw new ProxyError(50301, "this node has " + MOST + " consumers for HTTP clients already; delete those that are not needed, or ask another node");
        }
        Instance made = new Instance(consumer(name, settings), asked);
        if (instances.putIfAbsent(id, made) != null) {
            made.close();
            throw new ProxyError(ProxyError.INSTANCE_EXISTS, "there is a consumer " + name + " in group " + group + " already");
        }
        watch();
        return name;
    }

    private Consumer<byte[], byte[]> consumer(String name, Map<String, Object> settings) {
        try {
            return clients.consumer(name, settings);
        } catch (KafkaException wrong) {
            throw new ProxyError(ProxyError.WRONG_SETTING, String.valueOf(wrong.getMessage()));
        }
    }

    Instance find(String group, String name) {
        Instance instance = instances.get(new Id(group, name));
        if (instance == null) {
            throw new ProxyError(ProxyError.NO_INSTANCE, "there is no consumer " + name + " in group " + group + " on this node; it was deleted, nobody asked for it for "
                    + LONGEST_IDLE.toMinutes() + " minutes, or it is on another node");
        }
        return instance;
    }

    void delete(String group, String name) {
        Instance instance = find(group, name);
        instances.remove(new Id(group, name));
        instance.leave();
    }

    private synchronized void watch() {
        if (reaper == null || !reaper.isAlive()) {
            reaper = Thread.ofVirtual().name("http-consumers").start(this::reap);
        }
    }

    private void reap() {
        try {
            while (true) {
                Thread.sleep(LOOK);
                instances.values().removeIf(instance -> instance.closeIfIdle(LONGEST_IDLE));
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        if (reaper != null) {
            reaper.interrupt();
        }
        instances.values().forEach(Instance::close);
        instances.clear();
        ALL.remove(this);
    }
}
