package io.millrace.broker.tls;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/**
 * The files with keys and certificates: Millrace's PEM settings ({@code ssl.certificate}, {@code ssl.key},
 * {@code ssl.ca}), or Kafka's key store and trust store settings.
 *
 * @param settings the {@code ssl.*} settings; blank ones are dropped
 */
public record TlsFiles(Map<String, String> settings) {

    private static final String CERTIFICATE = "ssl.certificate";
    private static final String KEY = "ssl.key";
    private static final String CA = "ssl.ca";
    private static final String PEM = "PEM";
    private static final List<String> FILES = List.of(
            CERTIFICATE, KEY, CA, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);

    public TlsFiles {
        settings = settings.entrySet().stream()
                .filter(setting -> !setting.getValue().isBlank())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Whether a setting, or its per-listener override, is the path of one of these files. */
    public static boolean isFile(String key) {
        return FILES.stream().anyMatch(file -> key.equals(file) || key.endsWith("." + file));
    }

    /**
     * Reads the PEM files.
     *
     * @return the settings from which Kafka's classes build the key store and the trust store
     * @throws IllegalStateException if a setting is invalid; the message names it and the fix
     */
    Map<String, Object> read() {
        Map<String, Object> kafkaSettings = new HashMap<>(settings);
        FILES.forEach(kafkaSettings::remove);
        if (settings.containsKey(CERTIFICATE) != settings.containsKey(KEY)) {
            throw new IllegalStateException(
                    CERTIFICATE + " and " + KEY + " belong together, but only one is set; set both to their PEM files");
        }
        if (settings.containsKey(CERTIFICATE)) {
            kafkaSettings.put(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, PEM);
            kafkaSettings.put(SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, text(CERTIFICATE));
            kafkaSettings.put(SslConfigs.SSL_KEYSTORE_KEY_CONFIG, key());
        } else if (settings.containsKey(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG)) {
            kafkaSettings.put(
                    SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
                    file(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG).toString());
        } else if (!settings.containsKey(SslConfigs.SSL_KEYSTORE_KEY_CONFIG)) {
            throw new IllegalStateException("no TLS certificate is configured; set " + CERTIFICATE + " and " + KEY
                    + " to PEM files, or create them with 'millrace secure'");
        }
        if (settings.containsKey(CA)) {
            kafkaSettings.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, PEM);
            kafkaSettings.put(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG, text(CA));
        } else if (settings.containsKey(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG)) {
            kafkaSettings.put(
                    SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
                    file(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG).toString());
        }
        ConfigDef definition = new ConfigDef();
        SslConfigs.addClientSslSupport(definition);
        definition.define(
                BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG,
                ConfigDef.Type.STRING,
                BrokerSecurityConfigs.SSL_CLIENT_AUTH_DEFAULT,
                ConfigDef.ValidString.in("required", "requested", "none"),
                ConfigDef.Importance.HIGH,
                "");
        kafkaSettings.keySet().retainAll(definition.names());
        try {
            return definition.parse(kafkaSettings);
        } catch (ConfigException e) {
            throw new IllegalStateException(e.getMessage() + "; correct it in millrace.properties or --set");
        }
    }

    private String key() {
        String key = RsaKeys.toPkcs8(text(KEY));
        if (key.contains("BEGIN RSA PRIVATE KEY") || key.contains("BEGIN EC PRIVATE KEY")) {
            throw new IllegalStateException(KEY + "=" + settings.get(KEY)
                    + " is not in PKCS#8 format; convert it with: openssl pkcs8 -topk8 -nodes -in " + settings.get(KEY)
                    + " -out node.key");
        }
        if (!key.contains("PRIVATE KEY-----")) {
            throw new IllegalStateException(KEY + "=" + settings.get(KEY)
                    + " contains no private key; use the PEM file with the key of " + CERTIFICATE);
        }
        return key;
    }

    private String text(String key) {
        try {
            String text =
                    TextFile.read(file(key)).content().replace("\uFEFF", "").replaceAll("\r\n?", "\n");
            if (!text.contains("-----BEGIN ")) {
                throw new IllegalStateException(key + "=" + settings.get(key)
                        + " is not a PEM file; for key stores use ssl.keystore.location and ssl.truststore.location");
            }
            return text;
        } catch (IOException e) {
            throw new IllegalStateException(
                    key + "=" + settings.get(key) + " cannot be read: " + e + "; give this user permission to read it",
                    e);
        }
    }

    private Path file(String key) {
        try {
            Path file = Path.of(settings.get(key)).toAbsolutePath();
            if (!Files.isRegularFile(file)) {
                throw new IllegalStateException(
                        key + "=" + settings.get(key) + ": file " + file + " does not exist; correct the path");
            }
            return file;
        } catch (InvalidPathException e) {
            throw new IllegalStateException(key + "=" + settings.get(key) + " is not a valid path: " + e.getReason());
        }
    }

    /** Returns a string that changes when one of the files does. */
    String fingerprint() {
        return FILES.stream()
                .filter(settings::containsKey)
                .flatMap(key -> {
                    Path file = Path.of(settings.get(key));
                    try {
                        return Stream.of(file + " " + Files.getLastModifiedTime(file) + " " + Files.size(file));
                    } catch (IOException e) {
                        return Stream.of(file + " " + e);
                    }
                })
                .collect(Collectors.joining("\n"));
    }

    /** Whether clients must present a certificate. */
    public boolean requiresClientCertificate() {
        return "required".equals(settings.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG));
    }
}
