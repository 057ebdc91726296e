package io.millrace.broker.network;

import io.millrace.broker.access.Caller;
import io.millrace.broker.login.Logins;
import io.millrace.broker.tls.TlsServer;
import java.net.InetAddress;
import java.util.function.Supplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The TLS, authentication and authorization of a listener. Immutable.
 *
 * @param tls null if the listener does not encrypt
 * @param logins null without SASL; a client is then identified by its certificate, or is anonymous
 * @param callers creates the authorization context of a client
 * @param clusterAddress supplies the {@code host:port} to which a node that connects here is redirected; null for no
 * redirect
 */
public record ListenerSecurity(TlsServer tls, Logins logins, Callers callers, Supplier<String> clusterAddress) {

    /** No encryption, no authentication and no ACLs. */
    public static final ListenerSecurity UNSECURED =
            new ListenerSecurity(null, null, (_, _) -> Caller.UNRESTRICTED, null);

    /** Creates the authorization context of a principal. */
    @FunctionalInterface
    public interface Callers {
        Caller caller(KafkaPrincipal principal, InetAddress address);
    }

    /** Whether connections need no handshake. */
    boolean needsNoHandshake() {
        return tls == null && logins == null;
    }
}
