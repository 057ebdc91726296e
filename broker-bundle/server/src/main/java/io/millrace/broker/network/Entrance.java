package io.millrace.broker.network;

import io.millrace.broker.access.Caller;
import io.millrace.broker.login.Logins;
import io.millrace.broker.tls.TlsServer;
import java.net.InetAddress;
import java.util.function.Supplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * What clients have to pass at a listener before they are served. Immutable.
 *
 * @param tls     null if nothing is encrypted
 * @param logins  null if nobody has to log in: then a client is who its certificate says, or anonymous
 * @param callers tells what a client may do
 * @param nodes   tells where this node listens for other nodes, {@code host:port}, if one asks here; null if it says nothing of that
 */
public record Entrance(TlsServer tls, Logins logins, Callers callers, Supplier<String> nodes) {

    /** For everybody, who may do everything. */
    public static final Entrance OPEN = new Entrance(null, null, (_, _) -> Caller.ANYBODY, null);

    /** Knows what principals may do. */
    @FunctionalInterface
    public interface Callers {
        Caller caller(KafkaPrincipal principal, InetAddress address);
    }

    /** Whether there is nothing to wait for. */
    boolean isOpen() {
        return tls == null && logins == null;
    }
}
