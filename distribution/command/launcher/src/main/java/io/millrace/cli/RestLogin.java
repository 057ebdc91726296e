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
 * How a command tells a platform who asks, and knows that it is the right one.
 *
 * @param authorization the header; empty where nobody logs in
 * @param authority     PEM file of who signed the platform's certificate; null for those that Java trusts
 * @param isOwn         whether it is the process on a data folder that this user can read
 */
record RestLogin(String authorization, Path authority, boolean isOwn) {

    private static final String SECRET_FILE = "rest.secret";

    /** @param login NAME:PASSWORD; null for none */
    static RestLogin of(String login, String authority) {
        return new RestLogin(login == null ? "" : "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)),
                authority == null ? null : Path.of(authority), false);
    }

    /** Whether clients of the process on a data folder log in. */
    static boolean isNeededOn(Path data) {
        return Files.exists(data.resolve("run").resolve(SECRET_FILE));
    }

    /** By the secret that a process leaves for whoever can read its data folder. */
    static RestLogin on(Path data) throws IOException {
        Path file = data.resolve("run").resolve(SECRET_FILE);
        if (Files.exists(file) && !Files.isReadable(file)) {
            throw new IOException("clients of the platform on " + data + " log in, and " + file + " is another user's; name yourself with --url and --user");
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

    /** @param authority PEM file; null to accept any certificate */
    static SSLSocketFactory trusting(Path authority) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, authority == null ? new TrustManager[] {new OwnProcess()} : trusted(authority), null);
            return context.getSocketFactory();
        } catch (NoSuchFileException _) {
            throw new IOException("there is no file " + authority + ", which --ca names");
        } catch (GeneralSecurityException unusable) {
            throw new IOException(authority + " cannot be used: " + unusable.getMessage() + "; name the PEM file of who signed the platform's certificate", unusable);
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
     * Takes any certificate. The data folder names a process that lives and the port on this machine that it has, which nobody else can have then; its
     * certificate may be for a name that leads elsewhere from here.
     */
    private static final class OwnProcess implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            throw new IllegalStateException("nobody connects here");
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
