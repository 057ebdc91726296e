package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.job.ProgramHost;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.StreamJob;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.flow.MainHost;
import io.millrace.streams.local.LocalCheckpoints;
import io.millrace.streams.plan.PlanBuilder;
import io.millrace.streams.shard.Shard;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the {@link Run} for a job specification.
 *
 * @param hosts the hosts of programs written for other engines, such as Kafka Streams
 */
record RunFactory(
        List<ProgramHost> hosts,
        Broker broker,
        LocalLogs logs,
        ShardPlacement placement,
        LocalCheckpoints checkpoints,
        ApplicationIds applicationIds) {

    private static final Logger LOG = LoggerFactory.getLogger(RunFactory.class);

    /** @param provided the plugin's job classes, by the name that job specifications use */
    Definition define(JobSpec spec, Plugin plugin, Map<String, String> provided) throws PluginException {
        if (spec.main().isPresent()) {
            launcher(spec, plugin);
            return new Definition.Main(Map.of());
        }
        String className = provided.get(spec.job());
        if (className == null) {
            throw new PluginException("plugin " + plugin.name() + " " + plugin.version() + " does not provide the job "
                    + spec.job() + ", which " + spec.name() + " runs; it provides " + provided.keySet());
        }
        for (ProgramHost host : hosts) {
            if (className.equals(host.programs(plugin).get(spec.job()))) {
                Map<String, String> config = new HashMap<>(spec.config());
                Map<String, String> client = new HashMap<>(broker.clientSettings("Job:" + spec.name()));
                String bootstrapServers = client.remove("bootstrap.servers");
                config.putAll(client);
                return new Definition.Hosted(host.define(plugin, className, spec.name(), config, bootstrapServers));
            }
        }
        try (var _ = PluginScope.of(plugin)) {
            return new Definition.Planned(PlanBuilder.of(
                    (StreamJob) plugin.load(className).getConstructor().newInstance(), spec.config()));
        } catch (Exception | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException wrapped && wrapped.getCause() != null
                    ? wrapped.getCause()
                    : e;
            throw new PluginException(
                    "job " + spec.name() + " (" + className + " of plugin " + plugin.name() + ") cannot be defined: "
                            + (cause.getMessage() == null ? cause.toString() : cause.getMessage()),
                    cause);
        }
    }

    private MainHost.Launcher launcher(JobSpec spec, Plugin plugin) throws PluginException {
        for (ProgramHost host : hosts) {
            if (host instanceof MainHost mainHost) {
                return mainHost.defineMain(
                        plugin,
                        spec.main().orElseThrow(),
                        spec.name(),
                        spec.config(),
                        broker.clientSettings("Job:" + spec.name()));
            }
        }
        throw new PluginException("job " + spec.name() + " cannot run, because this installation lacks Kafka Streams");
    }

    /** @param mode how this node runs jobs */
    Run create(Job job, Plugin plugin, Map<String, String> provided, ShardPlacement.Mode mode) throws PluginException {
        JobSpec spec = job.spec();
        try {
            StallMonitor.timeoutMillis(spec);
        } catch (IllegalArgumentException e) {
            throw new PluginException(e.getMessage(), e);
        }
        if (spec.main().isPresent()) {
            JobPrincipal principal = new JobPrincipal(spec.name());
            RunFactory bound = new RunFactory(
                    hosts, principal.bind(broker), principal.bind(logs), placement, checkpoints, applicationIds);
            return new MainRun(job, launcher(spec, plugin), bound, mode);
        }
        try {
            applicationIds.reserve(spec.name(), spec.name());
        } catch (IllegalStateException e) {
            throw new PluginException(
                    "job " + spec.name() + " cannot run, because its name is its application.id: " + e.getMessage(), e);
        }
        try {
            return create(job, plugin.classLoader(), define(spec, plugin, provided), mode);
        } catch (IllegalArgumentException e) {
            applicationIds.release(spec.name(), spec.name());
            throw new PluginException(e.getMessage(), e);
        } catch (PluginException | RuntimeException e) {
            applicationIds.release(spec.name(), spec.name());
            throw e;
        }
    }

    /** @throws IllegalArgumentException if a setting of the engine is invalid */
    Run create(Job job, ClassLoader loader, Definition definition, ShardPlacement.Mode mode) {
        JobSpec spec = job.spec();
        return switch (definition) {
            case Definition.Main _ -> throw new IllegalStateException("a main method is not a topology");
            case Definition.Planned dsl -> {
                // Tasks of a DSL job check each other's progress, so they must all run on one node.
                Flow flow = new DslFlow(spec.name(), dsl.plan());
                yield create(job, loader, definition, mode, flow, _ -> flow);
            }
            case Definition.Hosted hosted -> {
                Optional<Flow> flow =
                        hosted.program() instanceof FlowProgram program ? program.flow() : Optional.empty();
                if (flow.isEmpty()) {
                    if (!(hosted.program() instanceof FlowProgram program && program.needsLocalState())) {
                        deleteLocalState(spec, mode);
                    }
                    yield job.supervised(new HostedRun(spec, hosted.program(), broker, logs, job.counters()));
                }
                yield create(
                        job,
                        loader,
                        definition,
                        mode,
                        flow.get(),
                        shard -> shard.isAll() ? flow.get() : ((FlowProgram) hosted.program()).flow(shard.number()));
            }
        };
    }

    private Run create(
            Job job,
            ClassLoader loader,
            Definition definition,
            ShardPlacement.Mode mode,
            Flow flow,
            Function<Shard, Flow> flows) {
        boolean distributed = mode == ShardPlacement.Mode.SHARDED;
        JobSpec spec = effectiveSpec(job.spec(), definition);
        Function<Shard, JobRun> shardFactory = shard -> job.supervised(new JobRun(
                spec,
                definition,
                flows.apply(shard),
                loader,
                broker,
                logs,
                job.counters(),
                shard,
                distributed || broker.isForeign(),
                checkpoints));
        // Always created, because the constructor validates the configuration.
        JobRun unsharded = shardFactory.apply(Shard.ALL);
        boolean sharded = definition instanceof Definition.Hosted;
        return distributed
                ? new ShardedRun(
                        job.spec(),
                        job.counters(),
                        definition,
                        flow,
                        logs,
                        () -> placement.assignedShards(job.assignedAs(), sharded),
                        placement.incomingShards(job.assignedAs()),
                        shardFactory)
                : unsharded;
    }

    private static JobSpec effectiveSpec(JobSpec spec, Definition definition) {
        return definition instanceof Definition.Hosted(FlowProgram program)
                ? new JobSpec(spec.name(), spec.job(), program.effectiveConfig(spec.config()))
                : spec;
    }

    /** Deletes the job's local state. It may be stale, because other nodes may have run the tasks since. */
    private void deleteLocalState(JobSpec spec, ShardPlacement.Mode mode) {
        if (mode == ShardPlacement.Mode.SHARDED) {
            try {
                hosts.forEach(host -> host.forget(spec.name()));
            } catch (IllegalStateException e) {
                LOG.error("{}", e.getMessage(), e);
            }
        }
    }
}
