package io.millrace.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.broker.Access;
import io.millrace.sql.type.SqlState;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/**
 * Asks a client to prove its password.
 *
 * @param tls null for a connection without encryption
 */
record Login(
        DataInputStream in, MessageWriter out, SSLSocket tls, Authenticator authenticator, String user, String host) {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int CLEARTEXT_PASSWORD = 3;
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;

    /** Returns the principal. */
    String run() throws IOException {
        Authenticator.Method method = authenticator.method();
        // The protocol lets no client say what it supports. Those that know PostgreSQL 17's ALPN name all have SCRAM.
        boolean scram = method == Authenticator.Method.SCRAM_SHA_256
                || (method == Authenticator.Method.AUTO
                        && tls != null
                        && Startup.ALPN.equals(tls.getApplicationProtocol()));
        return (scram ? byScram(method == Authenticator.Method.AUTO) : authenticator.logIn(user, password(), host))
                .orElseThrow(() ->
                        SqlState.INVALID_PASSWORD.error("password authentication failed for user \"" + user + "\""));
    }

    private String password() throws IOException {
        out.int32(CLEARTEXT_PASSWORD).send('R');
        return reply().string();
    }

    /**
     * @param orPassword whether a failure is followed by a request for the password itself. The user may have only a
     *     SHA-512 credential, or a password that PostgreSQL's clients normalize and Kafka's do not.
     */
    private Optional<String> byScram(boolean orPassword) throws IOException {
        Access.ScramVerifier verifier = authenticator.scram(user);
        ScramExchange exchange = new ScramExchange(verifier, certificateHash());
        out.int32(SASL);
        exchange.mechanisms().forEach(out::string);
        out.letter('\0').send('R');
        Message first = reply();
        byte[] nonce = new byte[18];
        RANDOM.nextBytes(nonce);
        String challenge = exchange.challenge(
                first.string(),
                new String(Objects.requireNonNullElse(first.value(), new byte[0]), UTF_8),
                ScramExchange.base64(nonce));
        out.int32(SASL_CONTINUE).bytes(challenge.getBytes(UTF_8)).send('R');
        Optional<String> signature = exchange.finish(new String(reply().rest(), UTF_8));
        if (signature.isPresent()) {
            out.int32(SASL_FINAL).bytes(signature.get().getBytes(UTF_8)).send('R');
            return Optional.of("User:" + user);
        }
        String password = null;
        try {
            password = orPassword ? password() : null;
        } finally {
            if (password == null) {
                verifier.auditFailure(host, Authenticator.ENDPOINT);
            }
        }
        return password == null ? Optional.empty() : authenticator.logIn(user, password, host);
    }

    private Message reply() throws IOException {
        out.flush();
        Message reply = Message.read(in, Startup.MAX_MESSAGE_BYTES);
        if (reply == null) {
            throw new EOFException();
        }
        if (reply.type != 'p') {
            throw Message.violation("expected a password message");
        }
        return reply;
    }

    /** As RFC 5929 defines it; null without TLS, or if the certificate's signature names no hash function. */
    private byte[] certificateHash() throws IOException {
        if (tls == null || !(tls.getSession().getLocalCertificates()[0] instanceof X509Certificate certificate)) {
            return null;
        }
        Matcher hash =
                Pattern.compile("(?:MD5|SHA1|SHA(224|256|384|512))with.*").matcher(certificate.getSigAlgName());
        try {
            return hash.matches()
                    ? MessageDigest.getInstance("SHA-" + Objects.requireNonNullElse(hash.group(1), "256"))
                            .digest(certificate.getEncoded())
                    : null;
        } catch (NoSuchAlgorithmException | CertificateEncodingException e) {
            throw new IOException(e);
        }
    }
}
