package io.millrace.broker;

import io.millrace.broker.settings.HostPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listener for Kafka clients, configured by {@code listen} or by Kafka's {@code listeners}.
 *
 * @param name in upper case
 * @param protocol determines whether the listener encrypts and whether clients authenticate
 * @param advertised the advertised address; empty to advertise {@code bind}
 */
record ClientListener(String name, SecurityProtocol protocol, HostPort bind, Optional<HostPort> advertised) {

    static final String DEFAULT_NAME = "PLAINTEXT";
    static final String CLIENT_AUTH = "ssl.client.auth";
    private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);
    private static final String LISTENERS = "listeners";
    private static final String PROTOCOL = "listen.protocol";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,100}");
    private static final String ALL_INTERFACES = "0.0.0.0";

    /**
     * Parses and validates all client listeners.
     *
     * @throws IllegalStateException if a setting is invalid, or if other machines could connect without authentication
     *     and {@code allow.anonymous} is not set
     */
    static List<ClientListener> all(BrokerConfig config) {
        List<ClientListener> all =
                config.get(LISTENERS).isBlank() ? List.of(fromListen(config)) : fromListeners(config);
        all.forEach(listener -> listener.check(config));
        ListenerSettingsValidator.check(config, all);
        return all;
    }

    private static ClientListener fromListen(BrokerConfig config) {
        String protocol = config.get(PROTOCOL).strip().toUpperCase(Locale.ROOT);
        if (!SecurityProtocol.names().contains(protocol)) {
            throw new IllegalStateException(PROTOCOL + "=" + config.get(PROTOCOL)
                    + " is not a security protocol; use one of " + SecurityProtocol.names());
        }
        return new ClientListener(
                protocol,
                SecurityProtocol.forName(protocol),
                HostPort.parse("listen", config.get("listen")),
                advertised(config, protocol));
    }

    /** Kafka has a default listener, so its users often set only {@code advertised.listeners}. */
    private static Optional<HostPort> advertised(BrokerConfig config, String name) {
        Optional<HostPort> advertisedListen = config.advertised();
        Map<String, HostPort> advertisedListeners =
                advertisedListen.isPresent() ? Map.of() : addresses(config, ADVERTISED, controllerListeners(config));
        if (!config.get(ADVERTISED).isBlank() && !advertisedListeners.keySet().equals(Set.of(name))) {
            LOG.warn(
                    "{}={}: only the entry for {} is used, and none if advertised.listen is set; declare further"
                            + " listeners in {}",
                    ADVERTISED,
                    config.get(ADVERTISED),
                    name,
                    LISTENERS);
        }
        return advertisedListen.or(() -> Optional.ofNullable(advertisedListeners.get(name)));
    }

    private static Set<String> controllerListeners(BrokerConfig config) {
        return new HashSet<>(Arrays.asList(
                config.get("controller.listener.names").toUpperCase(Locale.ROOT).split("\\s*,\\s*")));
    }

    private static List<ClientListener> fromListeners(BrokerConfig config) {
        if (config.set().contains("listen")) {
            throw new IllegalStateException("listen=" + config.get("listen") + " (--listen) and " + LISTENERS + "="
                    + config.get(LISTENERS) + " are both set; remove one of them");
        }
        if (config.set().contains(PROTOCOL)) {
            throw new IllegalStateException(PROTOCOL + " applies only to listen, but " + LISTENERS
                    + " is set; put the protocol there, such as " + config.get(PROTOCOL) + "://localhost:9092");
        }
        if (!config.get("advertised.listen").isBlank()) {
            throw new IllegalStateException("advertised.listen applies only to listen, but " + LISTENERS
                    + " is set; use " + ADVERTISED + "=NAME://" + config.get("advertised.listen"));
        }
        Set<String> controllerListeners = controllerListeners(config);
        Map<String, HostPort> bound = addresses(config, LISTENERS, controllerListeners);
        Map<String, HostPort> advertised = addresses(config, ADVERTISED, controllerListeners);
        Map<String, SecurityProtocol> protocols = protocols(config);
        advertised.keySet().stream()
                .filter(name -> !bound.containsKey(name))
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalStateException(ADVERTISED + " names " + name + ", which is not in " + LISTENERS
                            + "=" + config.get(LISTENERS) + "; add it there");
                });
        if (bound.isEmpty()) {
            throw new IllegalStateException(LISTENERS + "=" + config.get(LISTENERS)
                    + " has no client listener; add one such as " + DEFAULT_NAME + "://localhost:9092");
        }
        List<ClientListener> all = new ArrayList<>();
        bound.forEach((name, address) -> {
            SecurityProtocol protocol = protocols.get(name);
            if (protocol == null) {
                throw new IllegalStateException(LISTENERS + ": listener " + name + " has no security protocol; add "
                        + name + ":SASL_SSL, or another protocol of " + SecurityProtocol.names() + ", to " + PROTOCOLS);
            }
            all.add(new ClientListener(name, protocol, address, Optional.ofNullable(advertised.get(name))));
        });
        return all;
    }

    private static Map<String, HostPort> addresses(BrokerConfig config, String key, Set<String> controllerListeners) {
        Map<String, HostPort> addresses = new LinkedHashMap<>();
        for (String entry : config.get(key).split(",")) {
            String text = entry.strip();
            int scheme = text.indexOf("://");
            if (text.isEmpty()) {
                continue;
            }
            if (scheme < 0 || !NAME.matcher(text.substring(0, scheme)).matches()) {
                throw new IllegalStateException(key + ": '" + text
                        + "' is not a listener; use NAME://HOST:PORT, such as SASL_SSL://localhost:9092");
            }
            String name = text.substring(0, scheme).toUpperCase(Locale.ROOT);
            if (controllerListeners.contains(name)) {
                continue;
            }
            String address = text.substring(scheme + 3);
            HostPort parsed = key.equals(ADVERTISED)
                    ? HostPort.parseAdvertised(key, address)
                    : HostPort.parse(key, address.startsWith(":") ? ALL_INTERFACES + address : address);
            if (addresses.put(name, parsed) != null) {
                throw new IllegalStateException(key + " contains " + name
                        + " twice; give each listener a unique name, and set its protocol in " + PROTOCOLS);
            }
        }
        return addresses;
    }

    private static Map<String, SecurityProtocol> protocols(BrokerConfig config) {
        Map<String, SecurityProtocol> protocols = new HashMap<>();
        for (SecurityProtocol protocol : SecurityProtocol.values()) {
            protocols.put(protocol.name, protocol);
        }
        for (String entry : config.get(PROTOCOLS).split(",")) {
            String[] parts = entry.strip().split(":", 2);
            if (parts[0].isEmpty()) {
                continue;
            }
            try {
                protocols.put(
                        parts[0].strip().toUpperCase(Locale.ROOT),
                        SecurityProtocol.forName(parts.length < 2 ? "" : parts[1].strip()));
            } catch (IllegalArgumentException _) {
                throw new IllegalStateException(PROTOCOLS + ": '" + entry.strip()
                        + "' is not NAME:PROTOCOL with a protocol of " + SecurityProtocol.names());
            }
        }
        return protocols;
    }

    private void check(BrokerConfig config) {
        for (InetSocketAddress address : bind.toBind()) {
            String setting = config.get(LISTENERS).isBlank()
                    ? "listen=" + config.get("listen")
                    : LISTENERS + ": " + name + "://" + bind;
            if (address.isUnresolved()) {
                throw new IllegalStateException(
                        setting + ": unknown host " + address.getHostString() + "; use an address of this machine");
            }
            if (!address.getAddress().isLoopbackAddress() && !isAuthenticated(config) && !config.isAnonymousAllowed()) {
                throw new IllegalStateException(setting
                        + " accepts connections from other machines without encryption and authentication; require"
                        + " authentication ('millrace secure' sets that up), use a loopback address such as"
                        + " 127.0.0.1:9092, or set allow.anonymous=true (or insecure.allow=true) if the network is"
                        + " trusted");
            }
        }
    }

    boolean isEncrypted() {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    boolean usesSasl() {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }

    /** Whether clients must authenticate, with SASL or with a certificate. */
    boolean isAuthenticated(BrokerConfig config) {
        return usesSasl() || protocol == SecurityProtocol.SSL && "required".equals(setting(config, CLIENT_AUTH));
    }

    /** Returns the name of the per-listener override of a setting. */
    String key(String key) {
        return "listener.name." + name.toLowerCase(Locale.ROOT) + "." + key;
    }

    /** Returns the per-listener value of a setting, or else the node-wide value. */
    String setting(BrokerConfig config, String key) {
        return config.values().getOrDefault(key(key), config.get(key));
    }

    @Override
    public String toString() {
        return name + "://" + bind;
    }
}
