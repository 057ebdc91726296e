package io.millrace.broker.network;

import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLException;

/** Explains in one sentence why a TLS handshake failed, and how to fix it. */
final class TlsFailures {

    private static final Map<String, String> KNOWN = new TreeMap<>(Map.of(
            "nrecognized SSL message",
                    "the client does not use TLS; set security.protocol=SASL_SSL in the client, or SSL if it has a"
                            + " certificate",
            "certificate_expired", "the client reports that this node's certificate has expired; renew it",
            "certificate_unknown",
                    "the client does not trust this node's certificate; give it the CA certificate (ca.crt), and"
                            + " connect with a host name from the node's certificate",
            "unknown_ca", "the client does not trust this node's certificate; give it the CA certificate (ca.crt)",
            "bad_certificate",
                    "the client does not accept this node's certificate; give it the CA certificate (ca.crt), and"
                            + " connect with a host name from the node's certificate",
            "Empty client certificate chain",
                    "the client has no certificate, but one is required (ssl.client.auth=required)",
            "NotAfter", "the client's certificate has expired",
            "unable to find valid certification path",
                    "the client's certificate is signed by a CA that is not in ssl.ca",
            "protocol_version", "the client supports none of the enabled TLS versions (ssl.enabled.protocols)"));

    private TlsFailures() {}

    static String describe(SSLException failure) {
        StringBuilder messages = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            messages.append(cause.getMessage()).append('\n');
        }
        return KNOWN.entrySet().stream()
                .filter(known -> messages.indexOf(known.getKey()) >= 0)
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("TLS handshake failed: " + failure.getMessage());
    }
}
