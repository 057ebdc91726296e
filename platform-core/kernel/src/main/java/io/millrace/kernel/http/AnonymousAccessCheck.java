package io.millrace.kernel.http;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an unauthenticated REST API that other machines can reach, and where they could install plugins and so run
 * code. A new node then fails to start unless {@code allow.anonymous} is set. A node with existing data still starts,
 * for compatibility, and reports the problem in its log and health checks.
 */
public final class AnonymousAccessCheck implements HealthCheck {

    private static final Logger LOG = LoggerFactory.getLogger(AnonymousAccessCheck.class);
    private static final String ALLOW_ANONYMOUS = "allow.anonymous";
    private static final AnonymousAccessCheck NO_FINDINGS = new AnonymousAccessCheck(List.of());

    private final List<Finding> findings;

    private AnonymousAccessCheck(List<Finding> findings) {
        this.findings = findings;
    }

    /** @param hasBroker without a broker there are no users to authenticate, as in Kafka Connect */
    public static AnonymousAccessCheck of(NodeConfig config, boolean hasBroker, boolean isSecured) throws IOException {
        String listen = config.get("http.listen");
        if (isSecured
                || !isRemotelyReachable(
                        ListenAddress.parse("http.listen", listen).socketAddresses())) {
            return NO_FINDINGS;
        }
        if (!hasBroker) {
            LOG.warn(
                    "http.listen={} lets any machine that can reach it install plugins and so run arbitrary code; put"
                            + " an authenticating proxy in front of it",
                    listen);
            return NO_FINDINGS;
        }
        boolean isAllowed = config.getBoolean(ALLOW_ANONYMOUS) || config.getBoolean("insecure.allow");
        return of(listen, isAllowed, Files.exists(config.data().resolve("plugins")));
    }

    /** Whether any address is reachable from other machines. Unresolved addresses fail later, at the bind. */
    static boolean isRemotelyReachable(List<InetSocketAddress> addresses) {
        return addresses.stream()
                .anyMatch(address ->
                        !address.isUnresolved() && !address.getAddress().isLoopbackAddress());
    }

    /**
     * @param listen          an address that other machines can reach
     * @param hasExistingData whether a node has run on this data directory before
     */
    static AnonymousAccessCheck of(String listen, boolean isAllowed, boolean hasExistingData) throws IOException {
        if (isAllowed) {
            return NO_FINDINGS;
        }
        String problem = "http.listen=" + listen
                + " lets other machines connect without authentication, install plugins and so run arbitrary code;"
                + " require authentication ('millrace secure' sets that up), use a loopback address such as"
                + " 127.0.0.1:8083, or set "
                + ALLOW_ANONYMOUS + "=true if the network is trusted";
        if (!hasExistingData) {
            throw new IOException(problem);
        }
        LOG.warn("{}. A new node would not start with this setting", problem);
        return new AnonymousAccessCheck(List.of(new Finding("rest", "open to the network", State.DEGRADED, problem)));
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }
}
