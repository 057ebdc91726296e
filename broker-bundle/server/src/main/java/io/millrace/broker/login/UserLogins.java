package io.millrace.broker.login;

import io.millrace.broker.delegation.TokenLogins;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/**
 * Authenticates users with a password, which is the same for all mechanisms, or with a token.
 *
 * @param mechanisms the enabled mechanisms
 * @param lifetimeMillis {@code connections.max.reauth.ms}; empty for no limit
 * @param tokens null unless OAUTHBEARER is enabled
 * @param delegated authenticates clients with delegation tokens
 */
public record UserLogins(Users users, List<String> mechanisms, Optional<Long> lifetimeMillis, Tokens tokens, TokenLogins delegated) implements Logins {

    public UserLogins {
        mechanisms = List.copyOf(mechanisms);
    }

    @Override
    public SaslServer server(String mechanism, Reason reason) {
        if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)) {
            return new PlainSaslServer(callbacks -> answer(null, callbacks, reason));
        }
        if (mechanism.equals(Tokens.MECHANISM)) {
            return tokens.server(reason);
        }
        try {
            ScramMechanism scram = ScramMechanism.forMechanismName(mechanism);
            return new ScramSaslServer(scram, Map.of(), callbacks -> answer(scram, callbacks, reason));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void answer(ScramMechanism scram, Callback[] callbacks, Reason reason) throws UnsupportedCallbackException {
        String user = "";
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> {
                    user = name.getDefaultName();
                    reason.because(users.exists(user) ? "the password of user " + user + " is wrong" : "unknown user " + user);
                }
                case DelegationTokenCredentialCallback token -> reason.because(delegated.answer(scram, user, token) ? "the HMAC of delegation token " + user + " is wrong"
                        : "delegation token " + user + " does not exist or has expired");
                case ScramCredentialCallback credential -> credential.scramCredential(users.credentialOrDecoy(scram, user));
                case PlainAuthenticateCallback password -> password.authenticated(users.isPassword(user, password.password()));
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public KafkaPrincipal principal(SaslServer complete) {
        boolean byToken = ScramMechanism.isScram(complete.getMechanismName())
                && Boolean.parseBoolean((String) complete.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG));
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, complete.getAuthorizationID(), byToken);
    }
}
