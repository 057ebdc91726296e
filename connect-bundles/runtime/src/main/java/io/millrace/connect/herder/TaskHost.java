package io.millrace.connect.herder;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.SharedWork;
import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.api.plugin.Plugin;
import io.millrace.connect.config.CopyDefaults;
import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.ConnectorConfigs.TaskSet;
import io.millrace.connect.task.TaskCounters;
import io.millrace.connect.task.TaskId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks that the group assigns to this node, regardless of which node runs their connector instances. The set
 * of tasks comes from the config topic, so a new group leader knows it immediately.
 */
public final class TaskHost implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TaskHost.class);
    /** The retry interval for tasks that could not be created. */
    private static final long RETRY_INTERVAL_SECONDS = 5;
    /** The kind of shared value with which a node requests the restart of a task on any node. */
    private static final String RESTARTS = "restarts";

    private final Node node;
    private final ConnectorConfigs configs;
    private final Cluster cluster;
    private final SharedWork work;
    /** Known restart requests by {@code CONNECTOR/NUMBER}; null on a single node. Only for the reconciler thread. */
    private Map<String, byte[]> restarts;

    private final Map<Part, HostedTask> tasks = new ConcurrentHashMap<>();
    private final Map<TaskId, TaskCounters> counters = new ConcurrentHashMap<>();
    private final Semaphore changes = new Semaphore(1);
    private final Thread reconciler =
            Thread.ofPlatform().daemon().name("connect-tasks").unstarted(this::run);
    private final Thread configReader =
            Thread.ofPlatform().daemon().name("connect-config-reader").unstarted(this::readConfigs);
    private volatile boolean closing;

    /** @param cluster the cluster whose nodes share the tasks through {@code work} */
    public TaskHost(Node node, ConnectorConfigs configs, Cluster cluster, SharedWork work) {
        this.node = node;
        this.configs = configs;
        this.cluster = cluster;
        this.work = work;
    }

    public void start() {
        reconciler.start();
        configReader.start();
    }

    /** Schedules a reconciliation, because something may have changed. */
    public void requestReconcile() {
        changes.release();
    }

    private void readConfigs() {
        try {
            while (!closing) {
                if (configs.follow()) {
                    requestReconcile();
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            if (!closing) {
                LOG.error("stopped reading connector configurations; restart this node: {}", e.toString());
            }
        }
    }

    private void run() {
        try {
            while (!closing) {
                changes.tryAcquire(RETRY_INTERVAL_SECONDS, TimeUnit.SECONDS);
                changes.drainPermits();
                if (!closing) {
                    tryReconcile();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryReconcile() {
        try {
            reconcile();
        } catch (RuntimeException e) {
            LOG.error("cannot apply this node's task assignment, will retry", e);
        }
    }

    /** The monitor is also held while a plugin is replaced, so no task starts during the replacement. */
    private synchronized void reconcile() {
        Map<String, TaskSet> sets = configs.wanted();
        // The leader runs the tasks of a copy itself.
        sets.values().removeIf(set -> set.settings().stream().anyMatch(CopyDefaults::isCopy));
        work.plan(parts(sets));
        Set<Part> assigned = new HashSet<>(work.own());
        assigned.removeIf(
                part -> !sets.containsKey(part.work()) || sets.get(part.work()).version() != part.version());
        Set<String> restarted = newRestartRequests();
        Set<TaskId> before = ids();
        tasks.forEach((part, task) -> {
            if (!assigned.contains(part) || restarted.contains(key(part.work(), part.number()))) {
                task.stopAsync(this::requestReconcile);
            }
        });
        tasks.values().removeIf(HostedTask::hasStopped);
        for (Part part : assigned) {
            HostedTask task = tasks.computeIfAbsent(
                    part, _ -> createTask(part, sets.get(part.work()).settings().get(part.number())));
            if (!task.isStopping()) {
                configs.find(part.work()).ifPresent(task::applyTargetState);
                task.republishStatusIfStale();
            }
        }
        work.does(Set.copyOf(tasks.keySet()));
        Set<TaskId> now = ids();
        if (!now.equals(before)) {
            LOG.info("{} task(s) assigned to this node", now.size());
            LOG.debug("assigned tasks: {}", now);
        }
    }

    private Set<TaskId> ids() {
        return tasks.values().stream()
                .filter(task -> !task.isStopping())
                .map(HostedTask::id)
                .collect(Collectors.toSet());
    }

    private static Set<Part> parts(Map<String, TaskSet> sets) {
        Set<Part> parts = new HashSet<>();
        sets.forEach((connector, set) -> {
            for (int number = 0; number < set.settings().size(); number++) {
                parts.add(new Part(connector, set.version(), number));
            }
        });
        return parts;
    }

    private HostedTask createTask(Part part, Map<String, String> settings) {
        TaskId id = new TaskId(part.work(), part.number());
        return new HostedTask(node, id, settings, counters.computeIfAbsent(id, _ -> new TaskCounters()));
    }

    /** Returns the tasks whose restart was requested since the last call. */
    private Set<String> newRestartRequests() {
        Map<String, byte[]> previous = restarts;
        restarts = cluster.isShared() ? cluster.values(RESTARTS) : null;
        if (previous == null || restarts == null) {
            // Requests from before the first read have already been handled.
            return Set.of();
        }
        Set<String> requested = new HashSet<>(restarts.keySet());
        requested.removeIf(task -> Arrays.equals(restarts.get(task), previous.get(task)));
        return requested;
    }

    private static String key(String connector, int number) {
        return connector + "/" + number;
    }

    /** Returns the tasks that have been created, in any state. */
    List<HostedTask> running() {
        return tasks.values().stream().filter(task -> task.runner() != null).toList();
    }

    boolean has(String connector) {
        return tasks.keySet().stream().anyMatch(part -> part.work().equals(connector));
    }

    /** Returns the runners ordered by task number. */
    List<TaskRunner> runners(String connector) {
        return tasks.entrySet().stream()
                .filter(entry -> entry.getKey().work().equals(connector)
                        && entry.getValue().runner() != null)
                .sorted(Comparator.comparingInt(entry -> entry.getKey().number()))
                .map(entry -> entry.getValue().runner())
                .toList();
    }

    /** Returns empty if the task is not on this node. */
    Optional<TaskRunner.Status> status(String connector, int number) {
        return tasks.entrySet().stream()
                .filter(entry -> entry.getKey().work().equals(connector)
                        && entry.getKey().number() == number
                        && !entry.getValue().isStopping())
                .findAny()
                .map(entry -> entry.getValue().status());
    }

    /** Returns the highest task number of the connector that this process has run, or -1. */
    int highestTaskNumber(String connector) {
        return counters.keySet().stream()
                .filter(id -> id.connector().equals(connector))
                .mapToInt(TaskId::task)
                .max()
                .orElse(-1);
    }

    /** Restarts the task on whichever node runs it. */
    void restart(String connector, int number) {
        if (!stopLocally(connector, number) && cluster.isShared()) {
            cluster.put(
                    RESTARTS,
                    key(connector, number),
                    Long.toString(System.currentTimeMillis()).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private synchronized boolean stopLocally(String connector, int number) {
        List<HostedTask> found = tasks.entrySet().stream()
                .filter(entry -> entry.getKey().work().equals(connector)
                        && entry.getKey().number() == number)
                .map(Map.Entry::getValue)
                .toList();
        found.forEach(task -> task.stopAsync(this::requestReconcile));
        return !found.isEmpty();
    }

    /** Stops the tasks that use the plugin, runs the step, and restarts them. Returns their ids. */
    synchronized Set<TaskId> restartAround(Plugin plugin, Runnable step) throws InterruptedException {
        Set<TaskId> stopped = stop(task -> task.uses(plugin));
        step.run();
        requestReconcile();
        return stopped;
    }

    private Set<TaskId> stop(Predicate<HostedTask> filter) throws InterruptedException {
        Map<TaskId, Thread> stopping = new HashMap<>();
        tasks.values().stream()
                .filter(filter)
                .forEach(task -> stopping.put(task.id(), Thread.ofVirtual().start(() -> {
                    try {
                        task.stop();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                })));
        for (Thread thread : stopping.values()) {
            thread.join();
        }
        tasks.values().removeIf(HostedTask::hasStopped);
        return Set.copyOf(stopping.keySet());
    }

    /** Returns when all tasks on this node have stopped and the group has been notified. */
    @Override
    public void close() throws InterruptedException {
        closing = true;
        requestReconcile();
        reconciler.join();
        synchronized (this) {
            stop(_ -> true);
        }
        work.does(Set.of());
    }
}
