package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.http.HttpError;
import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.streams.flow.AnotherLifeException;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.shard.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A run on the platform's own engine: lives of workers. */
final class JobRun extends Run {

    private static final Logger LOG = LoggerFactory.getLogger(JobRun.class);
    private static final long PURGE_MILLIS = 30_000;
    /** Without a record, so long must it run to count as well, if it is to prove that. */
    private static final long PROOF_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Definition definition;
    private final Flow flow;
    private final ClassLoader loader;
    private final Broker broker;
    private final LocalLogs logs;
    private final LocalCheckpoints checkpoints;
    private final Shard share;
    private final boolean hasRivals;
    private final int threads;
    /** Whether an attempt found a damaged checkpoint, and then had to restart, as when its state moved to disk. */
    private boolean restartedAfterDamage;
    private final long commitMillis;
    private volatile Workers workers = Workers.NONE;
    private volatile int tasks;
    private volatile double rate;
    private volatile long runningSince;
    private volatile boolean leaving;

    /**
     * @param share     what of the job it does
     * @param hasRivals see {@link JobStart}
     * @throws IllegalArgumentException if a configuration value of the engine's own is wrong
     */
    JobRun(JobSpec spec, Definition definition, Flow flow, ClassLoader loader, Broker broker, LocalLogs logs, JobCounters counters, Shard share,
            boolean hasRivals, LocalCheckpoints checkpoints) {
        super(spec, counters);
        this.checkpoints = checkpoints;
        this.definition = definition;
        this.flow = flow;
        this.loader = loader;
        this.broker = broker;
        this.logs = logs;
        this.share = share;
        this.hasRivals = hasRivals;
        int asked = (int) number(spec, "num.stream.threads", 1, 1, 64);
        this.threads = share.isAll() ? asked : 1;
        this.commitMillis = number(spec, "commit.interval.ms", 100, 1, 60_000);
    }

    static long number(JobSpec spec, String key, long otherwise, long least, long most) {
        String value = spec.config().getOrDefault(key, Long.toString(otherwise));
        try {
            long number = Long.parseLong(value);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // said below
        }
        throw new IllegalArgumentException("job " + spec.name() + ": " + key + " is \"" + value + "\"; it must be a number from " + least + " to " + most);
    }

    @Override
    void endSoon() {
        super.endSoon();
        workers.stop();
    }

    @Override
    void abandon() {
        super.endSoon();
        workers.abandon();
    }

    /**
     * Another node is to do it. That one may not be ready for long, or ever: this run goes on until it is fenced, and ends then.
     *
     * @param soon false if it is to stay after all
     */
    void leave(boolean soon) {
        if (leaving == soon) {
            return;
        }
        leaving = soon;
        workers.leave(soon);
        if (soon && status.state() != JobState.RUNNING) {
            // It would fence the other one.
            endSoon();
        }
    }

    /** Starts to build the local checkpoints of this run's shard, instead of running it. */
    ShardWarmUp warmUp() {
        return new ShardWarmUp(spec.name(), owner, flow, share, loader, logs, checkpoints).start();
    }

    /** One life of the workers. @return why it failed; empty if it was told to stop, or its topics changed */
    @Override
    Optional<Throwable> attempt() throws InterruptedException {
        Workers made = Workers.NONE;
        Map<String, String> client = broker.clientSettings("Job:" + spec.name());
        try (InternalTopics admin = new InternalTopics(client, spec.name())) {
            Optional<JobTopics> found = awaitInputs();
            if (found.isEmpty()) {
                return Optional.empty();
            }
            JobTopics topics = found.get();
            status = new Status(JobState.STARTING, status.detail());
            long longest = admin.longestTransaction(broker.isForeign() ? OptionalInt.empty() : OptionalInt.of(broker.nodeId()));
            Workers.Pace pace = new Workers.Pace(threads, commitMillis, !spec.config().containsKey("commit.interval.ms"),
                    CommitPace.transactionMillis(commitMillis, flow.maxProcessingTime(), longest));
            made = Workers.share(new JobStart(spec.name(), topics.flow(), share, hasRivals, topics, logs, this::isStopping), client, admin, pace, counters,
                    checkpoints);
            tasks = made.tasks();
            workers = made;
            Optional<Throwable> failure;
            // As long as it runs, nobody else sets or deletes the group's offsets, and they do not expire.
            try (var _ = broker.join(spec.name(), spec.name(), topics.read(made.ready().seen()))) {
                failure = run(admin, made, topics);
            }
            boolean restarts = failure.isPresent() && failure.get() instanceof AnotherLifeException;
            restartedAfterDamage = restarts && (restartedAfterDamage || made.foundDamagedCheckpoint());
            if (restarts) {
                LOG.info("job {} restarts from its last commit: {}", spec.name(), failure.get().getMessage());
                return Optional.empty();
            }
            Optional<String> change = topics.change(made.ready().seen());
            if (failure.isPresent() && change.isPresent() && !isStopping()) {
                LOG.info("job {} stopped because {}: {}", spec.name(), change.get(), message(failure.get()));
                return Optional.empty();
            }
            return failure;
        } catch (RuntimeException | LinkageError e) {
            return isStopping() ? Optional.empty() : Optional.of(e);
        } finally {
            if (leaving) {
                super.endSoon();
            }
            made.close();
            workers = Workers.NONE;
            rate = 0;
        }
    }

