package io.millrace.streams.heap;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the job that fills the heap. The JVM cannot attribute memory to a job, so the policy stops one job after the
 * other and measures what each releases. Memory in static fields is not released. If such memory grows, the policy fails
 * the job that allocates most, and revokes that if the growth continues. Not thread-safe.
 */
final class HeapPolicy {

    /** The share of the heap that live objects may take, in percent. */
    private static final int LIMIT = 70;

    /** From this share on, there is no room to wait for a second measurement. */
    private static final int CRITICAL = 80;

    /** The growth after which the heap is examined again. */
    private static final int STEP = 4;

    /** A job that holds this share is the cause. It is above the budget for state. */
    private static final int EXCESSIVE = 33;

    /** What the policy does to the node. All jobs are paused meanwhile. */
    interface Node {

        /** Collects all garbage, and returns the size of the live objects. */
        long liveBytes();

        /** Returns the running jobs. The one that has allocated most comes first. */
        List<String> jobs();

        /** Whether the job runs a user's code, which may keep memory in static fields. */
        default boolean hasUserCode(String job) {
            return true;
        }

        /** Stops a job, and waits until it has stopped. */
        void stop(String job);

        /** Keeps a stopped job from running. */
        void fail(String job, String reason);

        /** Lets a stopped or failed job start again. */
        void release(String job);
    }

    private final long maxBytes;

    /** The size of live objects from which the jobs are examined. */
    private long examineAt;

    /** The occupancy, including garbage, from which {@link #check} is needed. */
    private long checkAt;

    /** The live bytes that remained with all jobs stopped, at the last examination. Negative if there was none. */
    private long unexplained = -1;

    /** The job that was failed without proof. Null if there is none. */
    private String suspect;

    /** The former suspects, without which the heap continued to grow. */
    private final Set<String> cleared = new HashSet<>();

    HeapPolicy(long maxBytes) {
        this.maxBytes = maxBytes;
        this.examineAt = percent(LIMIT);
        this.checkAt = examineAt;
    }

    private long percent(int share) {
        return maxBytes / 100 * share;
    }

    /** @param usedBytes the occupancy of the old generation, including garbage */
    boolean needsCheck(long usedBytes) {
        boolean hasRecovered = unexplained >= 0 && usedBytes < unexplained - percent(4 * STEP);
        return usedBytes >= checkAt || hasRecovered;
    }

    void check(Node node) {
        long live = node.liveBytes();
        if (live < unexplained - percent(STEP)) {
            // The memory was released without the suspect's help, or its plugin was replaced.
            forgetSuspects(node);
        }
        if (live >= examineAt) {
            live -= examine(node, live);
            examineAt = Math.max(percent(LIMIT), live + percent(STEP));
        }
        checkAt = Math.max(examineAt, live + percent(STEP));
    }

    private void forgetSuspects(Node node) {
        if (suspect != null) {
            node.release(suspect);
        }
        suspect = null;
        cleared.clear();
        unexplained = -1;
        examineAt = percent(LIMIT);
    }

    /** Returns the bytes that are released for good, because their job has failed. */
    private long examine(Node node, long live) {
        Map<String, Long> held = new LinkedHashMap<>();
        long remaining = live;
        for (String job : node.jobs()) {
            node.stop(job);
            long before = remaining;
            remaining = node.liveBytes();
            held.put(job, before - remaining);
            if (before - remaining >= percent(EXCESSIVE)) {
                break;
            }
        }
        Optional<Map.Entry<String, Long>> largest = held.entrySet().stream().max(Map.Entry.comparingByValue());
        String failed;
        if (largest.isPresent() && (largest.get().getValue() >= percent(EXCESSIVE) || live - remaining >= remaining)) {
            failed = largest.get().getKey();
            node.fail(
                    failed,
                    "it held " + megabytes(held.get(failed)) + " when " + usage(live) + "; keep less in memory, use"
                            + " persistent stores, or raise -Xmx in MILLRACE_OPTS, and restart the job");
        } else {
            failed = chooseSuspect(node, List.copyOf(held.keySet()), live, remaining);
        }
        held.keySet().stream().filter(job -> !job.equals(failed)).forEach(node::release);
        return held.getOrDefault(failed, 0L);
    }

    /** Returns the job that was failed, or null. */
    private String chooseSuspect(Node node, List<String> jobs, long live, long remaining) {
        boolean isGrowing = unexplained < 0 ? live >= percent(CRITICAL) : remaining >= unexplained + percent(STEP) / 2;
        if (isGrowing || unexplained < 0) {
            unexplained = remaining;
        }
        if (!isGrowing) {
            return null;
        }
        if (suspect != null) {
            cleared.add(suspect);
            node.release(suspect);
        }
        suspect = jobs.stream()
                .filter(job -> !cleared.contains(job) && node.hasUserCode(job))
                .findFirst()
                .orElse(null);
        if (suspect != null) {
            node.fail(
                    suspect,
                    "it is the most likely reason why " + usage(live) + "; stopping it did not release the memory, so"
                            + " check its static fields, and update its plugin or restart the node");
        }
        return suspect;
    }

    private String usage(long live) {
        return megabytes(live) + " of the heap's " + megabytes(maxBytes) + " were in use";
    }

    private static String megabytes(long bytes) {
        return (bytes >> 20) + " MB";
    }
}
