package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.job.ProgramHost;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginHost;
import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.StreamJob;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.flow.MainSpec;
import io.millrace.streams.job.ShardPlacement.Mode;
import io.millrace.streams.local.LocalCheckpoints;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All jobs of the node, and what each needs to run: its plugin, the broker. Changes are serial; looking is not blocked by them.
 */
final class Jobs implements PluginHost, HealthCheck {

    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
    private static final Duration HEALTHY_WITHIN = Duration.ofSeconds(30);

    private final Map<String, Job> jobs = new ConcurrentSkipListMap<>();
    /** Class names by {@link StreamJob#name} or as their host calls them, for each plugin that has some. */
    private final Map<Plugin, Map<String, String>> plugins = new IdentityHashMap<>();
    /** All plugins, including those without jobs. */
    private final Set<Plugin> installed = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<ProgramHost> hosts;
    private final Map<String, FlowHost> builtIn = new HashMap<>();
    private final ApplicationIds applicationIds = new ApplicationIds();
    /** Null as long as there is no broker, as the placement is. */
    private RunFactory maker;
    private ShardPlacement placement;
    private Mode part = Mode.NONE;

    /** @param hosts of programs that are written for other engines */
    Jobs(List<ProgramHost> hosts) {
        this.hosts = hosts;
    }

    synchronized void brokerArrived(Broker arrived, LocalLogs local, ShardPlacement places, LocalCheckpoints checkpoints) {
        placement = places;
        maker = new RunFactory(hosts, arrived, local, places, checkpoints, applicationIds);
        part = places.mode(Mode.NONE);
        jobs.values().forEach(this::startIfPossible);
    }

    /** Who does what of the jobs may have changed. Blocks until jobs have stopped that are not to go on here as they were. */
    synchronized void clusterChanged() {
        if (maker == null) {
            return;
        }
        Mode now = placement.mode(part);
        if (now == part) {
            jobs.values().stream().map(Job::run).filter(Objects::nonNull).forEach(Run::placesChanged);
            return;
        }
        LOG.info(switch (now) {
            case NONE -> "stopping jobs on this node: " + placement.idleReason();
            case STANDALONE -> "all jobs now run on this node";
            case SHARDED -> "jobs are now distributed across the cluster's nodes";
        });
        part = now;
        if (now == Mode.NONE) {
            jobs.values().stream().map(Job::run).filter(Objects::nonNull).forEach(Run::abandon);
        }
        endSoon(jobs.values());
        for (Job job : jobs.values()) {
            halt(job, "");
            startIfPossible(job);
        }
    }

    synchronized void brokerLeft() {
        maker = null;
        placement = null;
        part = Mode.NONE;
        endSoon(jobs.values());
        for (Job job : jobs.values()) {
            halt(job, "waits for the broker");
        }
    }

    synchronized void hostArrived(FlowHost host) {
        builtIn.put(host.kind(), host);
        jobs.values().forEach(this::startIfPossible);
    }

    synchronized void hostLeft(FlowHost host) {
        builtIn.remove(host.kind());
        List<Job> its = jobs.values().stream().filter(job -> job.spec().job().equals(host.kind())).toList();
        endSoon(its);
        its.forEach(job -> halt(job, "waits for " + host.kind()));
    }

    /** @throws IllegalStateException if there is one of that name */
    synchronized void add(JobSpec spec, boolean fromFile) {
        if (jobs.containsKey(spec.name())) {
            throw new IllegalStateException("job " + spec.name() + " already exists; delete it first or choose another name");
        }
        Job job = new Job(spec, fromFile);
        jobs.put(spec.name(), job);
        startIfPossible(job);
    }

    synchronized void remove(String name) {
        Job job = jobs.get(name);
        if (job != null) {
            halt(job, "deleted");
            jobs.remove(name);
        }
    }

    synchronized void restart(String name) {
        Job job = jobs.get(name);
        halt(job, "restarts");
        startIfPossible(job);
    }

    Collection<Job> list() {
        return jobs.values();
    }

    Optional<Job> get(String name) {
        return Optional.ofNullable(jobs.get(name));
    }

    private void startIfPossible(Job job) {
        startIfPossible(job, Plugin::current);
    }

    /** @param version selects among the versions of the plugin that a job with a {@code main} method names */
    private void startIfPossible(Job job, Predicate<Plugin> version) {
        if (job.run() != null) {
            return;
        }
        if (maker == null) {
            job.idle(JobState.WAITING, "waits for the broker");
            return;
        }
        if (part == Mode.NONE) {
            job.idle(JobState.ELSEWHERE, placement.idleReason());
            return;
        }
        if (job.spec().isBuiltIn()) {
            startBuiltIn(job);
            return;
        }
        Optional<String> named = job.spec().main().map(MainSpec::plugin);
        Plugin plugin = named.isEmpty() ? provider(job.spec().job())
                : installed.stream().filter(one -> one.name().equals(named.get()) && version.test(one)).findFirst().orElse(null);
        if (plugin == null) {
            job.idle(JobState.WAITING, named.map(name -> "waits for the plugin " + name).orElseGet(() -> MissingJobClass.describe(job.spec().job(), installed)));
            return;
        }
        job.idle(JobState.STARTING, "");
        try {
            Run run = maker.create(job, plugin, plugins.get(plugin), part);
            run.start();
            job.runs(run, plugin);
        } catch (PluginException e) {
            LOG.error("{}", e.getMessage(), e);
            job.idle(JobState.FAILED, e.getMessage());
        }
    }

