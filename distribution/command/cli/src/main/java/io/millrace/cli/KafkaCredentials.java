package io.millrace.cli;

import io.millrace.api.text.TextFile;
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
 * @param user NAME:PASSWORD; null for none
 * @param caFile the CA certificate in PEM format; null for the JVM's default trust store
 */
record KafkaCredentials(String user, String caFile) {

    /** In order of preference. PLAIN sends the password itself, so it is used over TLS only. */
    private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");

    /** The security that a listener requires. */
    record Listener(Address address, boolean isEncrypted, List<String> mechanisms) {}

    boolean isSpecified() {
        return user != null || caFile != null;
    }

    /**
     * Detects whether the listener uses TLS and which SASL mechanisms it offers. Blocks.
     *
     * @param expectsTls whether to try TLS first; a wrong guess leaves a warning in the broker's log
     */
    Listener probe(Address address, boolean expectsTls) throws IOException {
        for (boolean tls : List.of(expectsTls, !expectsTls)) {
            SSLSocketFactory sockets = !tls
                    ? null
                    : caFile == null
                            ? (SSLSocketFactory) SSLSocketFactory.getDefault()
                            : RestCredentials.socketFactory(Path.of(caFile));
            Optional<List<String>> offered = BrokerProbe.mechanisms(address, sockets, MECHANISMS.getFirst());
            if (offered.isPresent()) {
                return new Listener(address, tls, offered.get());
            }
        }
        throw new IOException(address
                + " does not respond like a Kafka listener; if it requires a client certificate, pass a"
                + " properties file with --client-config");
    }

    /** @throws IOException if the user and the CA certificate are not sufficient for that listener */
    Map<String, String> settings(Listener listener) throws IOException {
        Map<String, String> settings = new HashMap<>();
        boolean usesSasl = !listener.mechanisms().isEmpty();
        settings.put("security.protocol", (usesSasl ? "SASL_" : "") + (listener.isEncrypted() ? "SSL" : "PLAINTEXT"));
        if (listener.isEncrypted() && caFile != null) {
            settings.put("ssl.truststore.type", "PEM");
            settings.put(
                    "ssl.truststore.certificates",
                    TextFile.read(Path.of(caFile)).content());
        }
        if (!usesSasl) {
            return settings;
        }
        if (!listener.isEncrypted() && caFile != null) {
            throw new IOException(listener.address()
                    + " is not encrypted, but --ca is given; to authenticate without TLS, pass a properties"
                    + " file with --client-config");
        }
        int colon = user == null ? -1 : user.indexOf(':');
        if (colon < 1) {
            throw new IOException(listener.address()
                    + " requires authentication; pass --user NAME:PASSWORD, or a properties file with --client-config");
        }
        String mechanism = MECHANISMS.stream()
                .filter(listener.mechanisms()::contains)
                .filter(name -> listener.isEncrypted() || !name.equals("PLAIN"))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(listener.address() + " offers only " + String.join(", ", listener.mechanisms())
                                + ", but --user requires SCRAM, or PLAIN over TLS; pass a properties file with"
                                + " --client-config"));
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + " required username=" + quote(user.substring(0, colon))
                        + " password=" + quote(user.substring(colon + 1)) + ";");
        return settings;
    }

    private static String quote(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "KafkaCredentials[caFile=" + caFile + "]";
    }
}
