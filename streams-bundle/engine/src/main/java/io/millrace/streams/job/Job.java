package io.millrace.streams.job;

import io.millrace.api.plugin.Plugin;
import io.millrace.streams.flow.Application.Recovery;
import java.util.Map;
import java.util.function.Function;

/** A job that somebody asked for, whether it can run now or not. Changed under the lock of {@link Jobs}, looked at by anyone. */
final class Job {

    private final JobSpec spec;
    private final JobSecrets secrets;
    private final boolean fromFile;
    private final JobCounters counters;
    private final String assignedAs;
    private final Function<Throwable, Recovery> recovery;
    private volatile Run run;
    private volatile Run stopping;
    private volatile Plugin plugin;
    /** Why it makes no progress, on this node or another; else null. */
    private volatile String stall;
    private volatile Run.Status idle = new Run.Status(JobState.STARTING, "");

    Job(JobSpec spec, boolean fromFile) {
        this(spec, fromFile, new JobCounters(), spec.name(), _ -> Recovery.BACK_OFF);
    }

    private Job(JobSpec spec, boolean fromFile, JobCounters counters, String assignedAs, Function<Throwable, Recovery> recovery) {
        this.spec = spec;
        this.secrets = new JobSecrets(spec);
        this.fromFile = fromFile;
        this.counters = counters;
        this.assignedAs = assignedAs;
        this.recovery = recovery;
    }

    /** Returns a job for one application of this job's {@code main} method. It shares this job's counters and shard assignment. */
    Job application(String id, Function<Throwable, Recovery> handler) {
        return new Job(new JobSpec(id, spec.job(), Map.of()), fromFile, counters, assignedAs, handler);
    }

    /** The name under which the cluster assigns its shards. */
    String assignedAs() {
        return assignedAs;
    }

    /** Makes a run of this job recover from failures as the job wants. */
    <R extends Run> R supervised(R created) {
        created.recovery = recovery;
        created.owner = assignedAs;
        return created;
    }

    void runs(Run run, Plugin plugin) {
        this.run = run;
        this.plugin = plugin;
    }

    void idle(JobState state, String detail) {
        idle = new Run.Status(state, detail);
        stall = null;
        run = null;
        stopping = null;
        plugin = null;
    }

    JobSpec spec() {
        return spec;
    }

    JobSecrets secrets() {
        return secrets;
    }

    /** Whether a file of the node's {@code etc} folder asked for it, rather than a REST call. */
    boolean isFromFile() {
        return fromFile;
    }

    JobCounters counters() {
        return counters;
    }

    /** Null if it does not run. */
    Run run() {
        return run;
    }

    /** Null if it does not run. */
    Plugin plugin() {
        return plugin;
    }

    /** Blocks until its run has ended. */
    void stop() throws InterruptedException {
        stopping = run;
        stopping.stop();
    }

    boolean isStopping(Run candidate) {
        return candidate == stopping;
    }

    void setStall(String description) {
        stall = description;
    }

    boolean isStalled() {
        return stall != null;
    }

    Run.Status status() {
        Run now = run;
        Run.Status status = now == null ? idle : now.status();
        String why = stall;
        return new Run.Status(status.state(), why == null || status.state() == JobState.FAILED ? secrets.mask(status.detail()) : why);
    }
}
