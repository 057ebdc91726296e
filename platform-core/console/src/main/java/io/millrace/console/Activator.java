package io.millrace.console;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpResource;
import io.millrace.caller.LazyResource;
import io.millrace.caller.NodeBroker;
import io.millrace.caller.PerCallerResource;
import io.millrace.console.data.PageData;
import io.millrace.console.data.QueuePartitions;
import io.millrace.console.page.PageFiles;
import java.util.Set;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Registers the console's HTTP resources. Each is created on its first request. */
public final class Activator implements BundleActivator {

    private final LazyResource page = new LazyResource(Set.of("console"), Set.of(""), () -> PageFiles.ROUTES);
    private final LazyResource data = new LazyResource(Set.of("console/data"), Set.of(), () -> PageData.ROUTES);
    private final LazyResource queuePartitions =
            new LazyResource(Set.of(QueuePartitions.PATH), Set.of(), () -> QueuePartitions.ROUTES);
    private NodeBroker broker;
    private QueueReporter queues;

    @Override
    public void start(BundleContext context) {
        broker = new NodeBroker(context);
        page.setFactory(() -> new PageFiles(context.getBundle()));
        data.setFactory(() -> new PerCallerResource(
                data.paths(),
                broker::access,
                false,
                broker::clients,
                clients -> new PageData(context, NodeConfig.of(context), clients)));
        context.registerService(HttpResource.class, page, null);
        context.registerService(HttpResource.class, data, null);
        queuePartitions.setFactory(() -> new QueuePartitions(context));
        context.registerService(HttpResource.class, queuePartitions, null);
        queues = new QueueReporter(context, broker);
        context.registerService(PipelineReporter.class, queues, null);
    }

    @Override
    public void stop(BundleContext context) throws Exception {
        broker.close();
        data.close();
        queues.close();
    }
}
