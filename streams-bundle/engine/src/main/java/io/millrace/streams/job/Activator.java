package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.job.ProgramHost;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.plugin.PluginHost;
import io.millrace.streams.flow.BuiltInJobs;
import io.millrace.streams.flow.FlowHost;
import io.millrace.streams.local.LocalCheckpoints;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the job files, then lets jobs run while the broker and their plugins are there. */
public final class Activator implements BundleActivator {

    private static final Logger LOG = LoggerFactory.getLogger(Activator.class);

    private Jobs jobs;
    private Thread checkpointCleanup;
    private ServiceTracker<Broker, ClusterWatcher> brokers;
    private ServiceTracker<FlowHost, FlowHost> builtIn;

    @Override
    public void start(BundleContext context) {
        context.registerService(WeavingHook.class, new LoopWeaver(), null);
        NodeConfig config = NodeConfig.of(context);
        JobFiles files = new JobFiles(config.etc().resolve("jobs"), config.data().resolve("streams/jobs"));
        ServiceReference<ProgramHost> host = context.getServiceReference(ProgramHost.class);
        jobs = new Jobs(host == null ? List.of() : List.of(context.getService(host)));
        List<String> complaints = new CopyOnWriteArrayList<>();
        JobFiles.read(files.given(), complaints::add).forEach(spec -> add(spec, true, complaints));
        JobFiles.read(files.made(), complaints::add).forEach(spec -> add(spec, false, complaints));
        complaints.forEach(complaint -> LOG.error("ignoring an invalid job file: {}", complaint));
        LocalCheckpoints checkpoints = new LocalCheckpoints(config.data().resolve("streams/checkpoints"));
        checkpointCleanup = checkpoints.startCleanup();
        RestJobRegistry made = new RestJobRegistry(jobs, files);

        // The broker offers its logs and the cluster before it offers itself, which says "accepts connections".
        brokers = new ServiceTracker<>(context, Broker.class, null) {
            @Override
            public ClusterWatcher addingService(ServiceReference<Broker> reference) {
                ServiceReference<LocalLogs> logs = context.getServiceReference(LocalLogs.class);
                ServiceReference<Cluster> nodes = context.getServiceReference(Cluster.class);
                if (logs == null || nodes == null) {
                    LOG.error("no job can run: the broker provides no in-process access to its logs and cluster");
                    return null;
                }
                Cluster cluster = context.getService(nodes);
                Broker broker = context.getService(reference);
                ShardPlacement placement = new ShardPlacement(cluster, broker::nodeId);
                jobs.brokerArrived(broker, context.getService(logs), placement, checkpoints);
                made.setCluster(cluster);
                made.setNodeId(broker::nodeId);
                return ClusterWatcher.start(cluster, jobs, made, placement);
            }

            @Override
            public void removedService(ServiceReference<Broker> reference, ClusterWatcher watch) {
                watch.close();
                made.setCluster(null);
                jobs.brokerLeft();
                context.ungetService(reference);
            }
        };
        brokers.open();
        builtIn = new ServiceTracker<>(context, FlowHost.class, null) {
            @Override
            public FlowHost addingService(ServiceReference<FlowHost> reference) {
                FlowHost arrived = context.getService(reference);
                jobs.hostArrived(arrived);
                return arrived;
            }

            @Override
            public void removedService(ServiceReference<FlowHost> reference, FlowHost left) {
                jobs.hostLeft(left);
                context.ungetService(reference);
            }
        };
        builtIn.open();
        context.registerService(BuiltInJobs.class, made, null);
        context.registerService(PluginHost.class, jobs, null);
        context.registerService(MeterSource.class, new JobMeters(jobs), null);
        JobsResource local = new JobsResource(jobs, made, files.given());
        Supplier<Optional<OtherNodes>> nodes = () -> Optional.ofNullable(context.getServiceReference(OtherNodes.class)).map(context::getService);
        context.registerService(HttpResource.class, new ClusterJobsResource(local, nodes), null);
        context.registerService(PipelineReporter.class, new JobReporter(jobs, local,
                () -> Optional.ofNullable(context.getServiceReference(Cluster.class)).map(context::getService), nodes), null);
        context.registerService(HealthCheck.class, () -> Stream.concat(jobs.findings().stream(), complaints.stream()
                .map(complaint -> new HealthCheck.Finding("job file", "etc/jobs", HealthCheck.State.FAILED, complaint))).toList(), null);
    }

    private void add(JobSpec spec, boolean fromFile, List<String> complaints) {
        try {
            jobs.add(spec, fromFile);
        } catch (IllegalStateException e) {
            complaints.add(e.getMessage());
        }
    }

    @Override
    public void stop(BundleContext context) {
        brokers.close();
        builtIn.close();
        checkpointCleanup.interrupt();
    }
}
