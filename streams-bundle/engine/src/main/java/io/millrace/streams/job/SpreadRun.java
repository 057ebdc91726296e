package io.millrace.streams.job;

import io.millrace.api.http.HttpError;
import io.millrace.api.log.LocalLogs;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.place.Share;
import java.util.Comparator;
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
final class SpreadRun extends Run {

    private final Definition definition;
    /** The flow, resolved against the topics that existed at the last check. */
    private Flow flow;
    private final LocalLogs logs;
    private final Supplier<Optional<Set<Share>>> given;
    private final Function<Share, JobRun> maker;
    private final Map<Share, JobRun> shares = new ConcurrentSkipListMap<>();
    private final Semaphore changes = new Semaphore(0);
    private volatile boolean abandoned;

    /** @param assignment returns this node's current shards, or empty while the job has no assignment */
    SpreadRun(JobSpec spec, JobCounters counters, Definition definition, Flow flow, LocalLogs logs, Supplier<Optional<Set<Share>>> given,
            Function<Share, JobRun> maker) {
        super(spec, counters);
        this.definition = definition;
        this.flow = flow;
        this.logs = logs;
        this.given = given;
        this.maker = maker;
    }

    @Override
    void placesChanged() {
        changes.release();
    }

    @Override
    void endSoon() {
        super.endSoon();
        shares.values().forEach(Run::endSoon);
        changes.release();
    }

    @Override
    void abandon() {
        abandoned = true;
        super.endSoon();
        shares.values().forEach(Run::abandon);
        changes.release();
    }

    @Override
    Optional<Throwable> attempt() throws InterruptedException {
        try {
            while (!isStopping()) {
                adjust();
                changes.tryAcquire(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                changes.drainPermits();
            }
        } finally {
            shares.values().forEach(abandoned ? Run::abandon : Run::endSoon);
            for (JobRun share : shares.values()) {
                share.stop();
            }
            shares.clear();
        }
        return Optional.empty();
    }

    private void adjust() {
        Optional<Set<Share>> decided = given.get();
        Set<Share> wanted = decided.orElse(Set.of());
        shares.forEach((share, run) -> run.leave(!wanted.contains(share)));
        shares.values().removeIf(run -> run.isStopping() && run.hasEnded());
        Optional<String> lacking = lacks();
        int widest = lacking.isPresent() ? 0 : widest();
        for (Share share : wanted) {
            if (share.number() < widest && !shares.containsKey(share)) {
                JobRun made = maker.apply(share);
                shares.put(share, made);
                made.start();
            }
        }
        status = lacking.map(what -> new Status(JobState.WAITING, what))
                .orElse(decided.isEmpty() ? new Status(JobState.STARTING, "") : new Status(JobState.ELSEWHERE, "the job runs on other nodes"));
    }

    private Optional<String> lacks() {
        try {
            flow = JobTopics.among(flow, logs);
            return flow.lacks(logs::partitions);
        } catch (RuntimeException e) {
            // The first shard reports the error.
            return Optional.empty();
        }
    }

    /** Returns the highest task count of any sub-topology. Shards with that number or a higher one have no tasks. */
    private int widest() {
        try {
            return flow.layout(topic -> logs.partitions(topic).orElse(0)).tasks().stream().mapToInt(Integer::intValue).max().orElse(1);
        } catch (IllegalArgumentException e) {
            // The first shard reports the error.
            return 1;
        }
    }

    @Override
    Status status() {
        return isStopping() ? status : shares.values().stream().filter(run -> !run.isStopping()).map(Run::status)
                .min(Comparator.comparingInt(told -> JobState.WORST_FIRST.indexOf(told.state()))).orElse(status);
    }

    @Override
    boolean hasReported() {
        return shares.values().stream().allMatch(Run::hasReported);
    }

    @Override
    Definition definition() {
        return definition;
    }

    /** Queries each local shard until one has the key. */
    @Override
    String ask(String store, String key) {
        HttpError refused = new HttpError(404, "this node has no state for job " + spec.name());
        for (JobRun share : shares.values()) {
            try {
                return share.ask(store, key);
            } catch (HttpError e) {
                refused = refused.status() == 503 ? refused : e;
            }
        }
        throw refused;
    }

    @Override
    int tasks() {
        return sum(Run::tasks);
    }

    @Override
    int restarts() {
        return sum(Run::restarts);
    }

    private int sum(ToIntFunction<Run> figure) {
        return shares.values().stream().mapToInt(figure).sum();
    }

    @Override
    double rate() {
        return shares.values().stream().mapToDouble(Run::rate).sum();
    }

    @Override
    Worker.Progress progress() {
        return Worker.Progress.of(List.copyOf(shares.values()).stream().map(Run::progress).toList());
    }
}
