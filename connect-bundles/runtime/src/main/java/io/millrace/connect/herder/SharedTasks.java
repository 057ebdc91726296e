package io.millrace.connect.herder;

import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.ConnectorConfigs.TaskSet;
import io.millrace.connect.task.TaskCounters;
import io.millrace.connect.task.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A connector's tasks when they are spread over a group of nodes. The config topic defines what they run, and the
 * status topic reports their state.
 */
final class SharedTasks implements Tasks {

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

    SharedTasks(Node node, ConnectorConfigs configs, TaskHost host, String connector) {
        this.node = node;
        this.configs = configs;
        this.host = host;
        this.connector = connector;
    }

    @Override
    public List<TaskRunner> runners() {
        return host.runners(connector);
    }

    @Override
    public List<TaskRunner.Status> statuses() {
        return IntStream.range(0, displayConfigs().size())
                .mapToObj(this::status)
                .toList();
    }

    private TaskRunner.Status status(int number) {
        return host.status(connector, number)
                .orElseGet(() -> node.statuses()
                        .told(connector, number)
                        .map(published -> new TaskRunner.Status(
                                new TaskId(connector, number),
                                RunState.of(published.state()),
                                System.currentTimeMillis(),
                                published.version(),
                                published.trace(),
                                true,
                                0,
                                published.state().equals("FAILED") ? System.currentTimeMillis() : 0,
                                "",
                                UNKNOWN,
                                published.worker()))
                        .orElseGet(() -> new TaskRunner.Status(
                                new TaskId(connector, number),
                                RunState.UNASSIGNED,
                                System.currentTimeMillis(),
                                null,
                                "",
                                false,
                                0,
                                0,
                                "",
                                UNKNOWN)));
    }

    @Override
    public List<Map<String, String>> displayConfigs() {
        return configs.taskSet(connector).map(TaskSet::settings).orElse(List.of());
    }

    @Override
    public List<TaskId> knownIds() {
        return IntStream.range(0, Math.max(displayConfigs().size(), host.highestTaskNumber(connector) + 1))
                .mapToObj(number -> new TaskId(connector, number))
                .toList();
    }

    @Override
    public void park(List<Map<String, String>> settings) {
        host.requestReconcile();
    }

    @Override
    public boolean isUpToDate(
            ConnectorInstance instance, List<Map<String, String>> settings, List<Map<String, String>> displaySettings) {
        return !forceRecreate && configs.isCurrent(connector) && displaySettings.equals(displayConfigs());
    }

    @Override
    public void start(
            ConnectorInstance instance,
            List<Map<String, String>> settings,
            List<Map<String, String>> displaySettings,
            boolean paused)
            throws InterruptedException {
        // Throws if the connector requires something that is not available.
        instance.taskOptions();
        configs.putTasksAnew(connector, displaySettings);
        node.statuses().tasks(connector, displaySettings.size());
        forceRecreate = false;
        host.requestReconcile();
    }

    @Override
    public void invalidate() {
        forceRecreate = true;
    }

    /** The node that runs a task reads the connector's target state itself. */
    @Override
    public void pause(boolean paused) {
        host.requestReconcile();
    }

    @Override
    public boolean restart(int number, boolean paused) {
        if (number < 0 || number >= displayConfigs().size()) {
            return false;
        }
        host.restart(connector, number);
        return true;
    }

    /** Tasks keep running across a change of leader. Only if they were removed does this wait for them to stop. */
    @Override
    public void stop() throws InterruptedException {
        host.requestReconcile();
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (!configs.wanted().containsKey(connector)
                && (host.has(connector) || node.statuses().anyRuns(connector))
                && System.nanoTime() < deadline) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }
}
