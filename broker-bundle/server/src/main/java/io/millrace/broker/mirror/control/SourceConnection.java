package io.millrace.broker.mirror.control;

import io.millrace.broker.mirror.SourceSettings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;

/** Connects to a source on demand, and explains its failures in one line. Thread-safe; methods block. */
final class SourceConnection implements AutoCloseable {

    /** The source cannot be used at all. The message has the cause and the fix. */
    static final class Unavailable extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Unavailable(String message) {
            super(message);
        }
    }

    private final String bootstrap;
    private final Map<String, String> settings;
    private final AtomicReference<Site> site = new AtomicReference<>();
    private volatile boolean closed;

    SourceConnection(String bootstrap, Map<String, String> settings) {
        this.bootstrap = bootstrap;
        this.settings = settings;
    }

    boolean uses(String otherBootstrap, Map<String, String> otherSettings) {
        return bootstrap.equals(otherBootstrap) && settings.equals(otherSettings);
    }

    Optional<Site> current() {
        return Optional.ofNullable(site.get());
    }

    /** @throws Unavailable if there is no connection and none can be made */
    Site site() {
        if (site.get() == null) {
            Optional<String> problem = SourceProbe.problem(bootstrap, settings);
            if (problem.isPresent()) {
                throw new Unavailable(problem.get());
            }
            Site created = new Site(SourceSettings.forClient(bootstrap, settings));
            if (!site.compareAndSet(null, created)) {
                created.close();
            }
        }
        if (closed) {
            disconnect();
        }
        return current().orElseThrow(() -> new Unavailable("the connection to the source was closed; try again"));
    }

    /** @param clusterId the id that the source must have; null for any */
    SourceState read(String clusterId, MirrorConfig config, Set<String> mirrored, Predicate<String> skipped) {
        SourceState state;
        try {
            state = new SourceReader(site(), config).read(mirrored, skipped);
        } catch (AuthenticationException e) {
            disconnect();
            throw new Unavailable("the source refused the login (" + e.getMessage()
                    + "); pass valid credentials with --client-config");
        } catch (KafkaException e) {
            Optional<String> problem = current().flatMap(_ -> SourceProbe.problem(bootstrap, settings));
            problem.ifPresent(_ -> disconnect());
            throw new Unavailable(problem.orElse("requests to the source at " + bootstrap + " fail ("
                    + SourceReader.reason(e) + "); check the client settings, and that this node can reach the"
                    + " addresses that the source's brokers advertise"));
        }
        if (clusterId != null && !clusterId.equals(state.clusterId())) {
            throw new Unavailable(bootstrap + " is now cluster " + state.clusterId() + " instead of " + clusterId
                    + "; correct the address with update --source, or fail over and create a new mirror");
        }
        return state;
    }

    private void disconnect() {
        Optional.ofNullable(site.getAndSet(null)).ifPresent(Site::close);
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
