package io.millrace.connect;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.connect.config.Secrets;
import io.millrace.connect.herder.ConnectorFolder;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has connectors run while there is a broker. */
public final class Activator implements BundleActivator {

    private static final Logger LOG = LoggerFactory.getLogger(Activator.class);

    private ServiceTracker<Broker, ConnectRuntime> brokers;

    @Override
    public void start(BundleContext context) {
        NodeConfig config = NodeConfig.of(context);
        // The launcher passes every log line through it.
        context.registerService(UnaryOperator.class.getName(), (UnaryOperator<String>) Secrets::mask,
                new Hashtable<>(Map.of("millrace.log.mask", true)));
        // Read before the platform says that it is ready, so that whoever starts it sees what is wrong with them.
        ConnectorFolder files = ConnectorFolder.read(config.etc().resolve("connectors"));
        files.findings().forEach(finding -> LOG.error("connector file {}: {}", finding.name(), finding.detail()));
        context.registerService(HealthCheck.class, files, null);
        AtomicReference<ConnectRuntime> only = new AtomicReference<>();
        brokers = new ServiceTracker<>(context, Broker.class, null) {
            @Override
            public ConnectRuntime addingService(ServiceReference<Broker> reference) {
                // The broker offers it before it offers itself.
                Cluster cluster = context.getService(context.getServiceReference(Cluster.class));
                ConnectRuntime runtime = new ConnectRuntime(context, config, context.getService(reference), cluster, files);
                if (!only.compareAndSet(null, runtime)) {
                    LOG.warn("a second broker was registered; connectors keep using the first");
                    context.ungetService(reference);
                    return null;
                }
                runtime.start();
                return runtime;
            }

            @Override
            public void removedService(ServiceReference<Broker> reference, ConnectRuntime runtime) {
                only.compareAndSet(runtime, null);
                runtime.close();
                context.ungetService(reference);
            }
        };
        brokers.open();
    }

    @Override
    public void stop(BundleContext context) {
        brokers.close();
    }
}
