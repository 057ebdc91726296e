package io.millrace.proxy;

import io.millrace.api.http.HttpCall;
import io.millrace.caller.KafkaClients;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicListing;

/** Selects the topics that the v2 and v3 topic lists show. */
final class TopicNames {

    /** The query parameter that lists the internal topics instead of the others. */
    static final String INTERNAL = "internal";

    private TopicNames() {}

    static List<String> list(KafkaClients clients, HttpCall call) throws InterruptedException {
        boolean wantsInternal = ProxyRoutes.flag(call, INTERNAL);
        Set<String> platform = clients.platformTopics();
        return KafkaClients.await(clients.admin()
                        .listTopics(new ListTopicsOptions().listInternal(true))
                        .listings())
                .stream()
                .filter(topic -> (topic.isInternal() || platform.contains(topic.name())) == wantsInternal)
                .map(TopicListing::name)
                .sorted()
                .toList();
    }
}
