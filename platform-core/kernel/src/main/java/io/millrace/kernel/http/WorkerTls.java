package io.millrace.kernel.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** The TLS settings of a Kafka Connect worker's HTTPS listener (KIP-208). Immutable. */
final class WorkerTls {

    private static final String KEYSTORE = "ssl.keystore";
    private static final String TRUSTSTORE = "ssl.truststore";
    private static final String CLIENT_AUTH = "ssl.client.auth";
    private static final String PROTOCOLS = "ssl.enabled.protocols";
    private static final String CIPHERS = "ssl.cipher.suites";
    private static final String IDENTIFICATION = "ssl.endpoint.identification.algorithm";
    private static final Set<String> KEYS = Set.of(
            "ssl.keystore.location",
            "ssl.keystore.password",
            "ssl.keystore.type",
            "ssl.key.password",
            "ssl.truststore.location",
            "ssl.truststore.password",
            "ssl.truststore.type",
            "ssl.protocol",
            "ssl.provider",
            "ssl.keymanager.algorithm",
            "ssl.trustmanager.algorithm",
            "ssl.secure.random.implementation",
            CLIENT_AUTH,
            PROTOCOLS,
            CIPHERS,
            IDENTIFICATION);

    private final String prefix;
    private final Map<String, String> settings;
    private final String clientAuth;
    private final SSLContext server;
    private final SSLContext client;

    private WorkerTls(String prefix, Map<String, String> settings) throws IOException {
        this.prefix = prefix;
        this.settings = settings;
        this.clientAuth = get(CLIENT_AUTH, "none").toLowerCase(Locale.ROOT);
        if (!Set.of("none", "requested", "required").contains(clientAuth)) {
            throw new IOException(prefix + CLIENT_AUTH + "=" + clientAuth + " is not none, requested or required");
        }
        try {
            KeyStore keys = store(KEYSTORE);
            KeyManager[] keyManagers = keyManagers(keys);
            // Without a trust store a worker trusts its own key store, and not the JDK's public CAs.
            TrustManager[] trust =
                    trustManagers(get(TRUSTSTORE + ".location", "").isEmpty() ? keys : store(TRUSTSTORE));
            this.server = context(keyManagers, trust);
            boolean checksHost = !settings.getOrDefault(IDENTIFICATION, "https").isBlank();
            this.client = checksHost
                    ? server
                    : context(keyManagers, new TrustManager[] {new AnyHost((X509TrustManager) trust[0])});
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "the settings " + prefix + "ssl.* of the HTTPS listener cannot be used: " + e.getMessage(), e);
        }
        requireSupported(PROTOCOLS, server.getSupportedSSLParameters().getProtocols());
        requireSupported(CIPHERS, server.getSupportedSSLParameters().getCipherSuites());
    }

    /**
     * As in Kafka Connect, uses only the prefixed settings if there are any, and the unprefixed ones otherwise.
     *
     * @param worker all settings
     * @throws IOException naming the setting that cannot be used
     */
    static WorkerTls of(Map<String, String> worker, String prefix) throws IOException {
        Map<String, String> prefixed = new TreeMap<>();
        worker.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                prefixed.put(key.substring(prefix.length()), value);
            }
        });
        for (String key : prefixed.keySet()) {
            if (!KEYS.contains(key)) {
                throw new IOException(prefix + key + " is not a setting of an HTTPS listener; correct or remove it");
            }
        }
        return prefixed.isEmpty() ? new WorkerTls("", worker) : new WorkerTls(prefix, prefixed);
    }

    SSLContext server() {
        return server;
    }

    /** Returns the context for requests to other nodes. */
    SSLContext client() {
        return client;
    }

    boolean requiresCertificate() {
        return clientAuth.equals("required");
    }

    void configure(SSLParameters parameters) {
        if (requiresCertificate()) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(clientAuth.equals("requested"));
        }
        if (!list(PROTOCOLS).isEmpty()) {
            parameters.setProtocols(
                    supported(PROTOCOLS, server.getSupportedSSLParameters().getProtocols()));
        }
        if (!list(CIPHERS).isEmpty()) {
            parameters.setCipherSuites(
                    supported(CIPHERS, server.getSupportedSSLParameters().getCipherSuites()));
        }
    }

    private String[] supported(String key, String[] all) {
        return list(key).stream().filter(List.of(all)::contains).toArray(String[]::new);
    }

    private void requireSupported(String key, String[] all) throws IOException {
        if (!list(key).isEmpty() && supported(key, all).length == 0) {
            throw new IOException(prefix + key + "=" + settings.get(key) + " names nothing that this JDK supports");
        }
    }

    private KeyStore store(String kind) throws IOException {
        String location = get(kind + ".location", "");
        if (location.isEmpty()) {
            throw new IOException("the HTTPS listener has no certificate; set listeners.https." + kind
                    + ".location and its password");
        }
        try (InputStream in = Files.newInputStream(Path.of(location))) {
            KeyStore store = KeyStore.getInstance(get(kind + ".type", "JKS"));
            String password = settings.get(kind + ".password");
            store.load(in, password == null ? null : password.toCharArray());
            return store;
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    prefix + kind + ".location=" + location + " cannot be read (" + e + "); check the path, " + prefix
                            + kind + ".password and " + prefix + kind + ".type",
                    e);
        }
    }

    private KeyManager[] keyManagers(KeyStore keys) throws GeneralSecurityException {
        boolean hasKey = false;
        for (String alias : Collections.list(keys.aliases())) {
            hasKey |= keys.isKeyEntry(alias);
        }
        if (!hasKey) {
            throw new GeneralSecurityException("the key store holds no private key");
        }
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(get("ssl.keymanager.algorithm", KeyManagerFactory.getDefaultAlgorithm()));
        String password = settings.getOrDefault("ssl.key.password", settings.getOrDefault(KEYSTORE + ".password", ""));
        factory.init(keys, password.toCharArray());
        return factory.getKeyManagers();
    }

    private TrustManager[] trustManagers(KeyStore trusted) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(
                get("ssl.trustmanager.algorithm", TrustManagerFactory.getDefaultAlgorithm()));
        factory.init(trusted);
        return factory.getTrustManagers();
    }

    private SSLContext context(KeyManager[] keys, TrustManager[] trust) throws GeneralSecurityException {
        String protocol = get("ssl.protocol", "TLSv1.3");
        String provider = get("ssl.provider", "");
        String random = get("ssl.secure.random.implementation", "");
        SSLContext context =
                provider.isEmpty() ? SSLContext.getInstance(protocol) : SSLContext.getInstance(protocol, provider);
        context.init(keys, trust, random.isEmpty() ? null : SecureRandom.getInstance(random));
        return context;
    }

    private String get(String key, String defaultValue) {
        String value = settings.getOrDefault(key, "").strip();
        return value.isEmpty() ? defaultValue : value;
    }

    private List<String> list(String key) {
        return Stream.of(get(key, "").split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Checks the certificate chain and not the host name, which the JDK's HTTP client would always check. */
    private static final class AnyHost extends X509ExtendedTrustManager {

        private final X509TrustManager chains;

        AnyHost(X509TrustManager chains) {
            this.chains = chains;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            chains.checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this context is for outgoing connections only");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}
