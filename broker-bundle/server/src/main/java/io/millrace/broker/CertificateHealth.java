package io.millrace.broker;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.tls.TlsServer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reports listener certificates that have expired or expire within 30 days, and rejected certificate files. */
record CertificateHealth(Map<ClientListener, TlsServer> listeners, InstantSource clock) implements HealthCheck {

    private static final Duration WARNING_PERIOD = Duration.ofDays(30);

    @Override
    public List<Finding> findings() {
        Stream<Finding> rejected = listeners.entrySet().stream()
                .flatMap(listener -> listener.getValue().rejection().stream()
                        .map(reason -> new Finding(
                                "certificate files",
                                listener.getKey().name(),
                                State.DEGRADED,
                                reason + "; the previous certificate stays in use until the next start")));
        return Stream.concat(expiring().stream(), rejected).toList();
    }

    private List<Finding> expiring() {
        Instant now = clock.instant();
        return listeners.entrySet().stream()
                .filter(listener -> listener.getValue().expires().isBefore(now.plus(WARNING_PERIOD)))
                .map(listener -> {
                    Instant expires = listener.getValue().expires();
                    boolean isExpired = expires.isBefore(now);
                    return new Finding(
                            "certificate",
                            listener.getKey().name(),
                            isExpired ? State.FAILED : State.DEGRADED,
                            (isExpired ? "expired at " : "expires at ") + expires
                                    + ", and clients reject an expired certificate; replace it, with 'millrace secure"
                                    + " --renew' if that command created it");
                })
                .toList();
    }
}
