package io.millrace.cdc.copy;

import io.millrace.api.health.HealthCheck;
import io.millrace.cdc.copy.apply.Applier;
import io.millrace.cdc.copy.apply.Cancellation;
import io.millrace.cdc.copy.apply.Migration;
import io.millrace.cdc.copy.apply.StateStore;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** The state that a copy's two tasks share in this process, and that its status reports. Thread-safe. */
final class RunningCopy implements HealthCheck {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, RunningCopy> RUNNING = new HashMap<>();

    private final String name;
    private final long startedNanos = System.nanoTime();
    private final Map<String, String> taskErrors = new ConcurrentHashMap<>();
    private final CountDownLatch logRemoved = new CountDownLatch(1);
    private volatile Migration migration;
    private volatile Map<String, Object> operation;
    /** The result of the last comparison since the copy started on this node. */
    private volatile boolean differs;
    // Guarded by RUNNING.
    private int tasks;
    private ServiceRegistration<HealthCheck> registration;
    // Guarded by this.
    private Thread operationThread;
    private Cancellation cancellation;

    RunningCopy(String name) {
        this.name = name;
    }

    static RunningCopy acquire(String name) {
        synchronized (RUNNING) {
            RunningCopy copy = RUNNING.computeIfAbsent(name, RunningCopy::new);
            Bundle bundle = FrameworkUtil.getBundle(RunningCopy.class);
            if (copy.tasks++ == 0 && bundle != null) {
                copy.registration = bundle.getBundleContext().registerService(HealthCheck.class, copy, null);
            }
            return copy;
        }
    }

    static Optional<RunningCopy> find(String name) {
        synchronized (RUNNING) {
            return Optional.ofNullable(RUNNING.get(name));
        }
    }

    void release() {
        synchronized (RUNNING) {
            if (--tasks > 0) {
                return;
            }
            RUNNING.remove(name);
        }
        synchronized (this) {
            if (operationThread != null) {
                operationThread.interrupt();
            }
        }
        if (registration != null) {
            registration.unregister();
        }
    }

    /** @param error null if the task is healthy */
    void report(String task, String error) {
        taskErrors.compute(task, (_, _) -> error);
    }

    void setMigration(Migration current) {
        migration = current;
    }

    private Applier applier() {
        Migration current = migration;
        return current == null ? null : current.applier();
    }

    boolean isFinished() {
        Applier current = applier();
        return current != null && current.phase() == StateStore.Phase.FINISHED;
    }

    /** Returns the layouts of the tables in the target; empty until the target has been read. */
    Optional<Set<String>> layouts() {
        return Optional.ofNullable(applier()).map(current -> current.status().layouts());
    }

    Optional<Map<String, SourceTable>> definitions() {
        return Optional.ofNullable(applier()).map(current -> current.status().definitions());
    }

    void logRemoved() {
        logRemoved.countDown();
    }

    synchronized Map<String, Object> start(Map<String, Object> signal) {
        if (signal.equals(Map.of("type", "cancel"))) {
            return cancel();
        }
        Migration.Request request = Migration.Request.of(signal);
        Object type = signal.get("type");
        if (isBusy()) {
            throw new ConnectException("copy " + name + " is busy with a " + operation.get("type")
                    + "; wait for it to finish, or run millrace copy cancel " + name);
        }
        Migration current = migration;
        if (current == null || !taskErrors.isEmpty()) {
            throw new ConnectException("copy " + name + " is not running: "
                    + taskErrors.values().stream().findFirst().orElse("it is still starting"));
        }
        Map<String, Object> started = Map.of("id", UUID.randomUUID().toString(), "type", type, "state", "running");
        operation = started;
        Cancellation handle = new Cancellation(current.applier());
        cancellation = handle;
        operationThread = Thread.ofPlatform().name("copy-" + type).daemon().start(() -> {
            Map<String, Object> ended = new LinkedHashMap<>(started);
            try {
                Map<String, Object> result = run(current, request, handle);
                differs = Boolean.FALSE.equals(result.get("equal"));
                ended.put("result", result);
                ended.put("state", "done");
            } catch (SQLException | InterruptedException | RuntimeException | Error e) {
                ended.putAll(Map.of(
                        "state",
                        "failed",
                        "error",
                        handle.isCanceled() ? "the " + type + " was canceled" : Sql.reason(e)));
            }
            operation = ended;
        });
        return started;
    }

