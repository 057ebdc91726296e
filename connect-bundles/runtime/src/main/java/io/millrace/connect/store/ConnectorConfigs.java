package io.millrace.connect.store;

import io.millrace.connect.client.KafkaClients;
import io.millrace.connect.store.InternalTopicReader.Until;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connectors' configurations, target states and tasks' settings in Kafka Connect's topic: keys {@code connector-NAME},
 * {@code target-state-NAME}, {@code task-NAME-NUMBER} and {@code commit-NAME} as in Kafka Connect, and {@code file-NAME} with the digests of
 * the files that were taken over. Writes are durable on return. Thread-safe.
 */
public final class ConnectorConfigs implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectorConfigs.class);
    private static final String CONNECTOR = "connector-";
    private static final String TARGET = "target-state-";
    private static final String TASK = "task-";
    private static final String COMMIT = "commit-";
    private static final String FILE = "file-";
    private static final String FENCING = "tasks-fencing-";
    /** What workers of Kafka Connect keep there besides. */
    private static final List<String> WORKERS = List.of("session-key", "restart-connector-", "logger-cluster-");

    /** @param config with variables, as the user wrote it */
    public record Stored(Map<String, String> config, TargetState target) {}

    /**
     * The tasks that a connector was last given, as a whole.
     *
     * @param version  another one for each time
     * @param settings of each task, with variables
     */
    public record TaskSet(long version, List<Map<String, String>> settings) {}

    private final Map<String, Map<String, String>> configs = new TreeMap<>();
    /** Where in the topic a connector's configuration is. */
    private final Map<String, Long> places = new HashMap<>();
    private final Map<String, TaskSet> taskSets = new HashMap<>();
    private final Map<String, TargetState> targets = new HashMap<>();
    private final Map<String, FileDigests> files = new HashMap<>();
    /** By connector and number; only those below the count are there. */
    private final Map<String, Map<Integer, Map<String, String>>> tasks = new HashMap<>();
    private final Map<String, Integer> taskCounts = new HashMap<>();
    /** By connector: the most tasks that it had before its current ones, and the newest task set whose predecessors are fenced. */
    private final Map<String, Integer> previousTaskCounts = new HashMap<>();
    private final Map<String, Long> fencedVersions = new HashMap<>();
    private final InternalTopic topic;
    private final InternalTopicReader log;
    private final Producer<byte[], byte[]> producer;
    private final int node;
    private final BooleanSupplier onDuty;
    private final AtomicBoolean changedSinceFollow = new AtomicBoolean();

    /**
     * @param node   this node's id
     * @param onDuty whether this node is the leader; others write only their files and that tasks are fenced
     */
    public ConnectorConfigs(KafkaClients clients, Admin admin, InternalTopic topic, int node, BooleanSupplier onDuty) throws InterruptedException {
        this.node = node;
        this.onDuty = onDuty;
        this.topic = topic;
        this.log = new InternalTopicReader(clients, admin, topic, this::apply).load(Until.END);
        this.producer = clients.producer("connect-writes-" + topic.name(), Map.of("linger.ms", 0));
    }

    public boolean isOnLeader() {
        return onDuty.getAsBoolean();
    }

    public synchronized Map<String, Stored> all() {
        Map<String, Stored> all = new TreeMap<>();
        configs.forEach((name, config) -> all.put(name, new Stored(config, targets.getOrDefault(name, TargetState.STARTED))));
        return all;
    }

    /** Configurations by connector, with variables. */
    public synchronized Map<String, Map<String, String>> configs() {
        return new TreeMap<>(configs);
    }

    public synchronized Optional<Stored> find(String name) {
        return Optional.ofNullable(configs.get(name)).map(config -> new Stored(config, targets.getOrDefault(name, TargetState.STARTED)));
    }

    /** Empty if it has none, or not all of them are known. */
    public synchronized Optional<TaskSet> taskSet(String name) {
        return Optional.ofNullable(taskSets.get(name));
    }

    /** Whether the connector's tasks were made after its configuration. */
    public synchronized boolean isCurrent(String name) {
        return taskSets.containsKey(name) && taskSets.get(name).version() > places.getOrDefault(name, -1L);
    }

    /** Of all connectors that are there and not stopped, by name. */
    public synchronized Map<String, TaskSet> wanted() {
        Map<String, TaskSet> wanted = new TreeMap<>(taskSets);
        wanted.keySet().removeIf(name -> !configs.containsKey(name) || targets.get(name) == TargetState.STOPPED);
        return wanted;
    }

    /** The files that the connector came from, also of one deleted since. */
    private synchronized FileDigests files(String name) {
        return files.getOrDefault(name, FileDigests.NONE);
    }

    /** Whether this is the file that was applied last, on any node. */
    public boolean isLastFile(String name, String digest) {
        return files(name).last().equals(digest);
    }

    /**
     * Stores the connector of a file, unless that file was applied before: then what was changed since by other means stays.
     *
     * @return whether it was stored
     */
    public boolean putFile(String name, String digest, Map<String, String> config, TargetState initial) throws InterruptedException {
        FileDigests before = files(name);
        boolean isNew = !before.isApplied(node, digest) && !before.last().equals(digest);
        Map<String, Map<String, ?>> records = new LinkedHashMap<>();
        if (isNew) {
            // The target state comes first, because the leader may start the connector as soon as it reads the configuration.
            records.put(TARGET + name, target(initial));
            records.put(CONNECTOR + name, Map.of("properties", config));
        }
        if (!before.with(node, digest).equals(before)) {
            records.put(FILE + name, before.with(node, digest).toMap());
            send(records);
        }
        return isNew;
    }

    /** The most tasks that the connector is known to have had before its current ones. */
    public synchronized int previousTaskCount(String name) {
        return previousTaskCounts.getOrDefault(name, 0);
    }

    /** Whether the producers of all tasks before this {@link TaskSet} are fenced. */
    public synchronized boolean isFenced(String name, long version) {
        return fencedVersions.getOrDefault(name, -1L) >= version;
    }

    /** Writes Kafka Connect's task count record (KIP-618). It names the task set, because the writer may be a zombie itself. */
    public void putFenced(String name, long version, int taskCount) throws InterruptedException {
        send(Map.of(FENCING + name, Map.of("task-count", taskCount, "version", version)));
    }

    /** Settings of the tasks that the connector was last given, with variables; empty if it has none, or not all of them are known. */
    public synchronized List<Map<String, String>> tasks(String name) {
        Map<Integer, Map<String, String>> known = tasks.getOrDefault(name, Map.of());
        List<Map<String, String>> all = new ArrayList<>();
        for (int number = 0; number < taskCounts.getOrDefault(name, 0); number++) {
            if (!known.containsKey(number)) {
                return List.of();
            }
            all.add(known.get(number));
        }
        return all;
    }

    /** Returns task settings as they are after a write and a read. */
    public static List<Map<String, String>> asStored(List<Map<String, String>> settings) {
        return settings.stream().map(task -> strings((Map<?, ?>) PlainJson.read(PlainJson.write(task)))).toList();
    }

    /** Writes nothing if it is so already. */
    public void putTasks(String name, List<Map<String, String>> settings) throws InterruptedException {
        if (!settings.equals(tasks(name))) {
            putTasksAnew(name, settings);
        }
    }

    /** They are a new {@link TaskSet} whatever there was. */
    public void putTasksAnew(String name, List<Map<String, String>> settings) throws InterruptedException {
        Map<String, Map<String, ?>> records = new LinkedHashMap<>();
        for (int number = 0; number < settings.size(); number++) {
            records.put(TASK + name + "-" + number, Map.of("properties", settings.get(number)));
        }
        withoutTasks(name, settings.size(), records);
        records.put(COMMIT + name, Map.of("tasks", settings.size()));
        write(records);
    }

    private synchronized void withoutTasks(String name, int from, Map<String, Map<String, ?>> records) {
        tasks.getOrDefault(name, Map.of()).keySet().stream().filter(number -> number >= from).forEach(number -> records.put(TASK + name + "-" + number, null));
    }

    public void putConfig(String name, Map<String, String> config) throws InterruptedException {
        write(CONNECTOR + name, Map.of("properties", config));
    }

    public void putTarget(String name, TargetState target) throws InterruptedException {
        write(TARGET + name, target(target));
    }

    private static Map<String, ?> target(TargetState target) {
        // Kafka Connect's older readers know no STOPPED; they find PAUSED, newer ones look at state.v2.
        return Map.of("state", (target == TargetState.STOPPED ? TargetState.PAUSED : target).name(), "state.v2", target.name());
    }

    public void remove(String name) throws InterruptedException {
        Map<String, Map<String, ?>> records = new LinkedHashMap<>();
        records.put(CONNECTOR + name, null);
        records.put(TARGET + name, null);
        write(records);
        removeTasks(name);
    }

    /** Once more when the connector has come to its end: it may have been making tasks while it was removed. */
    public void removeTasks(String name) throws InterruptedException {
        Map<String, Map<String, ?>> records = new LinkedHashMap<>();
        synchronized (this) {
            withoutTasks(name, 0, records);
            if (taskCounts.containsKey(name)) {
                records.put(COMMIT + name, null);
            }
        }
        if (!records.isEmpty()) {
            write(records);
        }
    }

    /** Returns when the topic can be read to its end. */
    public void look() throws InterruptedException {
        log.read(Until.END);
    }

    /** Waits a few seconds for records. Returns whether any were read since the last call, also by a write, which reads to the end. */
    public boolean follow() throws InterruptedException {
        log.follow();
        return changedSinceFollow.getAndSet(false);
    }

    private void write(String key, Map<String, ?> value) throws InterruptedException {
        Map<String, Map<String, ?>> records = new LinkedHashMap<>();
        records.put(key, value);
        write(records);
    }

    private void write(Map<String, Map<String, ?>> records) throws InterruptedException {
        if (!onDuty.getAsBoolean()) {
            throw new NotLeaderException(records.keySet() + " cannot be stored: connectors run on another node now; try again in a moment");
        }
        send(records);
    }

    private void send(Map<String, Map<String, ?>> records) throws InterruptedException {
        Map<String, Future<?>> sent = new LinkedHashMap<>();
        records.forEach((key, value) -> sent.put(key,
                producer.send(topic.record(key.getBytes(StandardCharsets.UTF_8), value == null ? null : PlainJson.write(value)))));
        for (Map.Entry<String, Future<?>> each : sent.entrySet()) {
            try {
                each.getValue().get(60, TimeUnit.SECONDS);
            } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
                throw new ConnectException(each.getKey() + " cannot be stored in " + topic + ": " + e, e);
            }
        }
        log.read(Until.END);
    }

    private synchronized boolean apply(ConsumerRecord<byte[], byte[]> stored) {
        changedSinceFollow.set(true);
        try {
            String key = new String(stored.key(), StandardCharsets.UTF_8);
            Map<?, ?> value = stored.value() == null ? null : (Map<?, ?>) PlainJson.read(stored.value());
            if (key.startsWith(CONNECTOR)) {
                set(configs, key.substring(CONNECTOR.length()), value == null ? null : strings((Map<?, ?>) value.get("properties")));
                places.put(key.substring(CONNECTOR.length()), stored.offset());
            } else if (key.startsWith(TARGET)) {
                Object state = value == null ? null : value.containsKey("state.v2") ? value.get("state.v2") : value.get("state");
                set(targets, key.substring(TARGET.length()), state == null ? null : TargetState.valueOf(state.toString()));
            } else if (key.startsWith(TASK)) {
                int dash = key.lastIndexOf('-');
                Map<Integer, Map<String, String>> known = tasks.computeIfAbsent(key.substring(TASK.length(), dash), _ -> new TreeMap<>());
                set(known, Integer.valueOf(key.substring(dash + 1)), value == null ? null : strings((Map<?, ?>) value.get("properties")));
            } else if (key.startsWith(COMMIT)) {
                String name = key.substring(COMMIT.length());
                Integer count = value == null ? null : ((Number) value.get("tasks")).intValue();
                previousTaskCounts.merge(name, taskCounts.getOrDefault(name, 0), Math::max);
                set(taskCounts, name, count);
                List<Map<String, String>> all = tasks(name);
                set(taskSets, name, count == null || count != all.size() ? null : new TaskSet(stored.offset(), all));
            } else if (key.startsWith(FENCING) && value != null) {
                String name = key.substring(FENCING.length());
                previousTaskCounts.merge(name, ((Number) value.get("task-count")).intValue(), Math::max);
                fencedVersions.merge(name, value.get("version") instanceof Number version ? version.longValue() : stored.offset(), Math::max);
            } else if (key.startsWith(FILE)) {
                set(files, key.substring(FILE.length()), value == null ? null : FileDigests.of(value));
            } else {
                return key.startsWith(FENCING) || WORKERS.stream().anyMatch(key::startsWith);
            }
            return true;
        } catch (RuntimeException e) {
            LOG.warn("{} offset {}: ignoring a record that is not a valid configuration: {}", topic.name(), stored.offset(), e.toString());
            return false;
        }
    }

    private static <K, V> void set(Map<K, V> map, K key, V value) {
        if (value == null) {
            map.remove(key);
        } else {
            map.put(key, value);
        }
    }

    private static Map<String, String> strings(Map<?, ?> map) {
        Map<String, String> strings = new LinkedHashMap<>();
        map.forEach((key, value) -> strings.put(String.valueOf(key), value == null ? null : String.valueOf(value)));
        return strings;
    }

    @Override
    public void close() {
        producer.close(java.time.Duration.ofSeconds(1));
        log.close();
    }
}
