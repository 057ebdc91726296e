package io.millrace.cli.security;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Replaces the files that Kafka client settings name with their contents as PEM, for use on another machine. */
public final class InlineClientConfig {

    private static final String TRUST = "ssl.truststore";
    private static final String KEYS = "ssl.keystore";
    private static final String KEY_PASSWORD = "ssl.key.password";

    private final Map<String, String> settings;

    private InlineClientConfig(Map<String, String> settings) {
        this.settings = new HashMap<>(settings);
    }

    /** Omits {@code bootstrap.servers}: as in Kafka's tools, the address on the command line applies. */
    public static Map<String, String> of(Map<String, String> settings) throws IOException {
        InlineClientConfig config = new InlineClientConfig(settings);
        config.settings.remove("bootstrap.servers");
        config.inline(TRUST);
        config.inline(KEYS);
        return config.settings;
    }

    private void inline(String store) throws IOException {
        String location = settings.remove(store + ".location");
        if (location == null) {
            return;
        }
        Path file = Path.of(location.strip());
        if (!Files.isRegularFile(file)) {
            throw new IOException("file " + file + " (" + store + ".location) does not exist");
        }
        String password = settings.remove(store + ".password");
        boolean isPem = "PEM".equals(settings.put(store + ".type", "PEM"));
        try {
            if (isPem && store.equals(TRUST)) {
                settings.put(TRUST + ".certificates", TextFile.read(file).content());
            } else if (isPem) {
                // Kafka takes the entries that it needs from each.
                settings.put(KEYS + ".key", TextFile.read(file).content());
                settings.put(KEYS + ".certificate.chain", settings.get(KEYS + ".key"));
            } else if (store.equals(TRUST)) {
                inlineCertificates(KeyStore.getInstance(file.toFile(), characters(password)));
            } else {
                inlineKey(KeyStore.getInstance(file.toFile(), characters(password)), password);
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    "cannot read " + file + " (" + store + ".location): " + e.getMessage() + "; check " + store
                            + ".type and the passwords",
                    e);
        }
    }

    private void inlineCertificates(KeyStore store) throws GeneralSecurityException {
        StringBuilder pem = new StringBuilder();
        for (String alias : Collections.list(store.aliases())) {
            Certificate certificate = store.getCertificate(alias);
            if (certificate != null) {
                pem.append(Certificates.pem("CERTIFICATE", certificate.getEncoded()));
            }
        }
        if (pem.isEmpty()) {
            throw new GeneralSecurityException("it has no certificate");
        }
        settings.put(TRUST + ".certificates", pem.toString());
    }

    private void inlineKey(KeyStore store, String storePassword) throws GeneralSecurityException {
        char[] password = characters(settings.getOrDefault(KEY_PASSWORD, storePassword));
        settings.remove(KEY_PASSWORD);
        int keys = 0;
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                StringBuilder chain = new StringBuilder();
                for (Certificate certificate : store.getCertificateChain(alias)) {
                    chain.append(Certificates.pem("CERTIFICATE", certificate.getEncoded()));
                }
                settings.put(KEYS + ".certificate.chain", chain.toString());
                settings.put(
                        KEYS + ".key",
                        Certificates.pem(
                                "PRIVATE KEY", store.getKey(alias, password).getEncoded()));
                keys++;
            }
        }
        if (keys != 1) {
            throw new GeneralSecurityException("it has " + keys + " private keys instead of one");
        }
    }

    private static char[] characters(String password) {
        return password == null ? null : password.toCharArray();
    }
}
