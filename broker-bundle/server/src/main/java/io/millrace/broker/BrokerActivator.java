package io.millrace.broker;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.BackupPins;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.SharePartitions;
import io.millrace.api.broker.Snapshots;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.health.Readiness;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.TieredPartitions;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.plugin.PluginScope;
import io.millrace.broker.local.NodeSnapshots;
import java.util.Optional;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** Starts the broker with its bundle. A broker that cannot start is a bundle that does not. */
public final class BrokerActivator implements BundleActivator {

    private BrokerServer server;
    private NodeSnapshots snapshots;
    private MirrorRoutes mirrors;
    private ServiceRegistration<LocalLogs> localLogs;
    private ServiceRegistration<Access> access;
    private ServiceRegistration<Broker> broker;
    private ServiceRegistration<Cluster> cluster;
    private ServiceRegistration<MeterSource> meters;
    private ServiceRegistration<TieredPartitions> tiers;
    private ServiceRegistration<HealthCheck> health;
    private ServiceRegistration<Readiness> readiness;
    private ServiceRegistration<HttpResource> clusterResource;
    private ServiceRegistration<HttpResource> importResource;

    @Override
    public void start(BundleContext context) {
        ProtocolPreloader.start();
        // Threads inherit it, and Kafka's classes look others up by name there.
        try (var _ = PluginScope.of(BrokerActivator.class.getClassLoader()); StartupReporter reporter = new StartupReporter(NodeConfig.of(context))) {
            server = BrokerServer.start(BrokerConfig.of(NodeConfig.of(context)), reporter::begin);
        }
        server.onExclusion(this::halt);
        server.validateSchemaIdsWith(new RegistryValidator(context));
        cluster = context.registerService(Cluster.class, server.shared(), null);
        localLogs = context.registerService(LocalLogs.class, server.localLogs(), null);
        access = context.registerService(Access.class, server.access(), null);
        snapshots = server.newSnapshots();
        context.registerService(Snapshots.class, snapshots, null);
        context.registerService(BackupPins.class, server.backupPins(), null);
        context.registerService(SharePartitions.class, server.sharePartitions(), null);
        broker = context.registerService(Broker.class, server, null);
        meters = context.registerService(MeterSource.class, server.meters(), null);
        tiers = context.registerService(TieredPartitions.class, server.tieredPartitions(), null);
        context.registerService(MeterSource.class, server.mirrorMeters(), null);
        health = context.registerService(HealthCheck.class, server.health(), null);
        readiness = context.registerService(Readiness.class, server.readiness(), null);
        clusterResource = context.registerService(HttpResource.class, server.clusterResource(), null);
        importResource = context.registerService(HttpResource.class, server.importResource(
                () -> Optional.ofNullable(context.getServiceReference(OtherNodes.class)).map(context::getService)), null);
        mirrors = server.newMirrorRoutes(NodeConfig.of(context).get("schemas.topic"));
        context.registerService(new String[] {HttpResource.class.getName(), HealthCheck.class.getName(), MeterSource.class.getName(),
                PipelineReporter.class.getName()}, mirrors, null);
    }

    /**
     * A node that must not serve frees its address, so that clients go to the others. The framework is not stopped: that
     * would fail a start that is under way with errors which bury the reason.
     */
    private void halt() {
        try {
            server.close();
        } finally {
            Runtime.getRuntime().halt(server.isDecommissioned() ? 0 : 1);
        }
    }

    @Override
    public void stop(BundleContext context) {
        readiness.unregister();
        clusterResource.unregister();
        importResource.unregister();
        mirrors.close();
        snapshots.close();
        health.unregister();
        tiers.unregister();
        meters.unregister();
        broker.unregister();
        access.unregister();
        localLogs.unregister();
        cluster.unregister();
        server.close();
    }
}
