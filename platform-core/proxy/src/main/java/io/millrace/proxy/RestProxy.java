package io.millrace.proxy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.RouteTable;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.KafkaClients;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * The routes of Confluent's REST Proxy, implemented from its public documentation and served at the same paths, and
 * Millrace's own routes for queues.
 */
public final class RestProxy implements HttpResource, AutoCloseable {

    static final RouteTable<RestProxy> ROUTES = RouteTable.of(routes -> {
        TopicsV3.register(new ProxyRoutes<>(routes.within(self -> self.topicsV3)));
        GroupsV3.register(new ProxyRoutes<>(routes.within(self -> self.groupsV3)));
        RecordsV3.register(new ProxyRoutes<>(routes.within(self -> self.recordsV3)));
        TopicsV2.register(new ProxyRoutes<>(routes.within(self -> self.topicsV2)));
        RecordsV2.register(new ProxyRoutes<>(routes.within(self -> self.recordsV2)));
        ConsumersV2.register(new ProxyRoutes<>(routes.within(self -> self.consumersV2)));
        QueueRoutes.register(new ProxyRoutes<>(routes.within(self -> self.queueRoutes)));
    });

    private final TopicsV3 topicsV3;
    private final GroupsV3 groupsV3;
    private final RecordsV3 recordsV3;
    private final TopicsV2 topicsV2;
    private final RecordsV2 recordsV2;
    private final ConsumersV2 consumersV2;
    private final QueueRoutes queueRoutes;
    private final ConsumerInstances instances;
    private final BatchLimits limits;

    RestProxy(KafkaClients clients, Supplier<CallerSchemas> schemas, HttpQueues queues, Supplier<OtherNodes> nodes) {
        instances = new ConsumerInstances(clients);
        limits = new BatchLimits(clients);
        ClusterV3 cluster = new ClusterV3(clients);
        topicsV3 = new TopicsV3(clients, cluster);
        groupsV3 = new GroupsV3(clients, cluster);
        recordsV3 = new RecordsV3(clients, cluster, limits, schemas);
        topicsV2 = new TopicsV2(clients);
        recordsV2 = new RecordsV2(clients, limits, schemas);
        consumersV2 = new ConsumersV2(instances, schemas);
        queueRoutes = new QueueRoutes(queues, clients, schemas, nodes);
    }

    @Override
    public Set<String> paths() {
        return Set.of("v3", "topics", "consumers", "brokers", "queues");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return ROUTES.dispatch(this, call);
        } catch (ProxyError | KafkaException e) {
            ProxyError error = ProxyError.of(e);
            return call.path().getFirst().equals("v3")
                    ? error.inVersion3().toResponse("application/json")
                    : error.toResponse(Format.PLAIN);
        }
    }

    @Override
    public void close() {
        instances.close();
        limits.close();
    }
}
