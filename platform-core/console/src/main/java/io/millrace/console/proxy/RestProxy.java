package io.millrace.console.proxy;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.console.client.KafkaClients;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/** The routes of Confluent's REST Proxy, by its public documentation, at the paths where its clients look for them. */
public final class RestProxy implements HttpResource, AutoCloseable {

    private final ProxyRoutes routes = new ProxyRoutes();
    private final Instances instances;
    private final BatchLimits limits;

    public RestProxy(KafkaClients clients) {
        instances = new Instances(clients);
        limits = new BatchLimits(clients);
        ClusterV3 cluster = new ClusterV3(clients);
        new TopicsV3(clients, cluster).serve(routes);
        new GroupsV3(clients, cluster).serve(routes);
        new RecordsV3(clients, cluster, limits).serve(routes);
        new TopicsV2(clients).serve(routes);
        new RecordsV2(clients, limits).serve(routes);
        new ConsumersV2(instances).serve(routes);
    }

    @Override
    public Set<String> paths() {
        return Set.of("v3", "topics", "consumers", "brokers");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return routes.answer(call);
        } catch (ProxyError | KafkaException refused) {
            ProxyError error = ProxyError.of(refused);
            return call.path().getFirst().equals("v3") ? error.inVersion3().answer("application/json") : error.answer(Format.PLAIN);
        }
    }

    @Override
    public void close() {
        instances.close();
        limits.close();
    }
}
