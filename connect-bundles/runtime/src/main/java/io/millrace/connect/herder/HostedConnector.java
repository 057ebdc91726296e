package io.millrace.connect.herder;

import io.millrace.api.plugin.Plugin;
import io.millrace.connect.catalog.Catalog;
import io.millrace.connect.catalog.Isolated;
import io.millrace.connect.catalog.Kind;
import io.millrace.connect.catalog.VersionRequirement;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Validation;
import io.millrace.connect.config.Variables;
import io.millrace.connect.store.ConnectorConfigs;
import io.millrace.connect.store.TargetState;
import io.millrace.connect.task.LastErrors;
import io.millrace.connect.task.StepListener.Step;
import io.millrace.connect.task.TaskId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connector on this node: what it is to be, its state, and the transitions between states. Reports are not held up by them. */
final class HostedConnector {

    private static final Logger LOG = LoggerFactory.getLogger(HostedConnector.class);

    /** @param remark what of the configuration may be meant otherwise, or empty */
    record Status(String name, RunState state, String version, String trace, String remark, String type, List<TaskRunner.Status> tasks) {}

    private final Node node;
    private final String name;
    private final Operations operations;
    private final Restarts restarts;
    private final UnresolvedErrors errors = new UnresolvedErrors();
    private final ConnectorExecution execution;

    // Written when a change is stored, read by reports and at every start.
    private volatile Map<String, String> raw;
    // Written by operations, read by reports.
    private volatile TargetState target;
    private volatile RunState state = RunState.UNASSIGNED;
    /** Restarts that were requested and have not finished. The connector is not reported as running until they have. */
    private final AtomicInteger pendingRestarts = new AtomicInteger();
    private volatile String trace = "";
    private volatile String type = "unknown";
    /** When the last start succeeded, 0 if it has failed since. Of the operations. */
    private long startedNanos;

    HostedConnector(Node node, ConnectorConfigs configs, TaskHost host, String name, Map<String, String> raw, TargetState target) {
        this.node = node;
        this.name = name;
        this.raw = raw;
        this.target = target;
        this.operations = new Operations(name);
        this.restarts = new Restarts(node.settings().restarts());
        this.execution = new ConnectorExecution(node, configs, host, name);
    }

    String name() {
        return name;
    }

    Map<String, String> config() {
        return raw;
    }

    TargetState target() {
        return target;
    }

    boolean uses(Plugin plugin) {
        return execution.uses(plugin);
    }

    boolean isSink() {
        return type.equals(Kind.SINK.word());
    }

    Status status() {
        return new Status(name, pendingRestarts.get() > 0 && state == RunState.RUNNING ? RunState.RESTARTING : state, version(), trace, execution.settingsWarning(), type(), execution.tasks().statuses());
    }

    Map<Integer, List<LastErrors.Entry>> lastErrors() {
        return execution.tasks().lastErrors();
    }

    /** All tasks that it has or had in this process. */
    List<TaskId> former() {
        return execution.tasks().knownIds();
    }

    private String type() {
        return type.equals("unknown") ? installed().map(entry -> entry.kind().word()).orElse("unknown") : type;
    }

    private String version() {
        return execution.entry().or(this::installed).map(node.catalog()::version).orElse(null);
    }

    /** The class that the configuration names, if it leads to one. */
    private Optional<Catalog.Entry> installed() {
        try {
            return node.catalog().find(Validation.CONNECTORS, className());
        } catch (Catalog.LookupException e) {
            return Optional.empty();
        }
    }

    private String className() {
        return String.valueOf(raw.get(ConnectorConfig.CONNECTOR_CLASS));
    }

    /** The tasks' settings, with variables in place of what they stand for. */
    Map<TaskId, Map<String, String>> taskSettings() {
        Map<TaskId, Map<String, String>> all = new LinkedHashMap<>();
        for (Map<String, String> settings : execution.tasks().displayConfigs()) {
            all.put(new TaskId(name, all.size()), settings);
        }
        return all;
    }

    private void become(RunState next, String why) {
        trace = why;
        state = next;
        node.statuses().connector(name, next.name(), why, execution.entry().map(node.catalog()::version).orElse(null));
    }

