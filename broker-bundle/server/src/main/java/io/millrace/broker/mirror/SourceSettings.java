package io.millrace.broker.mirror;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Kafka client settings with which a mirror reaches its source. They come from a REST request, so none may name a
 * class or a file of the node. No message quotes a secret. Pure.
 */
public final class SourceSettings {

    private static final String PROTOCOL = "security.protocol";
    private static final String MECHANISM = "sasl.mechanism";
    private static final String JAAS = "sasl.jaas.config";
    private static final int MAX_CHARACTERS = 512 << 10;

    /** Keys, and certificates, which are merely long. */
    private static final Set<String> HIDDEN = Set.of(
            JAAS,
            "ssl.keystore.key",
            "ssl.key.password",
            "ssl.keystore.certificate.chain",
            "ssl.truststore.certificates");

    private static final Set<String> VISIBLE = Set.of(
            PROTOCOL,
            MECHANISM,
            "ssl.truststore.type",
            "ssl.keystore.type",
            "ssl.endpoint.identification.algorithm",
            "ssl.protocol",
            "ssl.enabled.protocols",
            "ssl.cipher.suites",
            "client.id",
            "client.dns.lookup",
            "request.timeout.ms",
            "receive.buffer.bytes",
            "send.buffer.bytes");

    private static final Pattern LOGIN = Pattern.compile(
            "\\s*+org\\.apache\\.kafka\\.common\\.security\\.(plain\\.Plain|scram\\.Scram)LoginModule\\s++required"
                    + "(?:\\s++(?:username|password|tokenauth)\\s*+=\\s*+"
                    + "(?:\"(?:[^\"\\\\\\r\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\r\\n]++|\\\\.)*+'|[A-Za-z][\\w.-]*+))"
                    + "{2,3}+\\s*+;\\s*+");

    private SourceSettings() {}

    /** @throws IllegalArgumentException naming the settings that are not allowed, or that do not fit together */
    public static void check(Map<String, String> settings) {
        List<String> unknown = settings.keySet().stream()
                .filter(name -> !HIDDEN.contains(name) && !VISIBLE.contains(name))
                .sorted()
                .toList();
        // The rest of a wrapped line looks like a name, and may be a password.
        require(
                unknown.stream().allMatch(name -> name.matches("[a-z]+(\\.[a-z0-9]+)*")),
                "the client settings have a line that is not a setting; end a line that continues with a backslash");
        require(
                unknown.isEmpty(),
                "a mirror does not accept the client setting " + String.join(", ", unknown)
                        + (unknown.stream().anyMatch(name -> name.endsWith(".location"))
                                ? "; pass certificates and keys as PEM text, as 'millrace mirror' does"
                                : "; remove it"));
        require(
                settings.values().stream().mapToLong(String::length).sum() <= MAX_CHARACTERS,
                "the client settings exceed " + MAX_CHARACTERS + " characters; trust fewer certificates");
        for (String type : List.of("ssl.truststore.type", "ssl.keystore.type")) {
            require(settings.getOrDefault(type, "PEM").equals("PEM"), type + " must be PEM");
        }
        String protocol = settings.getOrDefault(PROTOCOL, "PLAINTEXT").toUpperCase(Locale.ROOT);
        require(
                Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL").contains(protocol),
                PROTOCOL + " must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
        for (String name : settings.keySet()) {
            require(
                    (!name.startsWith("ssl.") || protocol.endsWith("SSL"))
                            && (!name.startsWith("sasl.") || protocol.startsWith("SASL")),
                    name + " has no effect with " + PROTOCOL + "=" + protocol + "; change that, or remove it");
        }
        if (protocol.startsWith("SASL")) {
            checkLogin(settings.getOrDefault(MECHANISM, ""), settings.getOrDefault(JAAS, ""));
        }
    }

    private static void checkLogin(String mechanism, String jaas) {
        require(
                Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512").contains(mechanism),
                MECHANISM + " must be PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; a client certificate works too");
        String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
        Matcher login = LOGIN.matcher(jaas);
        require(
                login.matches() && login.group(1).equals(module),
                JAAS + " must have the form org.apache.kafka.common.security." + module
                        + "LoginModule required username=\"NAME\" password=\"PASSWORD\";");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Returns the settings as they may be shown. */
    public static Map<String, String> redacted(Map<String, String> settings) {
        Map<String, String> shown = new HashMap<>(settings);
        shown.replaceAll((name, value) -> VISIBLE.contains(name) ? value : "[hidden]");
        return shown;
    }

    /** Returns a new, modifiable map with all that an admin client or a consumer needs to connect. */
    public static Map<String, Object> forClient(String bootstrap, Map<String, String> settings) {
        Map<String, Object> client = new HashMap<>(settings);
        client.put("bootstrap.servers", bootstrap);
        client.putIfAbsent("client.id", "millrace-mirror");
        client.put("enable.metrics.push", false);
        client.put("metric.reporters", "");
        if (settings.containsKey("ssl.truststore.certificates")) {
            client.put("ssl.truststore.type", "PEM");
        }
        if (settings.containsKey("ssl.keystore.key")) {
            client.put("ssl.keystore.type", "PEM");
        }
        return client;
    }
}
