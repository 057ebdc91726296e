package io.millrace.broker.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLException;

/** Translates TLS handshake failures between nodes into a cause and a fix. */
final class CertificateTrouble {

    static final String NEW_ONE = "issue a certificate from the cluster's CA by running 'millrace secure --node HOST --out DIR' where the CA's key is";

    private record Known(String words, String told) {
    }

    /**
     * The server's explanations of a client's failure. The first match wins, because an untrusted CA causes several
     * errors at once.
     */
    private static final List<Known> OF_CALLERS = List.of(
            new Known("nrecognized SSL message", "it does not use TLS, so it cannot be a node of this cluster; " + NEW_ONE),
            new Known("Empty client certificate chain", "it has no certificate; " + NEW_ONE),
            new Known("NotAfter", "its certificate has expired; " + NEW_ONE),
            new Known("PKIX path", "its certificate is not signed by this cluster's CA; " + NEW_ONE),
            new Known("Received fatal alert", "it rejected this node's certificate, which is from another CA, has expired, or is not valid for the host name that"
                    + " it used; its log says which"));

    /** The client's explanations of a server's failure. */
    private static final List<Known> OF_CALLED = List.of(
            new Known("NotAfter", "its certificate has expired; " + NEW_ONE),
            new Known("PKIX path", "its certificate is signed by a different CA than this node's; " + NEW_ONE + ", and start this node with it"),
            new Known("No subject alternative", "its certificate is not valid for the host name %1$s; add the name on that node with 'millrace secure --renew --host %1$s', or"
                    + " use a name that is in the certificate"),
            new Known("No name matching", "its certificate is not valid for the host name %1$s; add the name on that node with 'millrace secure --renew --host %1$s', or use"
                    + " a name that is in the certificate"),
            new Known("Received fatal alert", "it rejected this node's certificate, which is from another CA; " + NEW_ONE));

    private CertificateTrouble() {
    }

    static String ofCaller(SSLException failed) {
        String told = told(OF_CALLERS, failed);
        return told == null ? "TLS handshake failed: " + failed.getMessage() : told;
    }

    /** Returns a {@link PeerRejectedException} if the failure is known to be permanent. */
    static IOException ofCalled(SSLException failed, InetSocketAddress other) {
        String told = told(OF_CALLED, failed);
        return told == null ? failed : new RefusedException(told.formatted(other.getHostString()));
    }

    private static String told(List<Known> known, SSLException failed) {
        StringBuilder all = new StringBuilder();
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            all.append(cause.getMessage()).append('\n');
        }
        return known.stream().filter(one -> all.indexOf(one.words) >= 0).map(Known::told).findFirst().orElse(null);
    }
}
