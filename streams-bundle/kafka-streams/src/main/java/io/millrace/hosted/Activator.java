package io.millrace.hosted;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.job.ProgramHost;
import io.millrace.api.log.LocalLogs;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Offers to run programs. Kafka Streams' classes are loaded when the first job asks for it. */
public final class Activator implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        ProgramHost host = new KafkaStreamsHost(NodeConfig.of(context).data().resolve("streams").resolve("state"),
                () -> service(context, LocalLogs.class), new ClusterInstances(() -> service(context, Cluster.class), () -> {
                    Broker broker = service(context, Broker.class);
                    return broker == null ? -1 : broker.nodeId();
                }));
        context.registerService(ProgramHost.class, host, null);
    }

    private static <S> S service(BundleContext context, Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }

    @Override
    public void stop(BundleContext context) {
        // The stream engine stops its jobs.
    }
}
