package io.millrace.broker.peer;

import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.tls.TlsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Authenticates nodes by mutual TLS, with certificates from one CA. That CA may also sign client certificates, so a
 * node's certificate must have one of the configured common names. No file is read until there is another node.
 */
public final class NodeCertificates implements PeerAuthenticator {

    private final Supplier<TlsServer> keyLoader;
    private final List<Pattern> names;
    private final String namesText;
    private final boolean required;
    /** Loaded lazily. Guarded by the monitor. */
    private TlsServer keys;

    /**
     * @param keys a TLS context that requires client certificates and trusts only the nodes' CA
     * @param names the common names of nodes; {@code *} matches any characters
     * @param required false while a cluster is being secured and some nodes have no certificate yet
     */
    public NodeCertificates(Supplier<TlsServer> keys, List<String> names, boolean required) {
        this.required = required;
        this.keyLoader = keys;
        this.names = names.stream()
                .map(name ->
                        Stream.of(name.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")))
                .map(name -> Pattern.compile(name, Pattern.CASE_INSENSITIVE))
                .toList();
        this.namesText = String.join(", ", names);
    }

    /**
     * Returns this node's keys.
     *
     * @throws IllegalStateException if they are unusable; the message names the fix
     */
    public synchronized TlsServer keys() {
        if (keys == null) {
            keys = keyLoader.get();
        }
        return keys;
    }

    @Override
    public TlsChannel authenticateOutgoing(SocketChannel channel, InetSocketAddress other) throws IOException {
        TlsChannel encrypted =
                new TlsChannel(channel, () -> keys().clientEngine(other.getHostString(), other.getPort()));
        try {
            check(encrypted.handshake());
            return encrypted;
        } catch (SSLException e) {
            throw explain(e, other);
        }
    }

    @Override
    public boolean allowsPlaintext() {
        return !required;
    }

    @Override
    public TlsChannel authenticateIncoming(SocketChannel channel, ByteBuffer prefix) throws IOException {
        TlsChannel encrypted = new TlsChannel(channel, keys()::engine, prefix);
        try {
            check(encrypted.handshake());
            return encrypted;
        } catch (SSLException e) {
            throw new PeerRejectedException(CertificateErrors.explainIncoming(e));
        }
    }

    private void check(SSLSession session) throws PeerRejectedException {
        if (!isNode(session)) {
            throw new PeerRejectedException("the peer's certificate, " + subject(session)
                    + ", is not a node certificate; its common name must match " + namesText + " (cluster.ssl.names)");
        }
    }

    /** Returns whether the TLS peer is a node. Valid only for connections that trust the nodes' CA alone. */
    public boolean isNode(SSLSession session) {
        String subject = subject(session);
        return !subject.isEmpty()
                && names.stream().anyMatch(name -> name.matcher(subject).matches());
    }

    /** Returns whether this node's certificate is valid for that host name or address. */
    public boolean isValidFor(String host) {
        int dot = host.indexOf('.');
        return hosts().stream()
                .anyMatch(name -> name.equalsIgnoreCase(host)
                        || dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot))
                        || isSameAddress(name, host));
    }

    private static boolean isSameAddress(String one, String other) {
        try {
            return InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns the host names and addresses in this node's certificate. */
    public List<String> hosts() {
        return keys().hosts();
    }

    /** @return the common name; empty without a certificate */
    private static String subject(SSLSession session) {
        try {
            X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
            List<Rdn> parts = new LdapName(certificate.getSubjectX500Principal().getName()).getRdns();
            return parts.stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .map(part -> String.valueOf(part.getValue()))
                    .findFirst()
                    .orElse("");
        } catch (SSLPeerUnverifiedException | InvalidNameException e) {
            return "";
        }
    }

    @Override
    public IOException explain(SSLException e, InetSocketAddress other) {
        Instant expires = keys().expires();
        return expires.isBefore(Instant.now())
                ? new PeerRejectedException(
                        "this node's certificate expired at " + expires + "; " + CertificateErrors.REISSUE_HINT)
                : CertificateErrors.explainOutgoing(e, other);
    }
}
