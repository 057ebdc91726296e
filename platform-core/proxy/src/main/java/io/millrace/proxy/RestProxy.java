package io.millrace.proxy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.KafkaClients;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** The routes of Confluent's REST Proxy, implemented from its public documentation and served at the same paths. */
public final class RestProxy implements HttpResource, AutoCloseable {

    private final ProxyRoutes routes = new ProxyRoutes();
    private final ConsumerInstances instances;
    private final BatchLimits limits;

    public RestProxy(KafkaClients clients, Supplier<CallerSchemas> schemas) {
        instances = new ConsumerInstances(clients);
        limits = new BatchLimits(clients);
        ClusterV3 cluster = new ClusterV3(clients);
        new TopicsV3(clients, cluster).register(routes);
        new GroupsV3(clients, cluster).register(routes);
        new RecordsV3(clients, cluster, limits, schemas).register(routes);
        new TopicsV2(clients).register(routes);
        new RecordsV2(clients, limits, schemas).register(routes);
        new ConsumersV2(instances, schemas).register(routes);
    }

    @Override
    public Set<String> paths() {
        return Set.of("v3", "topics", "consumers", "brokers");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return routes.dispatch(call);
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
