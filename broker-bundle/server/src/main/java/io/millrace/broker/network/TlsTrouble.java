package io.millrace.broker.network;

import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLException;

/** Says in a sentence why a client and this node did not agree on encryption, and what to do. */
final class TlsTrouble {

    private static final Map<String, String> KNOWN = new TreeMap<>(Map.of(
            "nrecognized SSL message", "it does not encrypt; set security.protocol=SASL_SSL in the client, or SSL if it has a certificate",
            "certificate_expired", "the client says that this node's certificate has expired; make a new one",
            "certificate_unknown", "the client does not trust this node's certificate; give it the authority's certificate (ca.crt), and the name that stands in the node's",
            "unknown_ca", "the client does not trust this node's certificate; give it the authority's certificate (ca.crt)",
            "bad_certificate", "the client does not accept this node's certificate; give it the authority's certificate (ca.crt), and the name that stands in the node's",
            "Empty client certificate chain", "it has no certificate, and one is needed here (ssl.client.auth=required)",
            "NotAfter", "its certificate has expired",
            "unable to find valid certification path", "its certificate is of an authority that is not in ssl.ca",
            "protocol_version", "it knows no version of TLS that is enabled here (ssl.enabled.protocols)"));

    private TlsTrouble() {
    }

    static String told(SSLException refused) {
        StringBuilder all = new StringBuilder();
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            all.append(cause.getMessage()).append('\n');
        }
        return KNOWN.entrySet().stream().filter(known -> all.indexOf(known.getKey()) >= 0).map(Map.Entry::getValue).findFirst()
                .orElse("no agreement on encryption: " + refused.getMessage());
    }
}
