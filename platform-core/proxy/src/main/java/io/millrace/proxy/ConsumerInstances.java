package io.millrace.proxy;

import io.millrace.caller.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;

/** One caller's REST proxy consumers on this node. Idle consumers are closed. Thread-safe. */
final class ConsumerInstances implements AutoCloseable {

    private static final int MAX_CONSUMERS = 500;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration REAP_INTERVAL = Duration.ofSeconds(10);

    /** The instances of all callers, for the node-wide limit. */
    private static final Set<ConsumerInstances> ALL = ConcurrentHashMap.newKeySet();

    private record Id(String group, String name) {}

    private final KafkaClients clients;
    private final Map<Id, ConsumerInstance> instances = new ConcurrentHashMap<>();
    private Thread reaper;

    ConsumerInstances(KafkaClients clients) {
        this.clients = clients;
        ALL.add(this);
    }

    /** @return the consumer's name */
    String create(String group, ConsumerSettings request) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "latest",
                "isolation.level",
                "read_committed",
                "max.poll.interval.ms",
                (int) IDLE_TIMEOUT.toMillis()));
        settings.putAll(request.client());
        String name = request.name() == null ? "rest-consumer-" + UUID.randomUUID() : request.name();
        Id id = new Id(group, name);
        if (instances.containsKey(id)) {
            throw new ProxyError(
                    ProxyError.INSTANCE_EXISTS,
                    "consumer " + name + " already exists in group " + group + "; delete it or choose another name");
        }
        if (ALL.stream().mapToInt(caller -> caller.instances.size()).sum() >= MAX_CONSUMERS) {
            throw new ProxyError(
                    50301,
                    "this node has reached its limit of " + MAX_CONSUMERS
                            + " REST proxy consumers; delete unused ones, or use another node");
        }
        ConsumerInstance instance = new ConsumerInstance(consumer(name, settings), request);
        if (instances.putIfAbsent(id, instance) != null) {
            instance.close();
            throw new ProxyError(ProxyError.INSTANCE_EXISTS, "consumer " + name + " already exists in group " + group);
        }
        startReaper();
        return name;
    }

    private Consumer<byte[], byte[]> consumer(String name, Map<String, Object> settings) {
        try {
            return clients.consumer(name, settings);
        } catch (KafkaException e) {
            throw new ProxyError(ProxyError.INVALID_SETTING, String.valueOf(e.getMessage()));
        }
    }

    ConsumerInstance find(String group, String name) {
        ConsumerInstance instance = instances.get(new Id(group, name));
        if (instance == null) {
            throw new ProxyError(
                    ProxyError.NO_INSTANCE,
                    "consumer " + name + " of group " + group
                            + " does not exist on this node; it was deleted, it was idle for "
                            + IDLE_TIMEOUT.toMinutes() + " minutes, or it is on another node");
        }
        return instance;
    }

    void delete(String group, String name) {
        ConsumerInstance instance = find(group, name);
        instances.remove(new Id(group, name));
        instance.commitAndClose();
    }

    private synchronized void startReaper() {
        if (reaper == null || !reaper.isAlive()) {
            reaper = Thread.ofVirtual().name("http-consumers").start(this::reap);
        }
    }

    private void reap() {
        try {
            while (true) {
                Thread.sleep(REAP_INTERVAL);
                instances.values().removeIf(instance -> instance.closeIfIdle(IDLE_TIMEOUT));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        if (reaper != null) {
            reaper.interrupt();
        }
        instances.values().forEach(ConsumerInstance::close);
        instances.clear();
        ALL.remove(this);
    }
}