    /** Does what the target state wants, from whatever state. */
    void start() throws InterruptedException {
        operations.runExclusively(() -> {
            execution.stop();
            operations.nextGeneration();
            if (target != TargetState.STARTED) {
                // As long as it is paused it must not even reach for what it connects to.
                if (target == TargetState.STOPPED) {
                    // In this order, so that a connector that is reported as stopped lists no tasks.
                    execution.removeTasks();
                    become(RunState.STOPPED, "");
                } else {
                    become(RunState.PAUSED, "");
                    execution.parkTasks();
                }
                execution.setPauseHook(PausedConnectorHook.start(this, node));
                return;
            }
            try {
                startConnector();
            } catch (RuntimeException e) {
                failed(e);
            }
        });
    }

    /** As {@link #start}, because somebody wants it: former failures do not count any more. */
    void startAnew() throws InterruptedException {
        operations.runExclusively(() -> {
            restarts.forget();
            errors.resolve(Step.RUN);
            execution.tasks().invalidate();
            start();
        });
    }

    /** A start follows. Until then nobody is to take the tasks that are about to stop for the new ones. */
    void restarting() {
        if (state == RunState.RUNNING) {
            state = RunState.RESTARTING;
        }
    }

    /** Counts a requested restart, and returns what ends it. */
    Runnable beginRestart() {
        pendingRestarts.incrementAndGet();
        return pendingRestarts::decrementAndGet;
    }

    /** As {@link #startAnew()}, with another target state. */
    void startAnew(TargetState wanted) throws InterruptedException {
        operations.runExclusively(() -> {
            target = wanted;
            startAnew();
        });
    }

    /**
     * Of its object, and of those tasks that have failed; the other tasks go on unless the new object wants others, as with Kafka Connect.
     *
     * @param itself whether its object is restarted
     * @param failed numbers of tasks to restart if they still fail
     */
    void restart(boolean itself, Set<Integer> failed) throws InterruptedException {
        operations.runExclusively(() -> {
            for (TaskRunner.Status task : execution.tasks().statuses()) {
                if (failed.contains(task.id().task()) && task.state() == RunState.FAILED) {
                    restartTask(task.id().task());
                }
            }
            if (itself) {
                restarts.forget();
                errors.resolve(Step.RUN);
                restartInstance();
            }
        });
    }

    private void restartInstance() throws InterruptedException {
        if (target != TargetState.STARTED || !execution.tasks().anyRunsHere()) {
            start();
            return;
        }
        operations.nextGeneration();
        execution.stopInstance();
        try {
            startConnector();
        } catch (RuntimeException e) {
            restartLater(e);
        }
    }

    /** Starts it if it does not run yet, for want of a plugin or because nothing has started it. One that somebody else started meanwhile is left alone. */
    void startWaiting() throws InterruptedException {
        operations.runExclusively(() -> {
            boolean runs = execution.entry().isPresent();
            if (!runs && state == RunState.UNASSIGNED) {
                start();
            } else if (target != TargetState.STARTED && !runs && !execution.hasPauseHook()) {
                execution.setPauseHook(PausedConnectorHook.start(this, node));
            }
        });
    }

    private void startConnector() throws InterruptedException {
        if (state != RunState.FAILED) {
            trace = errors.failure();
        }
        Variables.Resolved resolved = node.variables().resolve(raw);
        Optional<Catalog.Entry> found;
        try {
            found = node.catalog().find(Validation.CONNECTORS, className(), VersionRequirement.of(resolved.values().get(ConnectorConfig.CONNECTOR_VERSION)));
        } catch (Catalog.NoSuchVersionException e) {
            waiting(e.getMessage());
            return;
        }
        if (found.isEmpty()) {
            waiting("waiting for the plugin of " + className() + "; install it, or correct connector.class");
            return;
        }
        type = found.get().kind().word();
        int count = execution.start(found.get(), resolved, new Calls(operations.generation()));
        startedNanos = System.nanoTime();
        if (state == RunState.FAILED) {
            errors.restarted();
        }
        become(RunState.RUNNING, errors.failure());
        if (!trace.isEmpty()) {
            inBackground("recover", this::expireFailure, () -> Thread.sleep(errors.remainingMs(Step.RUN) + 1));
        }
        execution.warnAboutUnknownSettings();
        // Its tasks go on unless what the variables stand for is another then.
        execution.timeToLiveMs().ifPresent(ttlMs -> inBackground("reload", this::restartInstance, () -> Thread.sleep(ttlMs)));
        LOG.info("connector {} is running with {} task(s)", name, count);
    }

