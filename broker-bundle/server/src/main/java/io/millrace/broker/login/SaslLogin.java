package io.millrace.broker.login;

import java.util.Optional;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;

/**
 * The SASL state of one connection, including re-authentication (KIP-368). It computes responses and has no socket. The
 * connection must be closed after a failure. Confined to one thread at a time.
 */
public final class SaslLogin {

    private final Logins logins;
    private String mechanism;
    private SaslServer server;
    private boolean isRaw;
    private KafkaPrincipal principal;
    private String failure;
    private String reason = "";
    private long expiresAt = Long.MAX_VALUE;

    public SaslLogin(Logins logins) {
        this.logins = logins;
    }

    /** Handles SaslHandshake, which selects the mechanism. */
    public AbstractResponse handshake(SaslHandshakeRequestData request, short version) {
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(logins.mechanisms());
        if (server != null) {
            failure = "the client sent another SaslHandshake before authentication was complete";
            return new SaslHandshakeResponse(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
        }
        if (!logins.mechanisms().contains(request.mechanism()) || mechanism != null && !mechanism.equals(request.mechanism())) {
            failure = "SASL mechanism " + request.mechanism() + " is not enabled; enabled are " + logins.mechanisms() + " (sasl.enabled.mechanisms)";
            return new SaslHandshakeResponse(response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
        }
        mechanism = request.mechanism();
        isRaw = version == 0;
        server = logins.server(mechanism, why -> reason = why);
        return new SaslHandshakeResponse(response);
    }

    /** Whether the next frame is a raw SASL token instead of a request, as clients before Kafka 1.0 send it. */
    public boolean expectsToken() {
        return isRaw && server != null;
    }

    /** @return the response to a raw SASL token; empty on failure, which such a client sees as a closed connection */
    public Optional<byte[]> token(byte[] token, long nowMillis) {
        try {
            byte[] answer = evaluate(token, nowMillis);
            return Optional.of(answer == null ? new byte[0] : answer);
        } catch (SaslException | SaslAuthenticationException e) {
            fail(e);
            return Optional.empty();
        }
    }

    public AbstractResponse authenticate(SaslAuthenticateRequestData request, long nowMillis) {
        SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
        if (server == null) {
            failure = "the client sent SaslAuthenticate without a SaslHandshake";
            return new SaslAuthenticateResponse(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                    .setErrorMessage("SaslAuthenticate request received without a SaslHandshake before it"));
        }
        try {
            byte[] answer = evaluate(request.authBytes(), nowMillis);
            boolean isDone = server == null;
            return new SaslAuthenticateResponse(response.setAuthBytes(answer == null ? new byte[0] : answer)
                    .setSessionLifetimeMs(isDone && expiresAt != Long.MAX_VALUE ? Math.max(0, expiresAt - nowMillis) : 0));
        } catch (SaslException | SaslAuthenticationException e) {
            String told = e instanceof SaslAuthenticationException ? e.getMessage()
                    : "Authentication failed during authentication due to invalid credentials with SASL mechanism " + mechanism;
            fail(e);
            return new SaslAuthenticateResponse(response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code()).setErrorMessage(told));
        }
    }

    private byte[] evaluate(byte[] token, long nowMillis) throws SaslException {
        byte[] answer = server.evaluateResponse(token);
        if (server.isComplete()) {
            KafkaPrincipal known = logins.principal(server);
            if (principal != null && !principal.equals(known)) {
                throw new SaslAuthenticationException("Cannot change principals during re-authentication from " + principal + " to " + known);
            }
            principal = known;
            Object until = server.getNegotiatedProperty(SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
            expiresAt = Math.min(until instanceof Long end ? end : Long.MAX_VALUE, logins.lifetimeMillis().map(millis -> nowMillis + millis).orElse(Long.MAX_VALUE));
            end();
        }
        return answer;
    }

    private void fail(Exception refused) {
        String told = String.valueOf(refused.getMessage());
        failure = told.contains("client nonce") ? "the client sends its SCRAM nonce twice, as librdkafka before 2.6.1 does; use PLAIN or upgrade the client"
                : told.contains("principals") || reason.isEmpty() ? told : reason;
        end();
    }

    private void end() {
        try {
            server.dispose();
        } catch (SaslException e) {
            throw new IllegalStateException(e);
        } finally {
            server = null;
        }
    }

    /** Returns the authenticated principal; null until authentication is complete. */
    public KafkaPrincipal principal() {
        return principal;
    }

    /** Returns why authentication failed; null if it has not. */
    public String failure() {
        return failure;
    }

    /** Whether the session has expired without re-authentication. */
    public boolean isOver(long nowMillis) {
        return nowMillis > expiresAt;
    }
}
