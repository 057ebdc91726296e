package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/**
 * Turns {@code --user} and {@code --ca} into the settings of a Kafka client.
 *
 * @param user      NAME:PASSWORD; null for none
 * @param authority PEM file of the certificate authority; null for those that Java trusts
 */
record KafkaLogin(String user, String authority) {

    /** In order of preference. PLAIN sends the password itself, so it is used over TLS only. */
    private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");

    /** What a listener wants of its clients. */
    record Listener(Address address, boolean isEncrypted, List<String> mechanisms) {}

    boolean isGiven() {
        return user != null || authority != null;
    }

    /**
     * Asks the listener what it wants. Blocks.
     *
     * @param expectsTls whether to try TLS first; the wrong attempt leaves a warning in the broker's log
     */
    Listener probe(Address address, boolean expectsTls) throws IOException {
        for (boolean tls : List.of(expectsTls, !expectsTls)) {
            SSLSocketFactory sockets = !tls ? null
                    : authority == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : RestLogin.trusting(Path.of(authority));
            Optional<List<String>> offered = BrokerProbe.mechanisms(address, sockets, MECHANISMS.getFirst());
            if (offered.isPresent()) {
                return new Listener(address, tls, offered.get());
            }
        }
        throw new IOException(address + " does not answer as a Kafka listener; if it needs a client certificate, name a properties file with --client-config");
    }

    /** @throws IOException if the user and the certificate authority are not enough for that listener */
    Map<String, String> settings(Listener listener) throws IOException {
        Map<String, String> settings = new HashMap<>();
        boolean logsIn = !listener.mechanisms().isEmpty();
        settings.put("security.protocol", (logsIn ? "SASL_" : "") + (listener.isEncrypted() ? "SSL" : "PLAINTEXT"));
        if (listener.isEncrypted() && authority != null) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", authority);
        }
        if (!logsIn) {
            return settings;
        }
        if (!listener.isEncrypted() && authority != null) {
            throw new IOException(listener.address() + " is not encrypted, although --ca is given; to log in without TLS, name a properties file with --client-config");
        }
        int colon = user == null ? -1 : user.indexOf(':');
        if (colon < 1) {
            throw new IOException(listener.address() + " requires a login; give --user NAME:PASSWORD, or a properties file with --client-config");
        }
        String mechanism = MECHANISMS.stream().filter(listener.mechanisms()::contains).filter(name -> listener.isEncrypted() || !name.equals("PLAIN")).findFirst()
                .orElseThrow(() -> new IOException(listener.address() + " offers only " + String.join(", ", listener.mechanisms())
                        + ", and --user needs SCRAM, or PLAIN over TLS; name a properties file with --client-config"));
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        settings.put("sasl.mechanism", mechanism);
        settings.put("sasl.jaas.config", "org.apache.kafka.common.security." + module + " required username=" + quoted(user.substring(0, colon))
                + " password=" + quoted(user.substring(colon + 1)) + ";");
        return settings;
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r") + '"';
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "KafkaLogin[authority=" + authority + "]";
    }
}
