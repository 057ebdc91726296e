package io.millrace.connect.store;

import io.millrace.connect.client.KafkaClients;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What connectors and tasks do and which topics they use, in Kafka Connect's topic and format: for tools that read it, and
 * for a worker that takes over. Topics used are known again after a start (KIP-558). Written in the background, of each key the latest value only: a
 * broker that is slow delays nobody. Thread-safe.
 */
public final class StatusTopic implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StatusTopic.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
    private static final Set<String> RUNS = Set.of("RUNNING", "RESTARTING");

    private final KafkaClients clients;
    private final Admin admin;
    private final Supplier<String> workerId;
    private final BooleanSupplier onDuty;
    private final StatusKeys keys = new StatusKeys();
    /** Of tasks, by key. */
    private final Map<String, String> versions = new ConcurrentHashMap<>();
    private final Thread writer = Thread.ofVirtual().name("connect-writes-status").unstarted(this::write);
    private final InternalTopic topic;
    /** Null as long as nobody else writes. */
    private volatile InternalTopicReader others;
    /** What was last said of tasks, by key; of those that others run, too. */
    private final Map<String, Told> told = new ConcurrentHashMap<>();
    /** Guarded by this object's lock; a null value is a deletion. */
    private final Map<String, byte[]> pending = new LinkedHashMap<>();
    private boolean closed;

    /** Of a task. @param worker where it runs; null if that is not told */
    public record Told(String state, String trace, String worker, String version) {}

    /**
     * Makes the topic if need be, and reads it.
     *
     * @param onDuty whether this node has the connectors: what happens to them when they have gone to another one is not worth telling
     * @throws UnsuitableTopicException if the topic that is there cannot serve
     */
    public StatusTopic(KafkaClients clients, Admin admin, InternalTopic topic, Supplier<String> workerId, BooleanSupplier onDuty, boolean hasOtherNodes)
            throws InterruptedException {
        this.topic = topic;
        this.clients = clients;
        this.admin = admin;
        this.workerId = workerId;
        this.onDuty = onDuty;
        InternalTopicReader log = read();
        if (hasOtherNodes) {
            follow(log);
        } else {
            log.close();
        }
        writer.start();
    }

    private InternalTopicReader read() throws InterruptedException {
        return new InternalTopicReader(clients, admin, topic, record -> record.key() != null && read(new String(record.key(), StandardCharsets.UTF_8), record.value()))
                .load(InternalTopicReader.Until.END);
    }

    /** Reads what other nodes write from now on. For one thread; further calls do nothing. */
    public void followOtherNodes() throws InterruptedException {
        if (others == null) {
            follow(read());
        }
    }

    private void follow(InternalTopicReader log) {
        others = log;
        Thread.ofPlatform().daemon().name("connect-reads-status").start(this::follow);
    }

    private void follow() {
        try {
            while (!isClosed()) {
                others.follow();
            }
        } catch (InterruptedException | RuntimeException e) {
            if (!isClosed()) {
                LOG.error("stopped reading {}; the status of tasks on other nodes is unknown until this node is restarted: {}", topic, e.toString());
            }
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private boolean read(String key, byte[] value) {
        if (!StatusKeys.isOne(key)) {
            return false;
        }
        keys.written(key, value == null);
        if (value != null && StatusKeys.isTask(key)) {
            try {
                if (PlainJson.read(value) instanceof Map<?, ?> status) {
                    String version = text(status, "version");
                    if (version != null) {
                        versions.put(key, version);
                    }
                    told.put(key, new Told(String.valueOf(status.get("state")), Objects.requireNonNullElse(text(status, "trace"), ""), text(status, "worker_id"), version));
                }
            } catch (ConnectException e) {
                LOG.warn("{}: ignoring the invalid status of {}: {}", topic.name(), key, e.getMessage());
            }
        }
        if (value == null) {
            told.remove(key);
        }
        return true;
    }

    private static String text(Map<?, ?> status, String field) {
        return status.get(field) instanceof String text ? text : null;
    }

    /** What was last said of a task, wherever it runs; empty if nothing was. */
    public Optional<Told> told(String connector, int number) {
        return Optional.ofNullable(told.get(StatusKeys.task(connector, number)));
    }

    /** Whether any task of the connector says that it runs, on whatever node. */
    public boolean anyRuns(String connector) {
        return keys.tasksFrom(connector, 0).stream().map(told::get).anyMatch(last -> last != null && RUNS.contains(last.state()));
    }

    /** What a task last said is its version; null if it never said it. */
    public String taskVersion(String connector, int number) {
        return versions.get(StatusKeys.task(connector, number));
    }

    /**
     * Tells nothing on a node that has lost the connectors to another one: it may have been cut off, and would tell of their end after that one has begun.
     *
     * @param version null if it is not known
     */
    public void connector(String name, String state, String trace, String version) {
        if (!onDuty.getAsBoolean()) {
            return;
        }
        put(StatusKeys.connector(name), StatusKeys.status(state, trace, workerId.get(), version));
    }

    /** @param version null if it is not known */
    public void task(String connector, int number, String state, String trace, String version) {
        if (version != null) {
            versions.put(StatusKeys.task(connector, number), version);
        }
        put(StatusKeys.task(connector, number), StatusKeys.status(state, trace, workerId.get(), version));
    }

    /** The connector has this many tasks; statuses of others are of the past. */
    public void tasks(String connector, int count) {
        for (String key : keys.tasksFrom(connector, count)) {
            versions.remove(key);
            put(key, null);
        }
    }

    /** Writes nothing if that is known already. */
    public void uses(String connector, int task, String used) {
        if (!keys.has(StatusKeys.topic(used, connector))) {
            put(StatusKeys.topic(used, connector), StatusKeys.use(used, connector, task, System.currentTimeMillis()));
        }
    }

    /** Topics that the connector used since that was last reset. */
    public Set<String> topics(String connector) {
        Set<String> topics = new TreeSet<>();
        keys.topicsOf(connector).forEach(key -> topics.add(StatusKeys.topicOf(key, connector).orElseThrow()));
        return topics;
    }

    public Map<String, Set<String>> topicsByConnector() {
        return keys.topicsByConnector();
    }

    public void resetTopics(String connector) {
        keys.topicsOf(connector).forEach(key -> put(key, null));
    }

    /** The connector is deleted. */
    public void forget(String connector) {
        tasks(connector, 0);
        resetTopics(connector);
        put(StatusKeys.connector(connector), null);
    }

    private synchronized void put(String key, Map<String, Object> value) {
        keys.written(key, value == null);
        // Again at the end: what comes last was written last.
        pending.remove(key);
        pending.put(key, value == null ? null : PlainJson.write(value));
        notifyAll();
    }

    private void write() {
        Producer<byte[], byte[]> producer = null;
        try {
            for (Map<String, byte[]> taken = take(); !taken.isEmpty(); taken = take()) {
                if (producer == null) {
                    producer = clients.producer("connect-writes-" + topic.name(), Map.of("linger.ms", 5));
                }
                for (Map.Entry<String, byte[]> each : taken.entrySet()) {
                    producer.send(topic.record(each.getKey().getBytes(StandardCharsets.UTF_8), each.getValue()), (_, failure) -> {
                        if (failure != null) {
                            LOG.warn("cannot write {} to topic {}: {}", each.getKey(), topic.name(), failure.toString());
                        }
                    });
                }
            }
        } catch (InterruptedException | org.apache.kafka.common.errors.InterruptException e) {
            LOG.debug("interrupted while writing statuses", e);
        } finally {
            if (producer != null) {
                producer.close(CLOSE_LIMIT);
            }
        }
    }

    /** Blocks until there is something; empty when closed and nothing is left. */
    private synchronized Map<String, byte[]> take() throws InterruptedException {
        while (pending.isEmpty() && !closed) {
            wait();
        }
        Map<String, byte[]> taken = new LinkedHashMap<>(pending);
        pending.clear();
        return taken;
    }

    /** Writes what is left, for a second at most. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        if (others != null) {
            others.close();
        }
        try {
            if (!writer.join(CLOSE_LIMIT.plus(CLOSE_LIMIT))) {
                writer.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
