package io.millrace.streams.job;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.job.ThreadProgress;
import io.millrace.streams.job.StallDetector.Phase;
import io.millrace.streams.job.StallDetector.Stall;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Samples the jobs of this node every second, and tells each {@link Job} whether it is stalled, here or elsewhere. */
final class StallMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);
    private static final String TIMEOUT = "stall.timeout.ms";
    private static final long INTERVAL_MILLIS = 1_000;

    /** For each node, one line {@code JOB_NAME DESCRIPTION} per stalled job. */
    private static final String STALLS = "job-stalls";

    /** The other states already say why nothing happens. */
    private static final Set<JobState> WATCHED =
            EnumSet.of(JobState.STARTING, JobState.RESTORING, JobState.RUNNING, JobState.RESTARTING);

    private static final Pattern PLATFORM_CLASS = Pattern.compile("(javax?|jdk|sun|org\\.apache\\.kafka|org\\.rocksdb"
            + "|io\\.millrace\\.(api|broker|hosted|kernel|remote|streams))\\..*");

    private final Jobs jobs;
    private final Cluster cluster;
    private final IntSupplier nodeId;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Only the monitor's thread uses it. Weak, so that it never keeps a removed plugin in memory. */
    private Map<Run, StallDetector> detectors = Map.of();

    private StallMonitor(Jobs jobs, Cluster cluster, IntSupplier nodeId) {
        this.jobs = jobs;
        this.cluster = cluster;
        this.nodeId = nodeId;
    }

    static StallMonitor start(Jobs jobs, Cluster cluster, IntSupplier nodeId) {
        StallMonitor monitor = new StallMonitor(jobs, cluster, nodeId);
        Thread.ofVirtual().name("jobs-stall-monitor").start(monitor::run);
        return monitor;
    }

    /** @throws IllegalArgumentException if the job's setting is invalid */
    static long timeoutMillis(JobSpec spec) {
        return JobRun.number(spec, TIMEOUT, 60_000, 3 * INTERVAL_MILLIS, Integer.MAX_VALUE);
    }

    private void run() {
        try {
            while (!closed.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    sampleAll();
                } catch (RuntimeException | OutOfMemoryError e) {
                    LOG.warn("cannot check or share the progress of the jobs, will retry: {}", e.toString());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sampleAll() {
        Map<Run, StallDetector> current = new WeakHashMap<>();
        Map<String, String> stalls = new TreeMap<>();
        Map<String, String> elsewhere = ofOtherNodes();
        for (Job job : jobs.list()) {
            String name = job.spec().name();
            Run run = job.run();
            JobState state = run == null ? JobState.STOPPED : run.status().state();
            if (run != null && (WATCHED.contains(state) || job.isStopping(run))) {
                long failures = job.counters().failures();
                StallDetector detector = detectors.containsKey(run)
                        ? detectors.get(run)
                        : new StallDetector(timeoutMillis(job.spec()), failures);
                current.put(run, detector);
                // Not the measured time, so that a pause of the whole process does not count.
                detector.observe(INTERVAL_MILLIS, phase(job, run, state), failures, run.threads())
                        .ifPresent(stall -> stalls.put(name, job.secrets().mask(describe(stall, job))));
            }
            if (stalls.containsKey(name) && !job.isStalled()) {
                LOG.warn("job {}: {}", name, stalls.get(name));
            }
            job.setStall(stalls.getOrDefault(name, elsewhere.get(name)));
        }
        detectors = current;
        if (cluster.isShared()) {
            publish(stalls);
        }
    }

    private static Phase phase(Job job, Run run, JobState state) {
        if (job.isStopping(run)) {
            return Phase.STOPPING;
        }
        if (run instanceof MainRun main && main.isLaunching()) {
            return Phase.LAUNCHING;
        }
        return state == JobState.RUNNING ? Phase.RUNNING : Phase.OTHER;
    }

    private static String describe(Stall stall, Job job) {
        return "no progress for more than " + timeoutMillis(job.spec()) / 1000 + " s: "
                + switch (stall) {
                    case Stall.NotStarted() ->
                        "main() has not started KafkaStreams; see the log for what it waits for, or raise " + TIMEOUT;
                    case Stall.NotStopped() ->
                        "it is being stopped and has not ended; fix what its running step waits for";
                    case Stall.Stuck(ThreadProgress thread) ->
                        "a step is stuck" + place(thread.stack().get()) + "; fix what it waits for and restart the"
                                + " job, or raise " + TIMEOUT + " if the step needs that long";
                    case Stall.Failing() ->
                        "it keeps failing and restarting; fix the cause, or skip the record with an exception"
                                + " handler. The last failure: "
                                + job.counters().lastFailure();
                    case Stall.Uncommitted(long stepMillis) ->
                        "nothing is committed although records wait"
                                + (stepMillis < 2 * INTERVAL_MILLIS
                                        ? "; check that its partitions are online, and see the log for aborted"
                                                + " transactions"
                                        : ", and a step takes " + stepMillis / 1000 + " s or more; raise"
                                                + " transaction.timeout.ms and max.poll.interval.ms above the"
                                                + " step's time, or its work is aborted and repeated");
                };
    }

    /** Names the innermost frame of the job's own code, and what that calls. */
    private static String place(List<StackTraceElement> stack) {
        int own = IntStream.range(0, stack.size())
                .filter(i ->
                        !PLATFORM_CLASS.matcher(stack.get(i).getClassName()).matches())
                .findFirst()
                .orElse(0);
        return stack.isEmpty()
                ? ""
                : " in " + name(stack.get(own)) + (own == 0 ? "" : ", which calls " + name(stack.get(own - 1)));
    }

    private static String name(StackTraceElement frame) {
        return frame.getClassName() + "." + frame.getMethodName()
                + (frame.getLineNumber() > 0 ? ":" + frame.getLineNumber() : "");
    }

    /** A description may change with every sample, so it is stored only when a job's stall begins or ends. */
    private void publish(Map<String, String> stalls) {
        int node = nodeId.getAsInt();
        if (node >= 0 && !published(node).keySet().equals(stalls.keySet())) {
            String text = stalls.entrySet().stream()
                    .map(stall -> stall.getKey() + " " + stall.getValue().replaceAll("\\R", " "))
                    .collect(Collectors.joining("\n"));
            cluster.put(STALLS, Integer.toString(node), text.isEmpty() ? null : text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Map<String, String> published(int node) {
        byte[] value = cluster.values(STALLS).getOrDefault(Integer.toString(node), new byte[0]);
        return new String(value, StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(fields -> fields[0], fields -> fields[1]));
    }

    private Map<String, String> ofOtherNodes() {
        Map<String, String> stalls = new HashMap<>();
        for (ClusterNode node : cluster.isShared() ? cluster.nodes() : List.<ClusterNode>of()) {
            if (node.live() && node.id() != nodeId.getAsInt()) {
                published(node.id()).forEach((job, text) -> stalls.put(job, "on node " + node.id() + ", " + text));
            }
        }
        return stalls;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
