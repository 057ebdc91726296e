package io.millrace.broker;

import io.millrace.broker.config.BrokerKeys;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates per-listener settings, {@code listener.name.NAME.KEY}, so that none is silently ignored. */
final class KeysOfListeners {

    private static final Logger LOG = LoggerFactory.getLogger(KeysOfListeners.class);
    private static final String BEGIN = "listener.name.";
    private static final Set<String> OTHERS = Set.of("sasl.enabled.mechanisms", "connections.max.reauth.ms");

    private KeysOfListeners() {
    }

    /** @throws IllegalStateException if a setting has no effect; the message names it and the fix */
    static void check(BrokerConfig config, List<ClientListener> listeners) {
        Set<String> ofQuorum = Set.of(config.get("controller.listener.names").toLowerCase(Locale.ROOT).split("\\s*,\\s*"));
        if (listeners.stream().noneMatch(listener -> listener.name().equals(ClientListener.USUAL))) {
            config.set().stream().filter(key -> key.startsWith(BEGIN) && BrokerKeys.exists(key) && !config.get(key).isBlank()).forEach(key ->
                    LOG.warn("{} has no effect: there is no listener named {}; set {} instead", key, ClientListener.USUAL, key.substring(key.indexOf("max."))));
        }
        for (String key : config.values().keySet()) {
            if (!key.startsWith(BEGIN) || BrokerKeys.exists(key) || ofQuorum.stream().anyMatch(name -> key.startsWith(BEGIN + name + "."))) {
                continue;
            }
            String rest = key.substring(BEGIN.length());
            Optional<String> own = listeners.stream().map(listener -> listener.name().toLowerCase(Locale.ROOT) + ".").filter(rest::startsWith)
                    .map(name -> rest.substring(name.length())).findFirst();
            if (own.isEmpty()) {
                throw new IllegalStateException(key + ": no listener has that name; the listeners are " + listeners.stream()
                        .map(listener -> listener.name().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", ")));
            }
            if (!OTHERS.contains(own.get()) && !(own.get().startsWith("ssl.") && BrokerKeys.exists(own.get()))) {
                throw new IllegalStateException(key + " has no effect: " + reason(own.get().endsWith("sasl.jaas.config") ? "sasl.jaas.config" : own.get()));
            }
        }
    }

    private static String reason(String key) {
        try {
            return "only ssl.* settings, " + String.join(" and ", OTHERS) + " can be set per listener; set " + BrokerKeys.get(key).name() + " for all listeners";
        } catch (InvalidConfigurationException e) {
            return e.getMessage();
        }
    }
}