    /** @return the topics of this life; empty if the job is to stop */
    private Optional<JobTopics> awaitInputs() throws InterruptedException {
        Flow now = flow;
        while (!isStopping()) {
            now = JobTopics.among(now, logs);
            Optional<String> lacking = now.lacks(logs::partitions);
            if (lacking.isEmpty()) {
                return Optional.of(new JobTopics(spec.name(), now, logs));
            }
            status = new Status(JobState.WAITING, lacking.get());
            stop.await(LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        return Optional.empty();
    }

    private Optional<Throwable> run(InternalTopics admin, Workers made, JobTopics topics) throws InterruptedException {
        status = new Status(JobState.RESTORING, "");
        made.start(spec.name(), loader, heap);
        if (isStopping()) {
            made.stop();
        }
        if (made.awaitRestored() && !isStopping()) {
            LOG.info("job {}{} is running: {} tasks on {} threads", spec.name(), share.isAll() ? "" : ", shard " + (share.number() + 1) + " of " + share.count() + ",", tasks,
                    made.size());
            String notes = String.join("; ", made.ready().beginning().notes());
            if (!notes.isEmpty()) {
                LOG.warn("job {}: {}", spec.name(), notes);
            }
            if (restartedAfterDamage || made.foundDamagedCheckpoint()) {
                notes += (notes.isEmpty() ? "" : "; ") + "a local checkpoint was damaged, so its state was restored from the changelog; see the log";
            }
            runningSince = System.nanoTime();
            status = new Status(JobState.RUNNING, notes);
        }
        try {
            observeUntilEnded(admin, made, topics);
        } catch (RuntimeException e) {
            made.abandon();
            made.join();
            return Optional.of(e);
        }
        return made.join();
    }

    private void observeUntilEnded(InternalTopics admin, Workers made, JobTopics topics) throws InterruptedException {
        while (true) {
            try {
                observe(admin, made, topics);
                return;
            } catch (OutOfMemoryError e) {
                // Any job may have caused it. That one's worker fails next.
            }
        }
    }

    private void observe(InternalTopics admin, Workers made, JobTopics topics) throws InterruptedException {
        long purged = System.nanoTime();
        long seenAt = purged;
        long seen = 0;
        while (!made.awaitSecond()) {
            made.check();
            long now = System.nanoTime();
            long processed = made.progress().processed();
            rate = (processed - seen) * 1e9 / (now - seenAt);
            seen = processed;
            seenAt = now;
            if (now - purged > TimeUnit.MILLISECONDS.toNanos(PURGE_MILLIS)) {
                purge(admin, made, topics);
                purged = now;
            }
            Optional<String> change = topics.change(made.ready().seen());
            if (change.isPresent()) {
                LOG.info("job {} restarts from its last commit: {}", spec.name(), change.get());
                made.stop();
            }
        }
    }

    private void purge(InternalTopics admin, Workers made, JobTopics topics) throws InterruptedException {
        Map<TopicPartition, Long> done = new HashMap<>(made.progress().committed());
        done.keySet().removeIf(partition -> !topics.repartition().contains(partition.topic()));
        if (!done.isEmpty()) {
            try {
                admin.deleteBefore(done);
            } catch (RuntimeException e) {
                LOG.warn("job {}: {}; will retry in {} s", spec.name(), e.getMessage(), PURGE_MILLIS / 1000);
            }
        }
    }

    @Override
    String ask(String store, String key) {
        if (flow.stores().isEmpty()) {
            return super.ask(store, key);
        }
        if (!flow.stores().contains(store)) {
            throw new HttpError(404, "the job has no store named " + store + "; it has " + new TreeSet<>(flow.stores()));
        }
        if (status.state() != JobState.RUNNING) {
            throw new HttpError(503, "job " + spec.name() + " is " + status.state() + " and its state cannot be queried"
                    + (status.detail().isEmpty() ? "" : ": " + status.detail()));
        }
        List<RunningTask> running = runningTasks();
        if (running.size() < tasks) {
            throw new HttpError(503, "job " + spec.name() + " is restarting; retry the query");
        }
        for (RunningTask task : running) {
            Optional<String> found = task.call(() -> task.task().ask(store, key));
            if (found.isPresent()) {
                return found.get();
            }
        }
        throw new HttpError(404, "store " + store + " has no entry for the key " + key);
    }

    @Override
    public List<RunningTask> runningTasks() {
        return workers.runningTasks();
    }

    @Override
    boolean isGuarded() {
        return true;
    }

    @Override
    boolean hasReported() {
        return workers.haveAllReported() && (!flow.isToProve() || workers.progress().processed() > 0 || System.nanoTime() - runningSince > PROOF_NANOS);
    }

    @Override
    Definition definition() {
        return definition;
    }

    @Override
    int tasks() {
        return tasks;
    }

    @Override
    double rate() {
        return rate;
    }

    @Override
    List<ThreadProgress> threads() {
        return workers.threads(spec.name() + "/" + share.number(), flow.holdsBackInput(), commitMillis);
    }

    @Override
    Worker.Progress progress() {
        return workers.progress();
    }
}
