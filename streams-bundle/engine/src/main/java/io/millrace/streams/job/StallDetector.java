package io.millrace.streams.job;

import io.millrace.api.job.ThreadProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides from periodic samples whether a job has stopped making progress. Time that it spends idle or restoring never
 * counts. Pure, and not thread-safe.
 */
final class StallDetector {

    /** A job that repeats the same work looks idle or healthy for a moment in each round. */
    private static final long SETTLE_MILLIS = 10_000;

    enum Phase {
        /** Its {@code main} method has not started an application yet. */
        LAUNCHING,
        RUNNING,
        STOPPING,
        OTHER
    }

    sealed interface Stall {

        record NotStarted() implements Stall {}

        record NotStopped() implements Stall {}

        /** A thread has neither committed nor looked for input. */
        record Stuck(ThreadProgress thread) implements Stall {}

        /** The job has failed again and again, and has not recovered in between. */
        record Failing() implements Stall {}

        /** Records have waited without a commit. */
        record Uncommitted(long longestStepMillis) implements Stall {}
    }

    /** What has happened since the last commit of a partition's thread. It outlasts restarts and rebalances. */
    private static final class Wait {
        long totalMillis;
        long pendingMillis;
        long idleMillis;
        long absentMillis;
        long longestStepMillis;
        boolean isOverdue;
    }

    private final long timeoutMillis;
    private final long settleMillis;
    private final Map<String, Long> offsets = new HashMap<>();
    private final Map<String, Wait> waits = new HashMap<>();
    private long failures;
    /** Since the first failure that the job has not recovered from; negative if there is none. */
    private long failingMillis = -1;
    /** For how long the job has been running without a failure. */
    private long runningMillis;

    private boolean keepsFailing;
    private Phase phase = Phase.OTHER;
    private long phaseMillis;
    private boolean isStalled;

    /** @param failures the job's count of failures so far */
    StallDetector(long timeoutMillis, long failures) {
        this.timeoutMillis = timeoutMillis;
        this.settleMillis = Math.min(SETTLE_MILLIS, timeoutMillis);
        this.failures = failures;
    }

    /** @param elapsedMillis since the previous sample */
    Optional<Stall> observe(long elapsedMillis, Phase now, long failureCount, List<ThreadProgress> threads) {
        phaseMillis = (now == phase ? phaseMillis : 0) + elapsedMillis;
        phase = now;
        boolean isOverdue = phaseMillis >= timeoutMillis;
        Optional<Stall> stall = observeWork(elapsedMillis, now == Phase.RUNNING, failureCount, threads);
        // Its threads no longer report while they are being stopped, which is no recovery.
        if (now == Phase.STOPPING && (isStalled || isOverdue)) {
            stall = Optional.of(new Stall.NotStopped());
        } else if (now == Phase.LAUNCHING && isOverdue && stall.isEmpty()) {
            stall = Optional.of(new Stall.NotStarted());
        }
        isStalled = stall.isPresent();
        return stall;
    }

    private Optional<Stall> observeWork(
            long elapsedMillis, boolean isRunning, long failureCount, List<ThreadProgress> threads) {
        waits.values().forEach(wait -> wait.absentMillis += elapsedMillis);
        Optional<Stall> stuck = Optional.empty();
        boolean isProgressing = true;
        for (ThreadProgress thread : threads) {
            long sinceCommit = track(thread, elapsedMillis);
            if (Math.min(sinceCommit, thread.busyMillis()) >= limit(thread)) {
                stuck = Optional.of(new Stall.Stuck(thread));
            }
            isProgressing &= sinceCommit < settleMillis || (!thread.hasWork() && thread.busyMillis() < settleMillis);
        }
        trackFailures(elapsedMillis, isRunning, failureCount, isProgressing);
        return stuck.or(() -> keepsFailing ? Optional.of(new Stall.Failing()) : Optional.empty())
                .or(() -> waits.values().stream()
                        .filter(wait -> wait.isOverdue && wait.absentMillis < settleMillis)
                        .findFirst()
                        .map(wait -> new Stall.Uncommitted(wait.longestStepMillis)));
    }

    private long limit(ThreadProgress thread) {
        return timeoutMillis + thread.commitIntervalMillis();
    }

    /** Returns the time since the thread's last commit. */
    private long track(ThreadProgress thread, long elapsedMillis) {
        boolean hasCommitted = false;
        for (Map.Entry<String, Long> offset : thread.committed().entrySet()) {
            hasCommitted |= offset.getValue() >= 0
                    && !offset.getValue().equals(offsets.put(offset.getKey(), offset.getValue()));
        }
        long sinceCommit = 0;
        for (String partition : thread.committed().keySet()) {
            if (hasCommitted) {
                waits.remove(partition);
                continue;
            }
            Wait wait = waits.computeIfAbsent(partition, _ -> new Wait());
            wait.totalMillis += elapsedMillis;
            wait.absentMillis = 0;
            wait.idleMillis = thread.hasWork() ? 0 : wait.idleMillis + elapsedMillis;
            if (thread.hasWork()) {
                wait.pendingMillis += elapsedMillis;
                wait.longestStepMillis = Math.max(wait.longestStepMillis, thread.busyMillis());
            } else if (wait.idleMillis >= settleMillis) {
                wait.pendingMillis = 0;
                wait.longestStepMillis = 0;
            }
            wait.isOverdue = wait.pendingMillis >= limit(thread);
            sinceCommit = Math.max(sinceCommit, wait.totalMillis);
        }
        return sinceCommit;
    }

    private void trackFailures(long elapsedMillis, boolean isRunning, long failureCount, boolean isProgressing) {
        boolean hasFailed = failureCount != failures;
        failures = failureCount;
        runningMillis = isRunning && !hasFailed ? runningMillis + elapsedMillis : 0;
        if (runningMillis >= settleMillis && isProgressing) {
            failingMillis = -1;
            keepsFailing = false;
        } else if (failingMillis >= 0) {
            failingMillis += elapsedMillis;
            // Only another failure raises it, so a long restoration after a failure does not.
            keepsFailing |= hasFailed && failingMillis >= timeoutMillis;
        } else if (hasFailed) {
            failingMillis = 0;
        }
    }
}
