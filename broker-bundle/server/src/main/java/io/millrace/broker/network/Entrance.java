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
 * @param nodes supplies the {@code host:port} to which a node that connects here is redirected; null for no redirect
 */
public record Entrance(TlsServer tls, Logins logins, Callers callers, Supplier<String> nodes) {

    /** No encryption, no authentication and no ACLs. */
    public static final Entrance OPEN = new Entrance(null, null, (_, _) -> Caller.ANYBODY, null);

    /** Creates the authorization context of a principal. */
    @FunctionalInterface
    public interface Callers {
        Caller caller(KafkaPrincipal principal, InetAddress address);
    }

    /** Whether connections need no handshake. */
    boolean isOpen() {
        return tls == null && logins == null;
    }
}
