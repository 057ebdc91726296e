package io.millrace.remote;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpResource;
import io.millrace.remote.settings.ClusterSettings;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Connects to the cluster in the background, because it may be unreachable for longer than startup may take. */
public final class Activator implements BundleActivator {

    private RemoteCluster cluster;

    @Override
    public void start(BundleContext context) {
        NodeConfig config = NodeConfig.of(context);
        cluster = new RemoteCluster(context, ClusterSettings.of(config), LocalIdentity.of(context, config));
        context.registerService(HealthCheck.class, cluster, null);
        context.registerService(HttpResource.class, new MirrorsUnsupported(), null);
        cluster.start();
    }

    @Override
    public void stop(BundleContext context) throws InterruptedException {
        cluster.close();
    }
}