    private boolean isBusy() {
        return operation != null && operation.get("state").equals("running");
    }

    private synchronized Map<String, Object> cancel() {
        if (!isBusy()) {
            throw new ConnectException("copy " + name + " is not running a verify or a cutover");
        } else if (!cancellation.cancel(operationThread)) {
            throw new ConnectException("the cutover has already stopped copy " + name
                    + " and will complete; run millrace copy cutover " + name + " for its result");
        }
        return operation;
    }

    private Map<String, Object> run(Migration current, Migration.Request request, Cancellation handle)
            throws SQLException, InterruptedException {
        Map<String, Object> result = current.run(request, handle);
        if (isFinished() && !logRemoved.await(1, TimeUnit.MINUTES)) {
            throw new SQLException(
                    "the target is ready, but the copy keeps trying to remove its slot or publication from the source: "
                            + taskErrors.getOrDefault(CopyTask.READER, "it does not answer"));
        }
        return result;
    }

    Map<String, Object> status() {
        Applier current = applier();
        List<String> problems = new ArrayList<>(taskErrors.values());
        Map<String, Object> status = new LinkedHashMap<>();
        problems.addAll(problems(current));
        status.put("state", problems.isEmpty() ? phase(current) : "stalled");
        status.put(
                "healthy",
                problems.isEmpty() && (current == null || current.status().incompleteTables() == 0));
        status.put(
                "lag_seconds",
                current == null || !taskErrors.isEmpty()
                        ? null
                        : current.status().lag().toSeconds());
        status.put("problems", problems);
        status.put(
                "warnings",
                current == null ? List.of() : migration.schemaWarnings().orElse(List.of()));
        status.put("tables", current == null ? List.of() : current.status().tables());
        status.put("operation", operation);
        return status;
    }

    private String phase(Applier current) {
        if (current == null) {
            return "starting";
        }
        return switch (current.phase()) {
            case COPYING ->
                current.status().isSettled() && migration.schemaWarnings().isPresent()
                        ? "streaming"
                        : current.status().tables().isEmpty() ? "starting" : "snapshot";
            case CUTTING_OVER -> "cutting_over";
            case FINISHED -> "finished";
        };
    }

    /** Its problem is the first of the {@link #findings}. The delay is unknown until every table has its snapshot. */
    Map<String, Object> progress() {
        Applier current = applier();
        boolean stuck = !taskErrors.isEmpty() || !problems(current).isEmpty();
        String phase = phase(current);
        Map<String, Object> progress = new HashMap<>(Map.of("state", stuck ? "stalled" : phase, "stuck", stuck));
        findings().stream().findFirst().ifPresent(finding -> progress.put("problem", finding.detail()));
        if (current != null) {
            progress.put("rows", current.status().writtenRows());
            if (taskErrors.isEmpty() && !phase.equals("starting") && !phase.equals("snapshot")) {
                progress.put("delay_ms", current.status().lag().toMillis());
            }
        }
        return progress;
    }

    private List<String> problems(Applier current) {
        if (current != null) {
            return Stream.concat(current.status().problems().stream(), migration.schemaError().stream())
                    .toList();
        }
        return taskErrors.isEmpty() && System.nanoTime() - startedNanos > START_TIMEOUT.toNanos()
                ? List.of("the copy has not started within " + START_TIMEOUT.toSeconds()
                        + " s; check the target for locks on the copy's state tables")
                : List.of();
    }

    /** The runtime reports the tasks' own errors. */
    @Override
    public List<Finding> findings() {
        Applier current = applier();
        List<String> problems = new ArrayList<>(problems(current));
        if (current != null && current.status().incompleteTables() > 0) {
            problems.add(current.status().incompleteTables()
                    + " table(s) failed or have rejected rows; see millrace copy status " + name);
        }
        if (differs) {
            problems.add("its last verification found differences; run 'millrace copy verify " + name
                    + " --repair', or correct the target and verify again");
        }
        return problems.stream()
                .map(problem -> new Finding("copy", name, State.DEGRADED, problem))
                .toList();
    }
}
