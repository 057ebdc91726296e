package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.http.HttpError;
import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.job.ProgramLife.Figures;
import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.streams.flow.FlowProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A run of a program that a {@link io.millrace.api.job.ProgramHost} has defined. */
final class HostedRun extends Run {

    private static final Logger LOG = LoggerFactory.getLogger(HostedRun.class);

    private final Program program;
    private final Broker broker;
    private final LocalLogs logs;
    private final EngineHandover handover;
    private volatile ProgramLife life;
    private volatile Figures figures = Figures.NONE;
    private volatile double rate;

    HostedRun(JobSpec spec, Program program, Broker broker, LocalLogs logs, JobCounters counters) {
        super(spec, counters);
        this.program = program;
        this.broker = broker;
        this.logs = logs;
        this.handover = new EngineHandover(spec.name(), broker, logs);
    }

    @Override
    Optional<Throwable> attempt() throws InterruptedException {
        try {
            if (!awaitWhatItLacks()) {
                return Optional.empty();
            }
            status = new Status(JobState.STARTING, "");
            handover.prepare(this::isStopping);
            if (isStopping()) {
                return Optional.empty();
            }
            try (ProgramLife begun = program instanceof FlowProgram flow ? flow.start(maxTransactionMillis()) : program.start()) {
                life = begun;
                return observe(begun);
            }
        } catch (RuntimeException | LinkageError e) {
            return isStopping() ? Optional.empty() : Optional.of(e);
        } finally {
            life = null;
            figures = Figures.NONE;
            rate = 0;
        }
    }

    private OptionalLong maxTransactionMillis() throws InterruptedException {
        try (InternalTopics admin = new InternalTopics(broker.clientSettings("Job:" + spec.name()), spec.name())) {
            return OptionalLong.of(admin.longestTransaction(broker.isForeign() ? OptionalInt.empty() : OptionalInt.of(broker.nodeId())));
        } catch (RuntimeException e) {
            LOG.warn("job {}: {}; its transactions time out after 10 s unless it sets transaction.timeout.ms", spec.name(), message(e));
            return OptionalLong.empty();
        }
    }

    private boolean awaitWhatItLacks() throws InterruptedException {
        while (true) {
            Optional<String> lacking = program.lacks(logs);
            if (lacking.isEmpty()) {
                return !isStopping();
            }
            status = new Status(JobState.WAITING, lacking.get());
            if (stop.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
    }

    private Optional<Throwable> observe(ProgramLife begun) throws InterruptedException {
        long seenAt = System.nanoTime();
        while (!stop.await(LOOK_MILLIS, TimeUnit.MILLISECONDS) && !heap.isStopped()) {
            Optional<Throwable> failure = begun.failure();
            if (failure.isPresent()) {
                return failure;
            }
            status = new Status(switch (begun.state()) {
                case STARTING -> JobState.STARTING;
                case RESTORING -> JobState.RESTORING;
                case RUNNING -> JobState.RUNNING;
            }, "");
            long now = System.nanoTime();
            Figures next;
            try {
                next = begun.figures();
            } catch (OutOfMemoryError e) {
                // Any job may have caused it. That one's thread fails next.
                continue;
            }
            counters.processed(next.processed() - figures.processed(), 0, next.dropped() - figures.dropped());
            rate = (next.processed() - figures.processed()) * 1e9 / (now - seenAt);
            figures = next;
            seenAt = now;
        }
        return Optional.empty();
    }

    @Override
    String ask(String store, String key) {
        ProgramLife now = life;
        if (now == null) {
            throw new HttpError(503, "job " + spec.name() + " is " + status.state() + " and its state cannot be queried" + (status.detail().isEmpty() ? "" : ": " + status.detail()));
        }
        return now.ask(store, key);
    }

    @Override
    public Optional<ProgramLife> life() {
        return Optional.ofNullable(life);
    }

    @Override
    boolean isGuarded() {
        return true;
    }

    @Override
    boolean hasReported() {
        ProgramLife now = life;
        return now != null && now.hasProved();
    }

    @Override
    Definition definition() {
        return new Definition.Hosted(program);
    }

    @Override
    int tasks() {
        return figures.tasks();
    }

    @Override
    double rate() {
        return rate;
    }

    @Override
    List<ThreadProgress> threads() {
        return life().map(ProgramLife::threads).orElse(List.of());
    }

    @Override
    Worker.Progress progress() {
        Figures now = figures;
        return new Worker.Progress(now.processed(), 0, now.dropped(), now.stateEntries(), now.lag(), Map.of());
    }
}
