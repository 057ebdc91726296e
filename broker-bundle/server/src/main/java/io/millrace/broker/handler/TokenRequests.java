package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Allows delegation token requests only from clients that have authenticated, and not with such a token. */
final class TokenRequests {

    private TokenRequests() {}

    /** @throws UnsupportedByAuthenticationException for any other client */
    static KafkaPrincipal requester(Call call) {
        KafkaPrincipal principal = call.caller().principal();
        if (principal.equals(KafkaPrincipal.ANONYMOUS) || principal.tokenAuthenticated()) {
            throw new UnsupportedByAuthenticationException(
                    "Delegation Token requests require a client that has authenticated, and not with a delegation"
                            + " token");
        }
        return principal;
    }
}
