package io.millrace.broker.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of TLS. It reloads its files when they change, and later connections use the new certificate.
 * Thread-safe.
 */
public final class TlsServer {

    private static final Logger LOG = LoggerFactory.getLogger(TlsServer.class);
    private static final long RELOAD_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * @param expires the earliest expiry among the certificates
     * @param hosts the subject alternative names of the certificates
     */
    private record Loaded(DefaultSslEngineFactory factory, Instant expires, List<String> hosts) {}

    private final TlsFiles files;
    private final SslPrincipalMapper principalMapper;
    private volatile Loaded loaded;
    /** Why the current files are not in use; null if they are. */
    private volatile String rejection;
    /** Both guarded by {@code this}. */
    private String fingerprint;

    private long lastCheck;

    /**
     * @param mappingRules {@code ssl.principal.mapping.rules}
     * @throws IllegalStateException if the keys cannot be loaded; the message names the setting and the fix
     */
    public TlsServer(TlsFiles files, String mappingRules) {
        this.files = files;
        try {
            this.principalMapper = SslPrincipalMapper.fromRules(mappingRules.isBlank() ? "DEFAULT" : mappingRules);
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "ssl.principal.mapping.rules=" + mappingRules + ": " + e.getMessage()
                            + "; use comma-separated rules such as RULE:^CN=([^,]+).*$/$1/ and DEFAULT",
                    e);
        }
        this.fingerprint = files.fingerprint();
        this.lastCheck = System.nanoTime();
        this.loaded = load(files);
    }

    private static Loaded load(TlsFiles files) {
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        try {
            Map<String, Object> settings = files.read();
            factory.configure(settings);
            KeyStore keys = factory.keystore();
            KeyPairs.check(keys, settings);
            Instant expires = Instant.MAX;
            List<String> hosts = new ArrayList<>();
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.getCertificate(alias) instanceof X509Certificate certificate) {
                    Instant end = certificate.getNotAfter().toInstant();
                    expires = end.isBefore(expires) ? end : expires;
                    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
                    if (names != null) {
                        names.forEach(name -> hosts.add(String.valueOf(name.get(1))));
                    }
                }
            }
            return new Loaded(factory, expires, List.copyOf(hosts));
        } catch (KafkaException | GeneralSecurityException e) {
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            throw new IllegalStateException(
                    "the keys for TLS cannot be used: " + root.getMessage()
                            + "; check the files and passwords in the ssl.* settings",
                    e);
        }
    }

    private Loaded current() {
        synchronized (this) {
            if (System.nanoTime() - lastCheck > RELOAD_CHECK_NANOS) {
                String latest = files.fingerprint();
                if (!latest.equals(fingerprint)) {
                    fingerprint = latest;
                    try {
                        loaded = replacement();
                        rejection = null;
                        LOG.info(
                                "reloaded the keys for TLS; new connections use the certificate that expires at {}",
                                loaded.expires);
                    } catch (IllegalStateException e) {
                        rejection = e.getMessage();
                        LOG.error("{}; the previous certificate stays in use", e.getMessage());
                    }
                }
                lastCheck = System.nanoTime();
            }
        }
        return loaded;
    }

    private Loaded replacement() {
        Loaded next = load(files);
        if (next.expires.isBefore(Instant.now()) && next.expires.isBefore(loaded.expires)) {
            throw new IllegalStateException(
                    "the new TLS certificate expired at " + next.expires + "; replace it with a valid one");
        }
        return next;
    }

    /** Returns why the last changed files are not in use; empty if they are. */
    public Optional<String> rejection() {
        current();
        return Optional.ofNullable(rejection);
    }

    /** Creates the engine for one incoming connection. */
    public SSLEngine engine() {
        return current().factory.createServerSslEngine("", 0);
    }

    /** Creates the engine for an outgoing connection to another node, whose certificate must be valid for the host. */
    public SSLEngine clientEngine(String host, int port) {
        return current().factory.createClientSslEngine(host, port, "HTTPS");
    }

    /** Returns the context for servers that create their own connections. It is replaced when the files change. */
    public SSLContext context() {
        return current().factory.sslContext();
    }

    /** Returns the earliest expiry among this node's certificates. */
    public Instant expires() {
        return current().expires;
    }

    /** Returns the host names and addresses in this node's certificates. */
    public List<String> hosts() {
        return current().hosts;
    }

    /** Returns the peer's principal according to its certificate. */
    public KafkaPrincipal principal(SSLSession session) throws IOException {
        try {
            return new KafkaPrincipal(
                    KafkaPrincipal.USER_TYPE,
                    principalMapper.getName(session.getPeerPrincipal().getName()));
        } catch (SSLPeerUnverifiedException _) {
            return KafkaPrincipal.ANONYMOUS;
        }
    }
}
