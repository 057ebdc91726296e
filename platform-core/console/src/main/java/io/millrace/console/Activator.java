package io.millrace.console;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpResource;
import io.millrace.console.client.CallerSchemas;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.data.PageData;
import io.millrace.console.page.PageFiles;
import io.millrace.console.proxy.RestProxy;
import java.util.Set;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/** Registers the console's HTTP resources. Each is created on its first request. */
public final class Activator implements BundleActivator {

    private final LazyResource page = new LazyResource(Set.of("console"), Set.of(""));
    private final LazyResource data = new LazyResource(Set.of("console/data"), Set.of());
    private final LazyResource proxy = new LazyResource(Set.of("v3", "topics", "consumers", "brokers"), Set.of());
    private BundleContext context;
    private ServiceTracker<Broker, Broker> brokers;

    @Override
    public void start(BundleContext bundleContext) {
        context = bundleContext;
        page.setFactory(() -> new PageFiles(context.getBundle()));
        data.setFactory(() -> new PerCallerResource(
                data.paths(),
                this::access,
                false,
                this::clients,
                clients -> new PageData(context, NodeConfig.of(context), clients)));
        proxy.setFactory(() -> new PerCallerResource(
                proxy.paths(),
                this::access,
                true,
                this::clients,
                clients -> new RestProxy(clients, CallerSchemas.factory(context, clients))));
        for (LazyResource resource : new LazyResource[] {page, data, proxy}) {
            context.registerService(HttpResource.class, resource, null);
        }
    }

    private Access access() {
        ServiceReference<Access> reference = context.getServiceReference(Access.class);
        return reference == null ? null : context.getService(reference);
    }

    private synchronized KafkaClients clients(String principal) {
        if (brokers == null) {
            brokers = new ServiceTracker<>(context, Broker.class, null);
            brokers.open();
        }
        return new KafkaClients(brokers::getService, principal);
    }

    @Override
    public void stop(BundleContext bundleContext) throws Exception {
        synchronized (this) {
            if (brokers != null) {
                // Requests in flight then report that the broker is stopping, instead of a closed client.
                brokers.close();
            }
        }
        proxy.close();
        data.close();
    }
}
