package io.millrace.console;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.log.LocalLogs;
import io.millrace.caller.NodeBroker;
import io.millrace.console.data.QueuePartitions;
import io.millrace.console.data.QueueReports;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;

/** Reports the queues on the live node with the lowest id. Creates no client until a share group has been used. */
final class QueueReporter implements PipelineReporter, AutoCloseable {

    private static final String STATE_TOPIC = "__share_group_state";

    private final BundleContext context;
    private final NodeBroker broker;
    private volatile QueueReports reports;

    QueueReporter(BundleContext context, NodeBroker broker) {
        this.context = context;
        this.broker = broker;
    }

    @Override
    public List<PipelineObject> objects() {
        if (!isFirstNode()
                || service(LocalLogs.class)
                        .filter(logs -> logs.partitions(STATE_TOPIC).isPresent())
                        .isEmpty()) {
            return List.of();
        }
        if (reports == null) {
            reports = new QueueReports(broker.clients("Platform:console"), new QueuePartitions(context));
        }
        try {
            return reports.read();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the state of the queues", e);
        }
    }

    private boolean isFirstNode() {
        Optional<Integer> self = service(Broker.class).map(Broker::nodeId);
        return self.isPresent()
                && service(Cluster.class).stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .filter(ClusterNode::live)
                        .noneMatch(node -> node.id() < self.get());
    }

    private <S> Optional<S> service(Class<S> type) {
        return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
    }

    @Override
    public void close() {
        if (reports != null) {
            reports.close();
        }
    }
}
