package io.millrace.broker;

import io.millrace.broker.network.Listener;
import io.millrace.broker.settings.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The effective values of Kafka's listener settings, with the ports that were actually bound. */
final class EffectiveListenerSettings {

    private EffectiveListenerSettings() {}

    /** @param bound the bound listeners, in the order of {@code clients} */
    static Map<String, String> of(List<ClientListener> clients, List<Listener> bound, Security security) {
        List<String> listeners = new ArrayList<>();
        List<String> advertised = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            ClientListener listener = clients.get(i);
            listeners.add(listener.name() + "://"
                    + new HostPort(
                            listener.bind().host(), bound.get(i).address().getPort()));
            advertised.add(listener.name() + "://"
                    + BrokerConfig.advertised(listener, bound.get(i).address()));
        }
        return Map.of(
                "listeners",
                String.join(",", listeners),
                "advertised.listeners",
                String.join(",", advertised),
                "listener.security.protocol.map",
                clients.stream()
                        .map(listener -> listener.name() + ":" + listener.protocol().name)
                        .collect(Collectors.joining(",")),
                "inter.broker.listener.name",
                clients.getFirst().name(),
                "security.inter.broker.protocol",
                clients.getFirst().protocol().name,
                "authorizer.class.name",
                security.authorizer().isPresent() ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer" : "");
    }
}
