package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.RunningTask;
import io.millrace.streams.shard.Shard;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Runs the shards of a job that are assigned to this node, on Millrace's engine. Each shard starts and restarts
 * independently, so adding, removing or losing one does not affect the others.
 */
final class ShardedRun extends Run {

    private final Definition definition;
    /** The flow, resolved against the topics that existed at the last check. */
    private Flow flow;

    private final LocalLogs logs;
    private final Supplier<Optional<Set<Shard>>> assignment;
    private final Function<Shard, JobRun> shardFactory;
    private final Map<Shard, JobRun> shards = new ConcurrentSkipListMap<>();
    private final IncomingShards incoming;

    /** Only the thread that applies the assignment uses it. */
    private final Map<Shard, ShardWarmUp> warmUps = new HashMap<>();

    private final Semaphore changes = new Semaphore(0);
    private volatile boolean abandoned;

    /** @param assignment returns this node's current shards, or empty while the job has no assignment */
    ShardedRun(
            JobSpec spec,
            JobCounters counters,
            Definition definition,
            Flow flow,
            LocalLogs logs,
            Supplier<Optional<Set<Shard>>> assignment,
            IncomingShards incoming,
            Function<Shard, JobRun> shardFactory) {
        super(spec, counters);
        this.definition = definition;
        this.flow = flow;
        this.logs = logs;
        this.assignment = assignment;
        this.incoming = incoming;
        this.shardFactory = shardFactory;
    }

    @Override
    void placesChanged() {
        changes.release();
    }

    @Override
    void endSoon() {
        super.endSoon();
        shards.values().forEach(Run::endSoon);
        changes.release();
    }

    @Override
    void abandon() {
        abandoned = true;
        super.endSoon();
        shards.values().forEach(Run::abandon);
        changes.release();
    }

    @Override
    Optional<Throwable> attempt() throws InterruptedException {
        try {
            while (!isStopping()) {
                applyAssignment();
                changes.tryAcquire(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                changes.drainPermits();
            }
        } finally {
            incoming.close();
            warmUps.values().forEach(ShardWarmUp::cancel);
            shards.values().forEach(abandoned ? Run::abandon : Run::endSoon);
            for (JobRun shard : shards.values()) {
                shard.stop();
            }
            shards.clear();
            for (ShardWarmUp warmUp : warmUps.values()) {
                warmUp.join();
            }
            warmUps.clear();
        }
        return Optional.empty();
    }

    private void applyAssignment() {
        Optional<Set<Shard>> currentAssignment = assignment.get();
        Set<Shard> assigned = currentAssignment.orElse(Set.of());
        shards.forEach((shard, run) -> run.leave(!assigned.contains(shard)));
        shards.values().removeIf(run -> run.isStopping() && run.hasEnded());
        Optional<String> waitReason = waitReason();
        int maxTasks = waitReason.isPresent() ? 0 : maxTaskCount();
        warmUpIncoming(maxTasks);
        for (Shard shard : assigned) {
            if (shard.number() < maxTasks && !shards.containsKey(shard) && !warmUps.containsKey(shard)) {
                JobRun created = shardFactory.apply(shard);
                shards.put(shard, created);
                created.start();
            }
        }
        status = waitReason
                .map(reason -> new Status(JobState.WAITING, reason))
                .orElse(
                        currentAssignment.isEmpty()
                                ? new Status(JobState.STARTING, "")
                                : new Status(JobState.ELSEWHERE, "the job runs on other nodes"));
    }

    private void warmUpIncoming(int maxTasks) {
        Set<Shard> wanted = incoming.get();
        warmUps.forEach((shard, warmUp) -> {
            if (!wanted.contains(shard)) {
                warmUp.cancel();
            }
        });
        warmUps.values().removeIf(warmUp -> warmUp.isCancelled() && warmUp.hasEnded());
        Set<Shard> ready = new HashSet<>();
        for (Shard shard : wanted) {
            // DSL jobs have no local checkpoints, and a shard that is still running here has current ones.
            if (!(definition instanceof Definition.Hosted) || shard.number() >= maxTasks || shards.containsKey(shard)) {
                ready.add(shard);
            } else if (warmUps.computeIfAbsent(
                            shard, _ -> shardFactory.apply(shard).warmUp())
                    .hasEnded()) {
                ready.add(shard);
            }
        }
        incoming.setReady(ready);
    }

    private Optional<String> waitReason() {
        try {
            flow = JobTopics.among(flow, logs);
            return flow.lacks(logs::partitions);
        } catch (RuntimeException e) {
            // The first shard reports the error.
            return Optional.empty();
        }
    }

    /** Returns the highest task count of any sub-topology. Shards with that number or a higher one have no tasks. */
    private int maxTaskCount() {
        try {
            return flow.layout(topic -> logs.partitions(topic).orElse(0)).tasks().stream()
                    .mapToInt(Integer::intValue)
                    .max()
                    .orElse(1);
        } catch (IllegalArgumentException e) {
            // The first shard reports the error.
            return 1;
        }
    }

    @Override
    Status status() {
        return isStopping()
                ? status
                : shards.values().stream()
                        .filter(run -> !run.isStopping())
                        .map(Run::status)
                        .min(Comparator.comparingInt(shardStatus -> JobState.WORST_FIRST.indexOf(shardStatus.state())))
                        .orElse(status);
    }

    @Override
    boolean hasReported() {
        return shards.values().stream().allMatch(Run::hasReported);
    }

    @Override
    Definition definition() {
        return definition;
    }

    /** Queries each local shard until one has the key. */
    @Override
    String ask(String store, String key) {
        HttpError error = new HttpError(404, "this node has no state for job " + spec.name());
        for (JobRun shard : shards.values()) {
            try {
                return shard.ask(store, key);
            } catch (HttpError e) {
                error = error.status() == 503 ? error : e;
            }
        }
        throw error;
    }

    @Override
    public List<RunningTask> runningTasks() {
        return shards.values().stream()
                .flatMap(shard -> shard.runningTasks().stream())
                .toList();
    }

    @Override
    int tasks() {
        return sum(Run::tasks);
    }

    @Override
    int restarts() {
        return sum(Run::restarts);
    }

    private int sum(ToIntFunction<Run> metric) {
        return shards.values().stream().mapToInt(metric).sum();
    }

    @Override
    double rate() {
        return shards.values().stream().mapToDouble(Run::rate).sum();
    }

    @Override
    List<ThreadProgress> threads() {
        return shards.values().stream().flatMap(run -> run.threads().stream()).toList();
    }

    @Override
    Worker.Progress progress() {
        return Worker.Progress.of(
                List.copyOf(shards.values()).stream().map(Run::progress).toList());
    }
}
