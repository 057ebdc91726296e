package io.millrace.broker.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLException;

/** Translates TLS handshake failures between nodes into a cause and a fix. */
final class CertificateErrors {

    static final String REISSUE_HINT =
            "issue a certificate from the cluster's CA by running 'millrace secure --node HOST --out DIR' where the"
                    + " CA's key is";

    private record KnownError(String pattern, String explanation) {}

    /**
     * The server's explanations of a client's failure. The first match wins, because an untrusted CA causes several
     * errors at once.
     */
    private static final List<KnownError> INCOMING = List.of(
            new KnownError(
                    "nrecognized SSL message",
                    "it does not use TLS, so it cannot be a node of this cluster; " + REISSUE_HINT),
            new KnownError("Empty client certificate chain", "it has no certificate; " + REISSUE_HINT),
            new KnownError("NotAfter", "its certificate has expired; " + REISSUE_HINT),
            new KnownError("PKIX path", "its certificate is not signed by this cluster's CA; " + REISSUE_HINT),
            new KnownError(
                    "Received fatal alert",
                    "it rejected this node's certificate, which is from another CA, has expired, or is not valid for"
                            + " the host name that it used; its log says which"));

    /** The client's explanations of a server's failure. */
    private static final List<KnownError> OUTGOING = List.of(
            new KnownError("NotAfter", "its certificate has expired; " + REISSUE_HINT),
            new KnownError(
                    "PKIX path",
                    "its certificate is signed by a different CA than this node's; " + REISSUE_HINT
                            + ", and start this node with it"),
            new KnownError(
                    "No subject alternative",
                    "its certificate is not valid for the host name %1$s; add the name on that node with 'millrace"
                            + " secure --renew --host %1$s', or use a name that is in the certificate"),
            new KnownError(
                    "No name matching",
                    "its certificate is not valid for the host name %1$s; add the name on that node with 'millrace"
                            + " secure --renew --host %1$s', or use a name that is in the certificate"),
            new KnownError(
                    "Received fatal alert",
                    "it rejected this node's certificate, which is from another CA; " + REISSUE_HINT));

    private CertificateErrors() {}

    static String explainIncoming(SSLException failure) {
        String explanation = explain(INCOMING, failure);
        return explanation == null ? "TLS handshake failed: " + failure.getMessage() : explanation;
    }

    /** Returns a {@link PeerRejectedException} if the failure is known to be permanent. */
    static IOException explainOutgoing(SSLException failure, InetSocketAddress other) {
        String explanation = explain(OUTGOING, failure);
        return explanation == null ? failure : new PeerRejectedException(explanation.formatted(other.getHostString()));
    }

    private static String explain(List<KnownError> known, SSLException failure) {
        StringBuilder messages = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            messages.append(cause.getMessage()).append('\n');
        }
        return known.stream()
                .filter(error -> messages.indexOf(error.pattern) >= 0)
                .map(KnownError::explanation)
                .findFirst()
                .orElse(null);
    }
}
