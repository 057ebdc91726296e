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
import io.millrace.streams.place.Share;
import io.millrace.streams.plan.PlanBuilder;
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
record RunMaker(List<ProgramHost> hosts, Broker broker, LocalLogs logs, Placement placement) {

    private static final Logger LOG = LoggerFactory.getLogger(RunMaker.class);

    /** @param provided the plugin's job classes, by the name that job specifications use */
    Definition define(JobSpec spec, Plugin plugin, Map<String, String> provided) throws PluginException {
        String className = provided.get(spec.job());
        if (className == null) {
            throw new PluginException("plugin " + plugin.name() + " " + plugin.version() + " does not provide the job " + spec.job()
                    + ", which " + spec.name() + " runs; it provides " + provided.keySet());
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
            return new Definition.Planned(PlanBuilder.of((StreamJob) plugin.load(className).getConstructor().newInstance(), spec.config()));
        } catch (Exception | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException wrapped && wrapped.getCause() != null ? wrapped.getCause() : e;
            throw new PluginException("job " + spec.name() + " (" + className + " of plugin " + plugin.name() + ") cannot be defined: "
                    + (cause.getMessage() == null ? cause.toString() : cause.getMessage()), cause);
        }
    }

    /** @param mode how this node runs jobs */
    Run make(Job job, Plugin plugin, Map<String, String> provided, Placement.Part part) throws PluginException {
        JobSpec spec = job.spec();
        try {
            Definition definition = define(spec, plugin, provided);
            return switch (definition) {
                case Definition.Planned own -> {
                    // Tasks of a DSL job check each other's progress, so they must all run on one node.
                    Flow flow = new PlannedFlow(spec.name(), own.plan());
                    yield make(job, plugin, definition, part, flow, _ -> flow);
                }
                case Definition.Hosted hosted -> {
                    Optional<Flow> flow = hosted.program() instanceof FlowProgram program ? program.flow() : Optional.empty();
                    if (flow.isEmpty()) {
                        forget(spec, part);
                        yield new HostedRun(spec, hosted.program(), logs, job.counters());
                    }
                    yield make(job, plugin, definition, part, flow.get(), share -> share.isAll() ? flow.get() : ((FlowProgram) hosted.program()).flow(share.number()));
                }
            };
        } catch (IllegalArgumentException e) {
            throw new PluginException(e.getMessage(), e);
        }
    }

    private Run make(Job job, Plugin plugin, Definition definition, Placement.Part part, Flow flow, Function<Share, Flow> flows) {
        boolean together = part == Placement.Part.SHARES;
        Function<Share, JobRun> maker = share -> new JobRun(job.spec(), definition, flows.apply(share), plugin.classLoader(), broker, logs, job.counters(), share,
                together || broker.isForeign());
        // Always created, because the constructor validates the configuration.
        JobRun all = maker.apply(Share.ALL);
        boolean divided = definition instanceof Definition.Hosted;
        return together ? new SpreadRun(job.spec(), job.counters(), definition, flow, logs, () -> placement.own(job.spec().name(), divided), maker) : all;
    }

    /** Deletes the job's local state. It may be stale, because other nodes may have run the tasks since. */
    private void forget(JobSpec spec, Placement.Part part) {
        if (part == Placement.Part.SHARES) {
            try {
                hosts.forEach(host -> host.forget(spec.name()));
            } catch (IllegalStateException e) {
                LOG.error("{}", e.getMessage(), e);
            }
        }
    }
}
