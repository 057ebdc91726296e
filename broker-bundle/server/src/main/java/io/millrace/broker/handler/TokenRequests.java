package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Who may ask for anything about delegation tokens: whoever has logged in, and not by one. */
final class TokenRequests {

    private TokenRequests() {
    }

    /** @throws UnsupportedByAuthenticationException to others */
    static KafkaPrincipal requester(Call call) {
        KafkaPrincipal who = call.caller().principal();
        if (who.equals(KafkaPrincipal.ANONYMOUS) || who.tokenAuthenticated()) {
            throw new UnsupportedByAuthenticationException("Delegation Token requests are for clients that log in, and not by a delegation token");
        }
        return who;
    }
}
