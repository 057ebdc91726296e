package io.millrace.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The credentials and the TLS trust that a command uses for a node's REST API.
 *
 * @param authorization the value of the Authorization header; empty for no authentication
 * @param caFile the CA certificate in PEM format; null for the JVM's default trust store
 * @param isLocalNode whether the node was found through a data directory that this user can read
 */
record RestLogin(String authorization, Path authority, boolean isOwn) {

    private static final String SECRET_FILE = "rest.secret";

    /** @param login NAME:PASSWORD; null for none */
    static RestLogin of(String login, String authority) {
        return new RestLogin(login == null ? "" : "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)),
                authority == null ? null : Path.of(authority), false);
    }

    /** Returns whether the node that runs on a data directory requires authentication. */
    static boolean isNeededOn(Path data) {
        return Files.exists(data.resolve("run").resolve(SECRET_FILE));
    }

    /** Uses the secret that a node writes into its data directory for local users who can read it. */
    static RestLogin on(Path data) throws IOException {
        Path file = data.resolve("run").resolve(SECRET_FILE);
        if (Files.exists(file) && !Files.isReadable(file)) {
            throw new IOException("the node in " + data + " requires authentication, and " + file + " is not readable by this user; use --url and --user");
        }
        return new RestLogin(Files.exists(file) ? "Bearer " + Files.readString(file) : "", null, true);
    }

    void apply(HttpURLConnection connection) throws IOException {
        if (!authorization.isEmpty()) {
            connection.setRequestProperty("Authorization", authorization);
        }
        if (connection instanceof HttpsURLConnection encrypted && (authority != null || isOwn && isHere(connection))) {
            encrypted.setSSLSocketFactory(trusting(authority));
            if (authority == null) {
                encrypted.setHostnameVerifier((_, _) -> true);
            }
        }
    }

    /** @param caFile the CA certificate in PEM format; null to accept any certificate */
    static SSLSocketFactory trusting(Path authority) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, authority == null ? new TrustManager[] {new OwnProcess()} : trusted(authority), null);
            return context.getSocketFactory();
        } catch (NoSuchFileException _) {
            throw new IOException("file " + authority + " (--ca) does not exist");
        } catch (GeneralSecurityException unusable) {
            throw new IOException(authority + " cannot be used: " + unusable.getMessage() + "; pass the CA certificate in PEM format", unusable);
        }
    }

    private static boolean isHere(HttpURLConnection connection) throws IOException {
        InetAddress address = InetAddress.getByName(URI.create(connection.getURL().toString()).getHost());
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    private static TrustManager[] trusted(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(file)) {
            int count = 0;
            for (Certificate certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("ca" + count++, certificate);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /**
     * Accepts any certificate. The data directory identifies a live process and its local port, so no other process can
     * be listening there. The node's certificate may be for a host name that resolves differently on this host.
     */
    private static final class OwnProcess implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            throw new IllegalStateException("this trust manager is for clients only");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            // See above.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