    private void expireFailure() {
        if (state != RunState.FAILED && errors.expire()) {
            become(state, "");
        }
    }

    private void waiting(String why) {
        become(RunState.UNASSIGNED, why);
        LOG.info("connector {}: {}", name, why);
    }

    private void failed(Throwable failure) throws InterruptedException {
        execution.stop();
        restartLater(failure);
    }

    private void restartLater(Throwable failure) {
        String brief = Traces.brief(failure);
        long ran = startedNanos == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
        startedNanos = 0;
        become(RunState.FAILED, Traces.of(failure));
        long pause = restarts.failed(ran);
        if (pause == Restarts.GIVE_UP) {
            LOG.error("connector {} failed permanently after {} restarts; fix the cause and restart it: {}", name, restarts.failures(), brief);
        } else if (failure instanceof Isolated.StuckException stuck && stuck.goesOn()) {
            // Another start could only leave one more such thread behind.
            LOG.error("connector {} is stuck and ignores interrupts; it will restart when the call returns: {}", name, brief);
            inBackground("restart", this::restartFailed, stuck::awaitEnd);
        } else {
            LOG.warn("connector {} failed, restart {} in {} ms: {}", name, restarts.failures(), pause, brief);
            inBackground("restart", this::restartFailed, () -> Thread.sleep(pause));
        }
    }

    private void restartFailed() throws InterruptedException {
        if (state == RunState.FAILED) {
            restartInstance();
        }
    }

    /** Unless the connector is started or stopped by then. */
    private void inBackground(String what, Operations.Operation step, Operations.Operation before) {
        operations.inBackground(what, operations.generation(), step, before);
    }

    /** Stops all of it and lets go of its plugins; the target state stays. Does not wait for plugin code that is at work for a start. */
    void stop() throws InterruptedException {
        execution.abandonCall();
        operations.runExclusively(() -> {
            operations.nextGeneration();
            execution.stop();
            become(target == TargetState.STOPPED ? RunState.STOPPED : RunState.UNASSIGNED, trace);
        });
    }

    /** What reports show and the next start uses. */
    void config(Map<String, String> config) {
        raw = config;
        type = "unknown";
        execution.abandonCall();
    }

    void target(TargetState wanted) throws InterruptedException {
        operations.runExclusively(() -> {
            TargetState before = target;
            target = wanted;
            if (wanted == TargetState.STOPPED || before == TargetState.STOPPED || execution.entry().isEmpty() || state == RunState.FAILED) {
                start();
            } else {
                execution.tasks().targetChanged();
                become(wanted == TargetState.PAUSED ? RunState.PAUSED : RunState.RUNNING, trace);
            }
        });
    }

    /** @return whether there is such a task */
    boolean restartTask(int number) throws InterruptedException {
        return operations.call(() -> execution.tasks().restart(number));
    }

    /** Also true for a moment while it stores new tasks itself. */
    boolean hasOverwrittenTasks() {
        return execution.tasks().isOverwritten();
    }

    /** Stores its tasks again if a former leader has replaced them. A failed connector does so when it restarts. */
    void restoreTasks() throws InterruptedException {
        operations.runExclusively(() -> {
            if (state != RunState.FAILED && hasOverwrittenTasks()) {
                LOG.warn("connector {}: another node has overwritten its task configurations; restoring them", name);
                reconfigure();
            }
        });
    }

    private void reconfigure() throws InterruptedException {
        if (execution.entry().isEmpty()) {
            return;
        }
        try {
            execution.reconfigure();
        } catch (RuntimeException e) {
            failedWhileRunning(e);
            failed(e);
        }
    }

    /** Unlike a failed start, such a failure is not resolved by the next successful start. */
    private void failedWhileRunning(Throwable failure) {
        errors.failed(Step.RUN, Traces.of(failure));
    }

    /** From the connector's object of one run. */
    private final class Calls implements ConnectorContexts.Calls {

        private final long mine;

        Calls(long mine) {
            this.mine = mine;
        }

        @Override
        public void requestTaskReconfiguration() {
            operations.inBackground("reconfigure", mine, HostedConnector.this::reconfigure, () -> { });
        }

        @Override
        public void raiseError(Exception error) {
            // Its tasks go on until it is started again.
            operations.inBackground("handle-failure", mine, () -> {
                failedWhileRunning(error);
                restartLater(error);
            }, () -> { });
        }
    }
}
