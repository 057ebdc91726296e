package io.millrace.connect.herder;

import io.millrace.connect.catalog.Kind;
import io.millrace.connect.catalog.Provided;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a connector's class that its connector is gone for good, so that it can clear away what it made outside:
 * {@code public boolean connectorDeleted(Map<String, String> config)}.
 */
final class Deletion {

    /** Whoever deletes a connector waits for it. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(Deletion.class);
    private static final String METHOD = "connectorDeleted";

    private Deletion() {}

    /** Of a connector that has stopped. What fails in it is logged. */
    static void of(HostedConnector connector, Node node) throws InterruptedException {
        String name = connector.name();
        try {
            Optional<ConnectorHooks.Target> target = ConnectorHooks.find(connector, node);
            if (target.isEmpty()) {
                LOG.warn("connector {} was deleted while its plugin is not installed; any external resources that it created remain", name);
            } else if (tell(name, target.get().entry().provided(), target.get().config(), LIMIT) && target.get().entry().kind() == Kind.SOURCE) {
                Offsets.forget(node, connector);
            }
        } catch (RuntimeException e) {
            LOG.warn("connector {} was deleted, but external resources that it created may remain: {}", name, Traces.brief(e));
        }
    }

    /** @return whether the positions that are stored of a source lead nowhere any more */
    static boolean tell(String connector, Provided provided, Map<String, String> config, Duration limit) throws InterruptedException {
        return ConnectorHooks.call("delete-" + connector, provided, limit, METHOD, config).equals(Optional.of(true));
    }
}
