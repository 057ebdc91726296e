package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.PluginException;
import io.millrace.streams.flow.Application;
import io.millrace.streams.flow.Application.Recovery;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.flow.MainHost;
import io.millrace.streams.flow.MainProcess;
import io.millrace.streams.flow.RunningTask;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Supervises a job that is a {@code main} method. Each application that the program starts is a {@link Run} of its own,
 * under its application id. If the program fails, {@code main} runs again.
 */
final class MainRun extends Run {

    private static final long POLL_INTERVAL_MS = 50;

    private final Job job;
    private final MainHost.Launcher launcher;
    private final RunFactory factory;
    private final ShardPlacement.Mode mode;
    private final Map<String, Child> children = new ConcurrentSkipListMap<>();

    /** The applications of the previous plugin version that this version has not yet started, during an update. */
    private final Map<String, Definition> predecessors = new ConcurrentHashMap<>();

    /** Why the update must be rolled back, even if the program has caught the exception. */
    private volatile String incompatibility;

    /** The exception from a {@code main} whose applications run on. */
    private volatile String warning = "";

    private volatile String exitDetail = "";

    /** @param factory is bound to the job's principal */
    MainRun(Job job, MainHost.Launcher launcher, RunFactory factory, ShardPlacement.Mode mode) {
        super(job.spec(), job.counters());
        this.job = job;
        this.launcher = launcher;
        this.factory = factory;
        this.mode = mode;
        this.recovery = failure -> failure instanceof PluginException ? Recovery.STOP : Recovery.BACK_OFF;
    }

    /** A topology is known only once {@code main} runs, so it is compared with the previous version's then. */
    @Override
    void succeed(Definition previous) {
        if (previous instanceof Definition.Main main) {
            predecessors.putAll(main.applications());
        }
    }

