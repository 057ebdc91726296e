package io.millrace.connect.herder;

import io.millrace.api.plugin.Plugin;
import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.ConnectorConfigs.TaskSet;
import io.millrace.connect.task.LastErrors;
import io.millrace.connect.task.TaskCounters;
import io.millrace.connect.task.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A connector's tasks, which the {@link TaskHost} of any node may run. The config topic defines what they run, and the
 * status topic reports their state. Modified only by the connector's operations; readable from any thread.
 */
final class SharedTasks {

    /** Bounds the wait, because a dead node never reports that its tasks have stopped. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

    private static final long POLL_INTERVAL_MS = 20;
    private static final TaskCounters.Snapshot UNKNOWN = new TaskCounters().snapshot();

    private final Node node;
    private final ConnectorConfigs configs;
    private final TaskHost host;
    private final String connector;
    /** Accessed only by the connector's operations. */
    private boolean forceRecreate;
    /** The connector's last configuration with resolved variables, whose values may change without a new task set. */
    private Map<String, String> resolvedConfig;
    /** The task configurations of the running instance as the config topic returns them; null without an instance. */
    private volatile List<Map<String, String>> expectedConfigs;

    SharedTasks(Node node, ConnectorConfigs configs, TaskHost host, String connector) {
        this.node = node;
        this.configs = configs;
        this.host = host;
        this.connector = connector;
    }

    boolean anyRunsHere() {
        return host.tasksOf(connector).anyMatch(task -> task.runner() != null);
    }

    boolean uses(Plugin plugin) {
        return host.tasksOf(connector).anyMatch(task -> task.uses(plugin));
    }

    private Stream<TaskId> ids() {
        return IntStream.range(
                        0,
                        host.placement().isEnabled(connector) ? displayConfigs().size() : 0)
                .mapToObj(number -> new TaskId(connector, number));
    }

    List<TaskRunner.Status> statuses() {
        return ids().map(id -> host.status(id)
                        .or(() -> host.report(id).map(TaskReports.Report::status))
                        .or(() -> publishedStatus(id))
                        .orElseGet(() -> new TaskRunner.Status(
                                id,
                                RunState.UNASSIGNED,
                                System.currentTimeMillis(),
                                null,
                                "",
                                false,
                                0,
                                0,
                                "",
                                UNKNOWN)))
                .toList();
    }

    /** What the status topic says about this node is outdated, because the task is not here. */
    private Optional<TaskRunner.Status> publishedStatus(TaskId id) {
        long now = System.currentTimeMillis();
        return node.statuses()
                .told(connector, id.task())
                .filter(published ->
                        host.placement().isSpread(connector) && !node.workerId().equals(published.worker()))
                .map(published -> new TaskRunner.Status(
                        id,
                        RunState.of(published.state()),
                        now,
                        published.version(),
                        published.trace(),
                        true,
                        0,
                        published.state().equals("FAILED") ? now : 0,
                        // Only the failure of a run is published with its stack trace.
                        published.trace().contains("\n") ? TaskRunner.UNPROVEN : published.trace(),
                        UNKNOWN,
                        published.worker()));
    }

    Map<Integer, List<LastErrors.Entry>> lastErrors() {
        Map<Integer, List<LastErrors.Entry>> errors = new TreeMap<>();
        ids().forEach(id -> host.find(id)
                .map(HostedTask::lastErrors)
                .or(() -> host.report(id).map(TaskReports.Report::errors))
                .ifPresent(entries -> errors.put(id.task(), entries)));
        return errors;
    }

    /** Returns the task configurations with unresolved variables. */
    List<Map<String, String>> displayConfigs() {
        return configs.taskSet(connector).map(TaskSet::settings).orElse(List.of());
    }

    /** Returns all current and former tasks. */
    List<TaskId> knownIds() {
        return IntStream.range(0, Math.max(displayConfigs().size(), configs.previousTaskCount(connector)))
                .mapToObj(number -> new TaskId(connector, number))
                .toList();
    }

    /** Registers these tasks without creating them until the connector is resumed. */
    void park(List<Map<String, String>> settings) {
        node.statuses().tasks(connector, settings.size());
        host.enable(connector);
    }

    boolean isUpToDate(ConnectorInstance instance, List<Map<String, String>> displaySettings) {
        return !forceRecreate
                && configs.isCurrent(connector)
                && displaySettings.equals(displayConfigs())
                && (resolvedConfig == null
                        || resolvedConfig.equals(instance.config().values()));
    }

    /** Must precede {@link #start} and {@link #resume}. */
    void generated(List<Map<String, String>> settings, List<Map<String, String>> displaySettings) {
        host.placement().instanceGenerated(connector, settings);
        expectedConfigs = ConnectorConfigs.asStored(displaySettings);
    }

    /**
     * Whether the config topic has other tasks than the instance generated. Writes to it are not fenced, so those of a
     * former leader can arrive after this one's.
     */
    boolean isOverwritten() {
        List<Map<String, String>> expected = expectedConfigs;
        return expected != null && !expected.equals(displayConfigs());
    }

    /** Lets the tasks run that are up to date. */
    void resume(ConnectorInstance instance) throws InterruptedException {
        // Throws if the connector requires something that is not available.
        instance.taskOptions();
        resolvedConfig = instance.config().values();
        host.enable(connector);
    }

    /** Stores the task configurations and replaces the running tasks. */
    void start(ConnectorInstance instance, List<Map<String, String>> displaySettings) throws InterruptedException {
        // Throws if the connector requires something that is not available.
        instance.taskOptions();
        configs.putTasksAnew(connector, displaySettings);
        node.statuses().tasks(connector, displaySettings.size());
        forceRecreate = false;
        resolvedConfig = instance.config().values();
        host.enable(connector);
    }

    /** Makes the next start recreate the tasks even if nothing has changed. */
    void invalidate() {
        forceRecreate = true;
    }

    /** The node that runs a task reads the connector's target state itself. */
    void targetChanged() {
        host.requestReconcile();
    }

    /** Returns whether the task exists. */
    boolean restart(int number) throws InterruptedException {
        if (number < 0 || number >= displayConfigs().size()) {
            return false;
        }
        host.restart(new TaskId(connector, number));
        return true;
    }

    /** Spread tasks keep running across a change of leader. Only if they were removed does this wait for them to stop. */
    void stop() throws InterruptedException {
        expectedConfigs = null;
        if (host.disable(connector)) {
            return;
        }
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (!configs.wanted().containsKey(connector)
                && (host.tasksOf(connector).findAny().isPresent()
                        || host.isSpread() && node.statuses().anyRuns(connector))
                && System.nanoTime() < deadline) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }
}
