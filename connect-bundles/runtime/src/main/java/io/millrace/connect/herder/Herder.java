package io.millrace.connect.herder;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpError;
import io.millrace.api.plugin.Plugin;
import io.millrace.connect.catalog.Catalog;
import io.millrace.connect.catalog.Isolated;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Validation;
import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.TargetState;
import io.millrace.connect.task.LastErrors;
import io.millrace.connect.task.TaskId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connectors of this node: what is stored of them and what runs. Changes are durable before they take effect; a connector starts and
 * stops on a thread of its own, so no connector waits for another. Failures that are the caller's are {@link HttpError}s. Thread-safe.
 */
public final class Herder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Herder.class);
    /** Short, because the node's status must not wait for a frozen node. */
    private static final Duration HEALTH_REPORTS_TIMEOUT = Duration.ofMillis(500);

    private final Node node;
    private final ConnectorConfigs configs;
    private final TaskHost host;
    private final Map<String, HostedConnector> connectors = new ConcurrentSkipListMap<>();
    /** Serialises changes of the set of connectors with their storage. */
    private final ReentrantLock changes = new ReentrantLock();
    private final Condition gone = changes.newCondition();
    /** Deleted, and not done yet with what comes of it: another connector of the name waits. Guarded by the lock. */
    private final Set<String> leaving = new HashSet<>();
    /** The target states that the connectors have been given, which they may not have reached yet. Guarded by the lock. */
    private final Map<String, TargetState> targets = new HashMap<>();
    private volatile boolean closed;

    /** On the node that leads a group. @param host does this node's part of the tasks */
    public Herder(Node node, ConnectorConfigs configs, TaskHost host) {
        this.node = node;
        this.configs = configs;
        this.host = host;
    }

    TaskHost host() {
        return host;
    }

    public Node node() {
        return node;
    }

    /** Starts the stored connectors that it does not know, and applies what other nodes have stored: their files, or a former leader's late writes. */
    public void adoptStoredChanges() throws InterruptedException {
        changes.lockInterruptibly();
        try {
            Map<String, ConnectorConfigs.Stored> all = configs.all();
            all.keySet().removeAll(leaving);
            for (String name : names()) {
                if (!all.containsKey(name)) {
                    LOG.warn("connector {} was deleted by another node; stopping it", name);
                    HostedConnector deleted = beginRemoval(name);
                    inBackground("remove-" + name, () -> completeRemoval(deleted, false));
                }
            }
            all.forEach((name, stored) -> {
                HostedConnector existing = connectors.get(name);
                boolean retargeted = targets.put(name, stored.target()) != stored.target();
                if (existing == null) {
                    inBackground("start-" + name, add(name, stored.config(), stored.target())::startWaiting);
                } else if (!existing.config().equals(stored.config())) {
                    reconfigure(existing, stored.config());
                } else if (retargeted) {
                    inBackground("target-" + name, () -> existing.target(stored.target()));
                }
                if (existing != null && stored.target() != TargetState.STOPPED && existing.hasOverwrittenTasks()) {
                    inBackground("restore-tasks-" + name, existing::restoreTasks);
                }
            });
        } finally {
            changes.unlock();
        }
    }

    private HostedConnector add(String name, Map<String, String> config, TargetState target) {
        HostedConnector connector = new HostedConnector(node, configs, host, name, config, target);
        connectors.put(name, connector);
        targets.put(name, target);
        return connector;
    }

    private void reconfigure(HostedConnector existing, Map<String, String> config) {
        String name = existing.name();
        existing.config(config);
        inBackground("reconfigure-" + name, () -> existing.startAnew(configs.find(name).map(ConnectorConfigs.Stored::target).orElse(TargetState.STOPPED)));
    }

    /** Asks the other nodes for the counters and errors of their tasks, which the reports that follow then include. */
    public void fetchTaskReports(Duration timeout) throws InterruptedException {
        host.fetchReports(timeout);
    }

    // --- what is there

    public List<String> names() {
        return List.copyOf(connectors.keySet());
    }

    HostedConnector connector(String name) {
        HostedConnector connector = connectors.get(name);
        if (connector == null) {
            throw new HttpError(404, "Connector " + name + " not found");
        }
        return connector;
    }

    Collection<HostedConnector> all() {
        return connectors.values();
    }

    public Map<String, String> config(String name) {
        return connector(name).config();
    }

    public Map<TaskId, Map<String, String>> taskSettings(String name) {
        return connector(name).taskSettings();
    }

    public Set<String> topics(String name) {
        return node.statuses().topics(connector(name).name());
    }

    /** Of every task by its number, the latest last. */
    public Map<Integer, List<LastErrors.Entry>> lastErrors(String name) {
        return connector(name).lastErrors();
    }

    public void resetTopics(String name) {
        node.statuses().resetTopics(connector(name).name());
    }

    public ConnectorStatus status(String name) {
        return status(connector(name));
    }

    /** Empty if there is no such connector. */
    public Optional<ConnectorStatus> find(String name) {
        return Optional.ofNullable(connectors.get(name)).map(Herder::status);
    }

    private static ConnectorStatus status(HostedConnector connector) {
        return ConnectorStatus.of(connector, System.currentTimeMillis());
    }

    // --- changes

    /** @return whether it is new */
    public boolean put(String name, Map<String, String> config, TargetState initial, boolean mayExist) throws InterruptedException {
        return store(name, checked(name, config), initial, mayExist);
    }

    private Map<String, String> checked(String name, Map<String, String> config) throws InterruptedException {
        Map<String, String> named = new LinkedHashMap<>(config);
        String other = named.putIfAbsent(ConnectorConfig.NAME, name);
        if (other != null && !other.equals(name)) {
            throw new HttpError(400, "Connector name configuration (" + other + ") doesn't match connector name in the URL (" + name + ")");
        }
        check(named);
        return named;
    }

    private boolean store(String name, Map<String, String> named, TargetState initial, boolean mayExist) throws InterruptedException {
        changes.lockInterruptibly();
        try {
            while (leaving.contains(name)) {
                gone.await();
            }
            HostedConnector existing = connectors.get(name);
            if (existing != null && !mayExist) {
                throw new HttpError(409, "Connector " + name + " already exists");
            }
            if (existing != null && host.isSpread() && host.isPinned(existing.config()) != host.isPinned(named)) {
                throw new HttpError(400, "connector " + name + " cannot change to or from a class whose tasks run on the leader of a group of nodes; delete it first");
            }
            if (existing != null) {
                configs.putConfig(name, named);
                reconfigure(existing, named);
                return false;
            }
            configs.putTarget(name, initial);
            configs.putConfig(name, named);
            inBackground("start-" + name, add(name, named, initial)::start);
            return true;
        } finally {
            changes.unlock();
        }
    }

    /**
     * Makes a connector that begins at these offsets, as Kafka Connect's KIP-995 has it. If they are refused, there is no connector.
     *
     * @param offsets a list of {@code {partition, offset}}
     */
    public void putAt(String name, Map<String, String> config, TargetState initial, List<?> offsets) throws InterruptedException {
        put(name, config, TargetState.STOPPED, false);
        try {
            connector(name).target(TargetState.STOPPED);
            new Offsets(this).alter(name, offsets);
        } catch (RuntimeException e) {
            // It has never run: there is nothing that its class would have to know of.
            remove(name, false);
            throw e;
        }
        if (initial != TargetState.STOPPED) {
            target(name, initial);
        }
    }

    private void check(Map<String, String> config) throws InterruptedException {
        List<String> errors = validated(config, Validation.Result::errors);
        if (!errors.isEmpty()) {
            throw new HttpError(400, "Connector configuration is invalid and contains the following " + errors.size() + " error(s):\n"
                    + String.join("\n", errors) + "\nYou can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`");
        }
    }

    /** @param use what to take of the result; runs where the connector's code runs, and must not let go of its classes */
    public <T> T validated(Map<String, String> config, java.util.function.Function<Validation.Result, T> use) throws InterruptedException {
        return validated(node.catalog(), config, use);
    }

    <T> T validated(Catalog catalog, Map<String, String> config, java.util.function.Function<Validation.Result, T> use) throws InterruptedException {
        try {
            return Isolated.call("validate", getClass().getClassLoader(), node.settings().callLimit(),
                    () -> use.apply(new Validation(catalog, node.variables(), node.settings().rules()).validate(config)));
        } catch (ConnectException | ConfigException | Catalog.LookupException e) {
            throw new HttpError(400, Traces.brief(e));
        }
    }

    /** Merges; a null value removes the key. */
    public void patch(String name, Map<String, String> patch) throws InterruptedException {
        Map<String, String> before = connector(name).config();
        Map<String, String> merged = new LinkedHashMap<>(before);
        patch.forEach((key, value) -> {
            if (value == null) {
                merged.remove(key);
            } else {
                merged.put(key, value);
            }
        });
        Map<String, String> named = checked(name, merged);
        changes.lockInterruptibly();
        try {
            // The connector may have been changed or deleted during the validation.
            if (connector(name).config().equals(before)) {
                store(name, named, TargetState.STARTED, true);
                return;
            }
        } finally {
            changes.unlock();
        }
        patch(name, patch);
    }

    /** For good: its class is told, once, and may clear away what it made outside. */
    public void delete(String name) throws InterruptedException {
        remove(name, true);
    }

    private void remove(String name, boolean told) throws InterruptedException {
        HostedConnector connector;
        changes.lockInterruptibly();
        try {
            connector = connector(name);
            configs.remove(name);
            beginRemoval(name);
        } finally {
            changes.unlock();
        }
        completeRemoval(connector, told);
    }

    private HostedConnector beginRemoval(String name) {
        targets.remove(name);
        leaving.add(name);
        return connectors.remove(name);
    }

    private void completeRemoval(HostedConnector connector, boolean told) throws InterruptedException {
        String name = connector.name();
        // Others may change meanwhile: nobody knows how long its plugin takes.
        try {
            connector.stop();
            if (told) {
                Deletion.of(connector, node);
            }
            node.statuses().forget(name);
            host.forget(name);
            configs.removeTasks(name);
        } finally {
            changes.lock();
            try {
                leaving.remove(name);
                gone.signalAll();
            } finally {
                changes.unlock();
            }
        }
        // Another node may have stored it again meanwhile.
        if (!closed && configs.find(name).isPresent()) {
            adoptStoredChanges();
        }
    }

    public void target(String name, TargetState target) throws InterruptedException {
        changes.lockInterruptibly();
        try {
            HostedConnector connector = connector(name);
            configs.putTarget(name, target);
            targets.put(name, target);
            inBackground("target-" + name, () -> connector.target(target));
        } finally {
            changes.unlock();
        }
    }

    public void restartTask(String name, int task) throws InterruptedException {
        if (!connector(name).restartTask(task)) {
            throw new HttpError(404, "Unknown task: " + name + "-" + task);
        }
    }

    /**
     * As Kafka Connect's: without tasks, only the connector's object is made anew, and its tasks go on as long as that wants no others.
     *
     * @param onlyFailed spares what has not failed
     * @return what there is, with what is going to be restarted marked so
     */
    public ConnectorStatus restart(String name, boolean includeTasks, boolean onlyFailed) {
        HostedConnector connector = connector(name);
        ConnectorStatus before = status(connector);
        boolean itself = !onlyFailed || before.state() == RunState.FAILED;
        Set<Integer> failed = new HashSet<>();
        List<TaskStatus> planned = new ArrayList<>();
        for (TaskStatus task : before.tasks()) {
            boolean restarts = includeTasks && (!onlyFailed || task.state() == RunState.FAILED);
            if (restarts) {
                failed.add(task.id());
            }
            planned.add(restarts ? task.restarting() : task);
        }
        if (includeTasks && !onlyFailed) {
            connector.restarting();
            restartInBackground(name, connector, connector::startAnew);
        } else if (itself) {
            restartInBackground(name, connector, () -> connector.restart(true, failed));
        } else if (!failed.isEmpty()) {
            inBackground("restart-" + name, () -> connector.restart(false, failed));
        }
        return before.restarting(itself, planned);
    }

    private void restartInBackground(String name, HostedConnector connector, Step restart) {
        Runnable finished = connector.beginRestart();
        inBackground("restart-" + name, () -> {
            try {
                restart.run();
            } finally {
                finished.run();
            }
        });
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private void inBackground(String what, Step step) {
        if (closed) {
            return;
        }
        Thread.ofVirtual().name("connect-" + what).start(() -> {
            try {
                step.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | LinkageError e) {
                LOG.error("{} failed", what, e);
            }
        });
    }

    // --- plugins

    void startWaiting() {
        connectors.values().stream().filter(connector -> connector.status().state() == RunState.UNASSIGNED || connector.target() != TargetState.STARTED)
                .forEach(connector -> inBackground("start-" + connector.name(), connector::startWaiting));
    }

    List<HostedConnector> using(Plugin plugin) {
        return connectors.values().stream().filter(connector -> connector.uses(plugin)).toList();
    }

    /** Runs a step of several connectors at the same time and waits for all. */
    static void together(Collection<HostedConnector> connectors, OnConnector step) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (HostedConnector connector : connectors) {
            threads.add(Thread.ofVirtual().name("connect-" + connector.name()).start(() -> {
                try {
                    step.run(connector);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (RuntimeException | LinkageError e) {
                    LOG.error("connector {}: an operation on several connectors failed for this one", connector.name(), e);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    interface OnConnector {
        void run(HostedConnector connector) throws InterruptedException;
    }

    // --- health

    /** Returns when everything that is stored of connectors can be read; throws if it cannot. */
    public void look() throws InterruptedException {
        configs.look();
    }

    public HealthCheck health() {
        return () -> {
            try {
                fetchTaskReports(HEALTH_REPORTS_TIMEOUT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return new ConnectorHealth(connectors.values()).findings();
        };
    }

    /** Stops every connector: tasks flush and commit. */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        together(List.copyOf(connectors.values()), HostedConnector::stop);
    }
}
