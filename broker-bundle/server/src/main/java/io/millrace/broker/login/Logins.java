package io.millrace.broker.login;

import java.util.List;
import java.util.Optional;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The SASL mechanisms of a listener. Thread-safe. */
public interface Logins {

    /** Receives the reason for a failed authentication. It is logged, not sent to the client. */
    interface FailureReason {
        void set(String reason);
    }

    /** SASL mechanisms, the strongest first. */
    List<String> mechanisms();

    /** @param mechanism one of {@link #mechanisms} */
    SaslServer server(String mechanism, FailureReason reason);

    /** Returns the principal that a completed SASL server has authenticated. */
    KafkaPrincipal principal(SaslServer server);

    /** Returns the maximum session lifetime in milliseconds; empty for no limit. */
    default Optional<Long> lifetimeMillis() {
        return Optional.empty();
    }
}
