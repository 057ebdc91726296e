package io.millrace.console.proxy;

import io.millrace.api.http.HttpCall;
import io.millrace.console.client.KafkaClients;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicListing;

/** What the topic lists of both versions show. */
final class TopicNames {

    /** The query parameter that asks for the internal topics in place of the others. */
    static final String INTERNAL = "internal";

    private TopicNames() { }

    static List<String> list(KafkaClients clients, HttpCall call) throws InterruptedException {
        boolean wantsInternal = ProxyRoutes.flag(call, INTERNAL);
        Set<String> platform = clients.platformTopics();
        return KafkaClients.await(clients.admin().listTopics(new ListTopicsOptions().listInternal(true)).listings())
                .stream().filter(topic -> (topic.isInternal() || platform.contains(topic.name())) == wantsInternal)
                .map(TopicListing::name).sorted().toList();
    }
}
