package io.millrace.proxy;

import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.LazyResource;
import io.millrace.caller.NodeBroker;
import io.millrace.caller.PerCallerResource;
import java.util.Set;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Registers the REST proxy, which is created on its first request. */
public final class Activator implements BundleActivator {

    private final LazyResource proxy = new LazyResource(
            Set.of("v3", "topics", "consumers", "brokers", "queues"), Set.of(), () -> RestProxy.ROUTES);
    private final HttpQueues queues = new HttpQueues(Runtime.getRuntime().maxMemory());
    private NodeBroker broker;

    @Override
    public void start(BundleContext context) {
        broker = new NodeBroker(context);
        proxy.setFactory(() -> new PerCallerResource(
                proxy.paths(),
                broker::access,
                true,
                broker::clients,
                clients -> new RestProxy(
                        clients,
                        CallerSchemas.factory(context, clients),
                        queues,
                        () -> context.getService(context.getServiceReference(OtherNodes.class)))));
        context.registerService(HttpResource.class, proxy, null);
    }

    @Override
    public void stop(BundleContext context) throws Exception {
        broker.close();
        queues.close();
        proxy.close();
    }
}
