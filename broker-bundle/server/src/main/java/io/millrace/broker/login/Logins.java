package io.millrace.broker.login;

import java.util.List;
import java.util.Optional;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** By what clients of a listener can log in. Thread-safe. */
public interface Logins {

    /** Why somebody is not let in: for the log, not for the client. */
    interface Reason {
        void because(String reason);
    }

    /** SASL mechanisms, the strongest first. */
    List<String> mechanisms();

    /** @param mechanism one of {@link #mechanisms} */
    SaslServer server(String mechanism, Reason reason);

    /** Who it is that a server let in. */
    KafkaPrincipal principal(SaslServer complete);

    /** For how many milliseconds a login is good, at most; empty for ever. */
    default Optional<Long> lifetimeMillis() {
        return Optional.empty();
    }
}