    private void startBuiltIn(Job job) {
        FlowHost host = builtIn.get(job.spec().job());
        if (host == null) {
            job.idle(JobState.WAITING, "waits for " + job.spec().job());
            return;
        }
        job.idle(JobState.STARTING, "");
        try {
            Definition definition = new Definition.Hosted(host.define(job.spec().name(), job.spec().config()));
            Run run = maker.create(job, host.getClass().getClassLoader(), definition, part);
            run.start();
            job.runs(run, null);
        } catch (IllegalArgumentException e) {
            LOG.error("job {} cannot be defined: {}", job.spec().name(), e.getMessage(), e);
            job.idle(JobState.FAILED, e.getMessage());
        }
    }

    private Plugin provider(String job) {
        for (Map.Entry<Plugin, Map<String, String>> plugin : plugins.entrySet()) {
            if (plugin.getValue().containsKey(job)) {
                return plugin.getKey();
            }
        }
        return null;
    }

    /** So that they stop at the same time, and not one after the other. */
    private static void endSoon(Collection<Job> all) {
        all.stream().map(Job::run).filter(Objects::nonNull).forEach(Run::endSoon);
    }

    private void halt(Job job, String why) {
        Run run = job.run();
        if (run != null) {
            try {
                job.stop();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            applicationIds.release(job.spec().name(), job.spec().name());
        }
        job.idle(JobState.WAITING, why);
    }

    @Override
    public String name() {
        return "streams";
    }

    @Override
    public synchronized void arrived(Plugin plugin) {
        installed.add(plugin);
        try {
            index(plugin);
            jobs.values().forEach(this::startIfPossible);
        } catch (PluginException e) {
            LOG.error("{}", e.getMessage(), e);
        }
    }

    private boolean index(Plugin plugin) throws PluginException {
        if (!plugins.containsKey(plugin)) {
            Map<String, String> provided = provided(plugin);
            if (!provided.isEmpty()) {
                plugins.put(plugin, provided);
            }
        }
        return plugins.containsKey(plugin);
    }

    private Map<String, String> provided(Plugin plugin) throws PluginException {
        Map<String, String> provided = new LinkedHashMap<>();
        hosts.forEach(host -> provided.putAll(host.programs(plugin)));
        for (String className : plugin.providers(StreamJob.class.getName())) {
            try (var _ = PluginScope.of(plugin)) {
                provided.put(((StreamJob) plugin.load(className).getConstructor().newInstance()).name(), className);
            } catch (Exception | LinkageError e) {
                throw new PluginException("plugin " + plugin.name() + ": its job class " + className + " cannot be used: " + e
                        + "; it must be public and have a public no-argument constructor", e);
            }
        }
        return provided;
    }

    private List<Job> running(Plugin plugin) {
        return jobs.values().stream().filter(job -> job.plugin() == plugin).toList();
    }

    @Override
    public synchronized void validate(Plugin current, Plugin candidate) throws PluginException {
        Map<String, String> provided = provided(candidate);
        for (Job job : running(current)) {
            Optional<String> problem = job.run().definition().problem(maker.define(job.spec(), candidate, provided));
            if (problem.isPresent()) {
                throw new PluginException("job " + job.spec().name() + " cannot resume with plugin " + candidate.name() + " " + candidate.version() + ": "
                        + problem.get() + "; start the new version under another job name");
            }
        }
    }

    @Override
    public synchronized void handOver(Plugin current, Plugin candidate) throws PluginException {
        List<Job> moving = running(current);
        index(candidate);
        Map<Job, Definition> previous = new HashMap<>();
        moving.forEach(job -> previous.put(job, job.run().definition()));
        try {
            endSoon(moving);
            for (Job job : moving) {
                halt(job, "switching to version " + candidate.version() + " of its plugin");
                Run run = maker.create(job, candidate, plugins.get(candidate), part);
                run.succeed(previous.get(job));
                job.runs(run, candidate);
                run.start();
            }
            for (Job job : moving) {
                Optional<String> problem = job.run().awaitHealthy(HEALTHY_WITHIN);
                if (problem.isPresent()) {
                    throw new PluginException("job " + job.spec().name() + " is not healthy with plugin " + candidate.name() + " "
                            + candidate.version() + ": " + problem.get());
                }
            }
        } catch (PluginException | InterruptedException e) {
            plugins.remove(candidate);
            endSoon(moving);
            for (Job job : moving) {
                halt(job, "rolling back to the previous plugin version");
                // It counts as current again only after this call.
                startIfPossible(job, plugin -> plugin == current);
            }
            if (e instanceof PluginException failed) {
                throw failed;
            }
            Thread.currentThread().interrupt();
            throw new PluginException("interrupted while switching jobs to plugin " + candidate.name() + " " + candidate.version(), e);
        }
        plugins.remove(current);
        installed.remove(current);
        installed.add(candidate);
        // Jobs that waited for something only the new version provides.
        jobs.values().forEach(this::startIfPossible);
    }

    @Override
    public synchronized void withdraw(Plugin plugin) {
        plugins.remove(plugin);
        installed.remove(plugin);
        endSoon(running(plugin));
        for (Job job : running(plugin)) {
            halt(job, "waits for a plugin that provides the job " + job.spec().job());
            startIfPossible(job);
        }
    }

    @Override
    public List<Finding> findings() {
        return jobs.values().stream().map(job -> new Finding("job", job.spec().name(), switch (job.status().state()) {
            case RUNNING, ELSEWHERE -> job.isStalled() ? State.DEGRADED : State.OK;
            case STARTING, RESTORING, WAITING -> job.isStalled() ? State.DEGRADED : State.STARTING;
            case RESTARTING, STOPPED -> State.DEGRADED;
            case FAILED -> State.FAILED;
        }, job.status().detail())).toList();
    }
}
