package io.millrace.cli;

import io.millrace.api.text.TextFile;
import java.io.ByteArrayInputStream;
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
record RestCredentials(String authorization, Path caFile, boolean isLocalNode) {

    private static final String SECRET_FILE = "rest.secret";

    /** @param user NAME:PASSWORD; null for none */
    static RestCredentials of(String user, String caFile) {
        return new RestCredentials(
                user == null
                        ? ""
                        : "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)),
                caFile == null ? null : Path.of(caFile),
                false);
    }

    /** Returns whether the node that runs on a data directory requires authentication. */
    static boolean isRequired(Path data) {
        return Files.exists(data.resolve("run").resolve(SECRET_FILE));
    }

    /** Uses the secret that a node writes into its data directory for local users who can read it. */
    static RestCredentials fromDataDirectory(Path data) throws IOException {
        Path file = data.resolve("run").resolve(SECRET_FILE);
        if (Files.exists(file) && !Files.isReadable(file)) {
            throw new IOException("the node in " + data + " requires authentication, and " + file
                    + " is not readable by this user; use --url and --user");
        }
        return new RestCredentials(Files.exists(file) ? "Bearer " + Files.readString(file) : "", null, true);
    }

    void apply(HttpURLConnection connection) throws IOException {
        if (!authorization.isEmpty()) {
            connection.setRequestProperty("Authorization", authorization);
        }
        if (connection instanceof HttpsURLConnection encrypted
                && (caFile != null || isLocalNode && isLocal(connection))) {
            encrypted.setSSLSocketFactory(socketFactory(caFile));
            if (caFile == null) {
                encrypted.setHostnameVerifier((_, _) -> true);
            }
        }
    }

    /** @param caFile the CA certificate in PEM format; null to accept any certificate */
    static SSLSocketFactory socketFactory(Path caFile) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    null, caFile == null ? new TrustManager[] {new TrustLocalNode()} : trustManagers(caFile), null);
            return context.getSocketFactory();
        } catch (NoSuchFileException _) {
            throw new IOException("file " + caFile + " (--ca) does not exist");
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    caFile + " cannot be used: " + e.getMessage() + "; pass the CA certificate in PEM format", e);
        }
    }

    private static boolean isLocal(HttpURLConnection connection) throws IOException {
        InetAddress address =
                InetAddress.getByName(URI.create(connection.getURL().toString()).getHost());
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    private static TrustManager[] trustManagers(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        String text = TextFile.read(file).content();
        try (InputStream in = text.contains("-----BEGIN ")
                ? new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))
                : Files.newInputStream(file)) {
            int count = 0;
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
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
    private static final class TrustLocalNode implements X509TrustManager {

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