    @Override
    Optional<Throwable> attempt() throws InterruptedException {
        status = new Status(JobState.STARTING, "main() has not started KafkaStreams yet");
        warning = "";
        try (MainProcess process = launcher.launch(this::reserve)) {
            while (!stop.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS) && !heap.isStopped()) {
                MainProcess.Status now = incompatibility == null
                        ? process.status()
                        : new MainProcess.Status(MainProcess.Phase.REJECTED, incompatibility, null);
                switch (now.phase()) {
                    case ALIVE -> {
                        warning = now.detail();
                        status = new Status(JobState.STARTING, "the program has no running KafkaStreams");
                    }
                    case FAILING -> status = new Status(JobState.RESTARTING, now.detail());
                    case FINISHED -> {
                        exitDetail = now.detail();
                        endSoon();
                    }
                    case CRASHED -> {
                        status = new Status(JobState.RESTARTING, now.detail());
                        return Optional.of(new IllegalStateException(now.detail(), now.cause()));
                    }
                    case REJECTED -> {
                        return Optional.of(new PluginException(now.detail(), now.cause()));
                    }
                }
            }
            return Optional.empty();
        } catch (PluginException | RuntimeException | LinkageError e) {
            return Optional.of(e);
        } finally {
            children.values().forEach(Child::close);
        }
    }

    /** The guard stops the whole program, because any of its threads and static fields may hold the memory. */
    @Override
    boolean isGuarded() {
        return true;
    }

    private Application reserve(String id) {
        factory.applicationIds().reserve(id, spec.name());
        Child child = new Child(id);
        children.put(id, child);
        return child;
    }

    /** Whether {@code main} runs, but no application of it. */
    boolean isLaunching() {
        return status.state() == JobState.STARTING && runs().isEmpty();
    }

    private List<Run> runs() {
        return children.values().stream()
                .map(child -> child.run)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    Status status() {
        Status own = status;
        if (own.state() == JobState.STOPPED) {
            return new Status(JobState.STOPPED, exitDetail);
        }
        if (own.state() != JobState.STARTING) {
            return own;
        }
        Status worst = runs().stream()
                .map(Run::status)
                .filter(child -> child.state() != JobState.STOPPED)
                // The program is restarted next.
                .map(child ->
                        child.state() == JobState.FAILED ? new Status(JobState.RESTARTING, child.detail()) : child)
                .min(Comparator.comparingInt(child -> JobState.WORST_FIRST.indexOf(child.state())))
                .orElse(own);
        return worst.detail().isEmpty() ? new Status(worst.state(), warning) : worst;
    }

    @Override
    Optional<String> awaitHealthy(Duration timeout) throws InterruptedException {
        try {
            Optional<String> problem = super.awaitHealthy(timeout);
            Set<String> missing = new TreeSet<>(predecessors.keySet());
            return problem.map(text -> missing.isEmpty() || status.state() != JobState.STARTING
                            ? text
                            : text + ", and has not started the applications " + missing)
                    .or(() -> Optional.of(warning).filter(text -> !text.isEmpty()));
        } finally {
            // They keep the previous version's classes in memory.
            predecessors.clear();
        }
    }

    @Override
    boolean hasReported() {
        return predecessors.isEmpty()
                && runs().stream().allMatch(run -> run.status().state() != JobState.RUNNING || run.hasReported());
    }

    @Override
    void abandon() {
        super.abandon();
        runs().forEach(Run::abandon);
    }

    @Override
    void placesChanged() {
        runs().forEach(Run::placesChanged);
    }

    @Override
    Definition definition() {
        Map<String, Definition> applications = new TreeMap<>();
        runs().forEach(run -> applications.put(run.spec.name(), run.definition()));
        return new Definition.Main(applications);
    }

    /** Qualifies a store as {@code APPLICATION_ID:STORE} if several applications have one of that name. */
    @Override
    Map<String, Run> stores() {
        List<Run> runs = runs();
        if (runs.isEmpty()) {
            throw new HttpError(503, "job " + spec.name() + " has no running KafkaStreams, so it cannot be queried");
        }
        Map<String, Run> stores = new TreeMap<>();
        for (Run run : runs) {
            for (String store : run.stores().keySet()) {
                boolean isUnique = runs.stream()
                                .filter(other -> other.stores().containsKey(store))
                                .count()
                        == 1;
                stores.put(isUnique ? store : run.spec.name() + ":" + store, run);
            }
        }
        return stores;
    }

    @Override
    String ask(String store, String key) {
        return owner(store).ask(unqualified(store), key);
    }

    @Override
    int tasks() {
        return runs().stream().mapToInt(Run::tasks).sum();
    }

    @Override
    int restarts() {
        return super.restarts() + runs().stream().mapToInt(Run::restarts).sum();
    }

    @Override
    double rate() {
        return runs().stream().mapToDouble(Run::rate).sum();
    }

    @Override
    List<ThreadProgress> threads() {
        return runs().stream().flatMap(run -> run.threads().stream()).toList();
    }

    @Override
    Worker.Progress progress() {
        return Worker.Progress.of(runs().stream().map(Run::progress).toList());
    }

    private final class Child implements Application {

        private final String id;

        /** Null until it is started. */
        private volatile Run run;

        private boolean closed;

        Child(String id) {
            this.id = id;
        }

        @Override
        public LocalLogs logs() {
            return factory.logs();
        }

        @Override
        public synchronized void start(FlowProgram program, ClassLoader loader, Function<Throwable, Recovery> handler) {
            if (closed || run != null) {
                throw new IllegalStateException("application " + id + " is already started or closed");
            }
            Definition definition = new Definition.Hosted(program);
            requireCompatible(definition);
            Run created = factory.create(job.application(id, handler), loader, definition, mode);
            created.start();
            run = created;
        }

        private void requireCompatible(Definition definition) {
            Definition previous = predecessors.remove(id);
            Optional<String> problem = previous != null
                    ? previous.problem(definition)
                    : predecessors.keySet().stream()
                            .findFirst()
                            .map(old -> "it starts the application.id " + id + " instead of " + old
                                    + ", and would not resume from that one's state and offsets");
            if (problem.isPresent()) {
                incompatibility = problem.get() + "; start the new version as another job, with another application.id";
                throw new IllegalStateException(incompatibility);
            }
        }

        @Override
        public boolean isRunning() {
            return hasState(JobState.RUNNING) || hasState(JobState.ELSEWHERE);
        }

        @Override
        public boolean isWaiting() {
            return hasState(JobState.WAITING);
        }

        private boolean hasState(JobState state) {
            return run != null && run.status().state() == state;
        }

        @Override
        public Optional<String> failure() {
            return Optional.ofNullable(run)
                    .map(Run::status)
                    .filter(now -> now.state() == JobState.FAILED)
                    .map(Status::detail);
        }

        @Override
        public boolean isProcessingThread() {
            return TaskCalls.isWorkerThread();
        }

        @Override
        public List<RunningTask> runningTasks() {
            return run == null ? List.of() : run.runningTasks();
        }

        @Override
        public Optional<ProgramLife> life() {
            return run == null ? Optional.empty() : run.life();
        }

        @Override
        public void close() {
            synchronized (this) {
                closed = true;
            }
            try {
                if (run != null) {
                    run.stop();
                }
                if (children.remove(id, this)) {
                    factory.applicationIds().release(id, spec.name());
                }
            } catch (InterruptedException e) {
                // The supervisor closes it again when the program ends.
                Thread.currentThread().interrupt();
            }
        }
    }
}
