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
public final class OpenNetwork implements HealthCheck {

    private static final Logger LOG = LoggerFactory.getLogger(OpenNetwork.class);
    private static final String ALLOWED = "allow.anonymous";
    private static final OpenNetwork NO = new OpenNetwork(List.of());

    private final List<Finding> findings;

    private OpenNetwork(List<Finding> findings) {
        this.findings = findings;
    }

    /** @param hasBroker without a broker there are no users to authenticate, as in Kafka Connect */
    public static OpenNetwork of(NodeConfig config, boolean hasBroker, boolean isClosed) throws IOException {
        String listen = config.get("http.listen");
        if (isClosed || !isBeyond(ListenAddress.parse("http.listen", listen).socketAddresses())) {
            return NO;
        }
        if (!hasBroker) {
            LOG.warn("http.listen={} lets any machine that can reach it install plugins and so run arbitrary code; put an authenticating proxy in front of it", listen);
            return NO;
        }
        boolean isAllowed = config.getBoolean(ALLOWED) || config.getBoolean("insecure.allow");
        return of(listen, isAllowed, Files.exists(config.data().resolve("plugins")));
    }

    /** Whether any address is reachable from other machines. Unresolved addresses fail later, at the bind. */
    static boolean isBeyond(List<InetSocketAddress> addresses) {
        return addresses.stream().anyMatch(address -> !address.isUnresolved() && !address.getAddress().isLoopbackAddress());
    }

    /**
     * @param listen          an address that other machines can reach
     * @param hasExistingData whether a node has run on this data directory before
     */
    static OpenNetwork of(String listen, boolean isAllowed, boolean hasRun) throws IOException {
        if (isAllowed) {
            return NO;
        }
        String trouble = "http.listen=" + listen + " lets other machines connect without authentication, install plugins and so run arbitrary code; require authentication"
                + " ('millrace secure' sets that up), use a loopback address such as 127.0.0.1:8083, or set " + ALLOWED + "=true if the network is trusted";
        if (!hasRun) {
            throw new IOException(trouble);
        }
        LOG.warn("{}. A new node would not start with this setting", trouble);
        return new OpenNetwork(List.of(new Finding("rest", "open to the network", State.DEGRADED, trouble)));
    }

    @Override
    public List<Finding> findings() {
        return findings;
    }
}
