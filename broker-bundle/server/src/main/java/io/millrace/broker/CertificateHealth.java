package io.millrace.broker;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.tls.TlsServer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Says which listeners' certificates are over, or will be within a month, and whose new files were rejected. */
record CertificateHealth(Map<ClientListener, TlsServer> listeners, InstantSource clock) implements HealthCheck {

    private static final Duration SOON = Duration.ofDays(30);

    @Override
    public List<Finding> findings() {
        Stream<Finding> rejected = listeners.entrySet().stream().flatMap(listener -> listener.getValue().rejection().stream()
                .map(reason -> new Finding("certificate files", listener.getKey().name(), State.DEGRADED,
                        reason + "; the former certificate stays in use until the next start")));
        return Stream.concat(expiring().stream(), rejected).toList();
    }

    private List<Finding> expiring() {
        Instant now = clock.instant();
        return listeners.entrySet().stream().filter(listener -> listener.getValue().expires().isBefore(now.plus(SOON))).map(listener -> {
            Instant expires = listener.getValue().expires();
            boolean isOver = expires.isBefore(now);
            return new Finding("certificate", listener.getKey().name(), isOver ? State.FAILED : State.DEGRADED, (isOver ? "expired at " : "expires at ") + expires
                    + ", and clients refuse it then; put a new one in its place, with 'millrace secure --renew' if that made it");
        }).toList();
    }
}
