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
record Resting(Provided provided, AutoCloseable work) {

    static final Resting NONE = new Resting(null, null);

    private static final Logger LOG = LoggerFactory.getLogger(Resting.class);
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** Starts the hook. Failures are only logged, because nothing depends on it. */
    static Resting of(HostedConnector connector, Node node) throws InterruptedException {
        try {
            Optional<OwnMethods.Target> target = OwnMethods.find(connector, node);
            if (target.isPresent()) {
                Provided provided = target.get().entry().provided();
                Optional<Object> work = OwnMethods.call("pause-hook-" + connector.name(), provided, LIMIT, "connectorRests", target.get().config());
                if (work.isPresent() && work.get() instanceof AutoCloseable closeable) {
                    return new Resting(provided, closeable);
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("connector {} is paused or stopped, and monitoring of its external resources failed to start: {}", connector.name(), Traces.brief(e));
        }
        return NONE;
    }

    void end(String connector) throws InterruptedException {
        if (work == null) {
            return;
        }
        try {
            Isolated.call("close-pause-hook-" + connector, provided.loader(), LIMIT, () -> {
                work.close();
                return null;
            });
        } catch (RuntimeException e) {
            LOG.warn("connector {}: monitoring of its external resources failed to stop: {}", connector, e.toString());
        }
    }
}
