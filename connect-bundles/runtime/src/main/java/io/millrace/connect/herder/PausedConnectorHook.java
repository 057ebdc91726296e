package io.millrace.connect.herder;

import io.millrace.connect.catalog.Isolated;
import io.millrace.connect.catalog.Provided;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A hook that runs while a connector is paused or stopped, for example to monitor its external resources:
 * {@code public AutoCloseable connectorRests(Map<String, String> config)}. The method must return immediately. Its
 * result is closed when the connector starts or is deleted.
 *
 * @param provided null if there is no hook
 */
record PausedConnectorHook(Provided provided, AutoCloseable handle) {

    static final PausedConnectorHook NONE = new PausedConnectorHook(null, null);

    private static final Logger LOG = LoggerFactory.getLogger(PausedConnectorHook.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Starts the hook. Failures are only logged, because nothing depends on it. */
    static PausedConnectorHook start(HostedConnector connector, Node node) throws InterruptedException {
        try {
            Optional<ConnectorHooks.Target> target = ConnectorHooks.find(connector, node);
            if (target.isPresent()) {
                Provided provided = target.get().entry().provided();
                Optional<Object> result = ConnectorHooks.call(
                        "pause-hook-" + connector.name(),
                        provided,
                        TIMEOUT,
                        "connectorRests",
                        target.get().config());
                if (result.isPresent() && result.get() instanceof AutoCloseable closeable) {
                    return new PausedConnectorHook(provided, closeable);
                }
            }
        } catch (RuntimeException e) {
            LOG.warn(
                    "connector {} is paused or stopped, and monitoring of its external resources failed to start: {}",
                    connector.name(),
                    Traces.brief(e));
        }
        return NONE;
    }

    void stop(String connector) throws InterruptedException {
        if (handle == null) {
            return;
        }
        try {
            Isolated.call("close-pause-hook-" + connector, provided.loader(), TIMEOUT, () -> {
                handle.close();
                return null;
            });
        } catch (RuntimeException e) {
            LOG.warn("connector {}: monitoring of its external resources failed to stop: {}", connector, e.toString());
        }
    }
}
