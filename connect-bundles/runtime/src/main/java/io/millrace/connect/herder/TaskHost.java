package io.millrace.connect.herder;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.SharedWork;
import io.millrace.api.cluster.SharedWork.Part;
import io.millrace.api.plugin.Plugin;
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
    private static final long LOOK_AGAIN_SECONDS = 5;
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
    private final Thread looking = Thread.ofPlatform().daemon().name("connect-tasks").unstarted(this::run);
    private final Thread following = Thread.ofPlatform().daemon().name("connect-config-reader").unstarted(this::follow);
    private volatile boolean closing;

    /** @param cluster the cluster whose nodes share the tasks through {@code work} */
    public TaskHost(Node node, ConnectorConfigs configs, Cluster cluster, SharedWork work) {
        this.node = node;
        this.configs = configs;
        this.cluster = cluster;
        this.work = work;
    }

    public void start() {
        looking.start();
        following.start();
    }

    /** Schedules a reconciliation, because something may have changed. */
    public void look() {
        changes.release();
    }

    private void follow() {
        try {
            while (!closing) {
                if (configs.follow()) {
                    look();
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
                changes.tryAcquire(LOOK_AGAIN_SECONDS, TimeUnit.SECONDS);
                changes.drainPermits();
                if (!closing) {
                    adjustIfPossible();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void adjustIfPossible() {
        try {
            adjust();
        } catch (RuntimeException e) {
            LOG.error("cannot apply this node's task assignment, will retry", e);
        }
    }

    /** The monitor is also held while a plugin is replaced, so no task starts during the replacement. */
    private synchronized void adjust() {
        Map<String, TaskSet> sets = configs.wanted();
        work.plan(parts(sets));
        Set<Part> own = new HashSet<>(work.own());
        own.removeIf(part -> !sets.containsKey(part.work()) || sets.get(part.work()).version() != part.version());
        Set<String> restarted = asked();
        Set<TaskId> before = ids();
        tasks.forEach((part, task) -> {
            if (!own.contains(part) || restarted.contains(key(part.work(), part.number()))) {
                task.end(this::look);
            }
        });
        tasks.values().removeIf(HostedTask::hasEnded);
        for (Part part : own) {
            HostedTask task = tasks.computeIfAbsent(part, _ -> make(part, sets.get(part.work()).settings().get(part.number())));
            if (!task.isEnding()) {
                configs.find(part.work()).ifPresent(task::follow);
                task.tellUnlessTold();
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
        return tasks.values().stream().filter(task -> !task.isEnding()).map(HostedTask::id).collect(Collectors.toSet());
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

    private HostedTask make(Part part, Map<String, String> settings) {
        TaskId id = new TaskId(part.work(), part.number());
        return new HostedTask(node, id, settings, counters.computeIfAbsent(id, _ -> new TaskCounters()));
    }

    /** Returns the tasks whose restart was requested since the last call. */
    private Set<String> asked() {
        Map<String, byte[]> known = restarts;
        restarts = cluster.isShared() ? cluster.values(RESTARTS) : null;
        if (known == null || restarts == null) {
            // Requests from before the first read have already been handled.
            return Set.of();
        }
        Set<String> news = new HashSet<>(restarts.keySet());
        news.removeIf(task -> Arrays.equals(restarts.get(task), known.get(task)));
        return news;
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
        return tasks.entrySet().stream().filter(each -> each.getKey().work().equals(connector) && each.getValue().runner() != null)
                .sorted(Comparator.comparingInt(each -> each.getKey().number())).map(each -> each.getValue().runner()).toList();
    }

    /** Returns empty if the task is not on this node. */
    Optional<TaskRunner.Status> status(String connector, int number) {
        return tasks.entrySet().stream().filter(each -> each.getKey().work().equals(connector) && each.getKey().number() == number && !each.getValue().isEnding())
                .findAny().map(each -> each.getValue().status());
    }

    /** Returns the highest task number of the connector that this process has run, or -1. */
    int highest(String connector) {
        return counters.keySet().stream().filter(id -> id.connector().equals(connector)).mapToInt(TaskId::task).max().orElse(-1);
    }

    /** Restarts the task on whichever node runs it. */
    void restart(String connector, int number) {
        if (!endHere(connector, number) && cluster.isShared()) {
            cluster.put(RESTARTS, key(connector, number), Long.toString(System.currentTimeMillis()).getBytes(StandardCharsets.US_ASCII));
        }
    }

    private synchronized boolean endHere(String connector, int number) {
        List<HostedTask> found = tasks.entrySet().stream().filter(each -> each.getKey().work().equals(connector) && each.getKey().number() == number)
                .map(Map.Entry::getValue).toList();
        found.forEach(task -> task.end(this::look));
        return !found.isEmpty();
    }

    /** Stops the tasks that use the plugin, runs the step, and restarts them. Returns their ids. */
    synchronized Set<TaskId> without(Plugin plugin, Runnable step) throws InterruptedException {
        Set<TaskId> stopped = stop(task -> task.uses(plugin));
        step.run();
        look();
        return stopped;
    }

    private Set<TaskId> stop(Predicate<HostedTask> which) throws InterruptedException {
        Map<TaskId, Thread> stopping = new HashMap<>();
        tasks.values().stream().filter(which).forEach(task -> stopping.put(task.id(), Thread.ofVirtual().start(() -> {
            try {
                task.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        })));
        for (Thread thread : stopping.values()) {
            thread.join();
        }
        tasks.values().removeIf(HostedTask::hasEnded);
        return Set.copyOf(stopping.keySet());
    }

    /** Returns when all tasks on this node have stopped and the group has been notified. */
    @Override
    public void close() throws InterruptedException {
        closing = true;
        look();
        looking.join();
        synchronized (this) {
            stop(_ -> true);
        }
        work.does(Set.of());
    }
}
