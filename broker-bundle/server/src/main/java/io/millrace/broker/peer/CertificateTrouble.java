package io.millrace.broker.peer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLException;

/** Says in a sentence why two nodes did not know each other by their certificates, and what to do. */
final class CertificateTrouble {

    static final String NEW_ONE = "have one made by the cluster's authority, with 'millrace secure --node HOST --out DIR' where its key is";

    private record Known(String words, String told) {
    }

    /** What the node that is called tells of the one that calls. The first that fits counts: a path to another authority fails in several ways. */
    private static final List<Known> OF_CALLERS = List.of(
            new Known("nrecognized SSL message", "it does not encrypt, and so is no node of this cluster; " + NEW_ONE),
            new Known("Empty client certificate chain", "it has no certificate; " + NEW_ONE),
            new Known("NotAfter", "its certificate has expired; " + NEW_ONE),
            new Known("PKIX path", "its certificate is of another authority than those of this cluster; " + NEW_ONE),
            new Known("Received fatal alert", "it does not take this node's certificate: that is of another authority, has expired, or is not for the name that"
                    + " it called; its log says which"));

    /** What the node that calls tells of the one that is called. */
    private static final List<Known> OF_CALLED = List.of(
            new Known("NotAfter", "its certificate has expired; " + NEW_ONE),
            new Known("PKIX path", "its certificate is of another authority than this node's; " + NEW_ONE + ", and start this node with that"),
            new Known("No subject alternative", "its certificate is not for the name %1$s; add that where it runs, with 'millrace secure --renew --host %1$s', or"
                    + " call it by a name that the certificate has"),
            new Known("No name matching", "its certificate is not for the name %1$s; add that where it runs, with 'millrace secure --renew --host %1$s', or call it"
                    + " by a name that the certificate has"),
            new Known("Received fatal alert", "it does not take this node's certificate, which is of another authority; " + NEW_ONE));

    private CertificateTrouble() {
    }

    static String ofCaller(SSLException failed) {
        String told = told(OF_CALLERS, failed);
        return told == null ? "no agreement on encryption: " + failed.getMessage() : told;
    }

    /** @return a refusal if it is known to last */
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
