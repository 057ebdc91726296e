package io.millrace.broker.login;

import io.millrace.api.broker.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;

/**
 * Authenticates in-process clients with a secret that only this process knows and that is never stored. Each client
 * names the principal that it acts as: a connector, a job or the platform.
 */
public final class PlatformLogins implements Logins {

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final String secret;

    public PlatformLogins() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        secret = HexFormat.of().formatHex(random);
    }

    /** Uses the secret of another node's process. */
    public PlatformLogins(String secret) {
        this.secret = secret;
    }

    /** Returns the secret, for the other nodes that these clients authenticate to. */
    public String secret() {
        return secret;
    }

    /**
     * Returns the settings that a client needs besides the address.
     *
     * @param principal as ACLs name it, such as {@code Connector:orders}
     */
    public Map<String, String> settings(String principal) {
        if (CONTROL.matcher(principal).find()) {
            // Names from an identity provider may contain control characters, which would end the name here.
            throw new IllegalArgumentException("a principal name must not contain control characters");
        }
        String quoted = principal.replace("\\", "\\\\").replace("\"", "\\\"");
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                PlainSaslServer.PLAIN_MECHANISM,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + quoted
                        + "\" password=\"" + secret + "\";");
    }

    @Override
    public List<String> mechanisms() {
        return List.of(PlainSaslServer.PLAIN_MECHANISM);
    }

    @Override
    public SaslServer server(String mechanism, FailureReason reason) {
        return new PlainSaslServer(callbacks -> handleCallbacks(callbacks, reason));
    }

    private void handleCallbacks(Callback[] callbacks, FailureReason reason) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name ->
                    reason.set(name.getDefaultName()
                            + " is not an in-process client; other clients must use another listener");
                case PlainAuthenticateCallback password ->
                    password.authenticated(MessageDigest.isEqual(
                            secret.getBytes(StandardCharsets.US_ASCII),
                            new String(password.password()).getBytes(StandardCharsets.UTF_8)));
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public KafkaPrincipal principal(SaslServer server) {
        Identity identity = Identity.parse(server.getAuthorizationID());
        String[] parts = identity.principal().split(":", 2);
        return identity.host().isEmpty()
                ? new KafkaPrincipal(parts[0], parts[1])
                : new RemotePrincipal(parts[0], parts[1], identity.host());
    }
}
