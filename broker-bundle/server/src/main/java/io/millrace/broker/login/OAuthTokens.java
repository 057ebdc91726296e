package io.millrace.broker.login;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;

/**
 * Validates OAUTHBEARER tokens that an identity provider has signed (KIP-768). It uses Kafka's own validator, so the
 * settings mean the same as in Kafka. Thread-safe.
 */
public final class OAuthTokens {

    public static final String MECHANISM = "OAUTHBEARER";
    private static final String JWKS_URL = "sasl.oauthbearer.jwks.endpoint.url";
    /** The system property in which Kafka requires the operator to allow the URL. */
    private static final String ALLOWED_URLS = BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;

    private final JwtValidator validator = new DefaultJwtValidator();

    /**
     * Fetches the provider's signing keys.
     *
     * @param settings the settings that start with {@code sasl.oauthbearer.}
     * @throws IllegalStateException if the keys cannot be fetched; the message names the setting
     */
    public OAuthTokens(Map<String, String> settings) {
        Map<String, String> configured = new HashMap<>(settings);
        configured.values().removeIf(String::isBlank);
        String url = configured.get(JWKS_URL);
        if (url == null) {
            throw new IllegalStateException(
                    "sasl.enabled.mechanisms includes " + MECHANISM + ", but no signing keys are configured; set "
                            + JWKS_URL + " to the identity provider's keys (JWKS)");
        }
        // The author of the configuration is the operator, so the configured URL is allowed.
        if (System.getProperty(ALLOWED_URLS) == null) {
            System.setProperty(ALLOWED_URLS, url);
        }
        try {
            validator.configure(
                    BrokerSecurityConfigs.CONFIG_DEF.parse(configured),
                    MECHANISM,
                    List.of(new AppConfigurationEntry(
                            OAuthBearerLoginModule.class.getName(), LoginModuleControlFlag.REQUIRED, Map.of())));
        } catch (RuntimeException e) {
            Throwable root = e;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            throw new IllegalStateException(
                    JWKS_URL + "=" + url + ": the identity provider's keys cannot be used: " + root.getMessage()
                            + "; correct the sasl.oauthbearer.* settings",
                    e);
        }
    }

    /** Returns the token's principal; empty if the token is invalid. */
    public Optional<KafkaPrincipal> principal(String token) {
        try {
            return Optional.of(new KafkaPrincipal(
                    KafkaPrincipal.USER_TYPE, validator.validate(token).principalName()));
        } catch (JwtValidatorException _) {
            return Optional.empty();
        }
    }

    SaslServer server(Logins.FailureReason reason) {
        return new OAuthBearerSaslServer(new ValidatorCallbackHandler(validator, reason));
    }

    /** The callback handler of one authentication. */
    private record ValidatorCallbackHandler(JwtValidator validator, Logins.FailureReason reason)
            implements AuthenticateCallbackHandler {

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            throw new IllegalStateException("the validator is configured already");
        }

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                switch (callback) {
                    case OAuthBearerValidatorCallback token -> validate(token);
                    // SASL extensions are accepted but not used.
                    case OAuthBearerExtensionsValidatorCallback extensions ->
                        extensions.inputExtensions().map().keySet().forEach(extensions::valid);
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        }

        private void validate(OAuthBearerValidatorCallback callback) {
            try {
                callback.token(validator.validate(callback.tokenValue()));
            } catch (JwtValidatorException e) {
                // The reason follows the token's claims, which are in braces.
                String message = String.valueOf(e.getMessage());
                int claimsEnd = message.lastIndexOf("}) rejected ");
                reason.set("invalid token: " + message.substring(claimsEnd < 0 ? 0 : claimsEnd + 3));
                callback.error("invalid_token", null, null);
            }
        }

        @Override
        public void close() {
            // The validator is shared, so it stays open.
        }
    }
}
