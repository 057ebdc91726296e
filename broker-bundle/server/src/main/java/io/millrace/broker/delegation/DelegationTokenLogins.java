package io.millrace.broker.delegation;

import io.millrace.broker.metadata.ClusterImage;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/**
 * Authenticates clients by SCRAM with {@code tokenauth=true}: the token ID is the user name, the HMAC the password.
 * Thread-safe.
 */
public record DelegationTokenLogins(DelegationTokens tokens, Supplier<ClusterImage> image, InstantSource clock) {

    /** @return whether the token is valid; if not, the callback stays empty and authentication fails */
    public boolean supplyCredential(ScramMechanism mechanism, String id, DelegationTokenCredentialCallback callback) {
        Optional<DelegationToken> token = tokens.valid(image.get(), id, clock.millis());
        token.ifPresent(valid -> {
            callback.tokenOwner(valid.owner().getName());
            callback.tokenExpiryTimestamp(valid.expiresAt());
            try {
                callback.scramCredential(new ScramFormatter(mechanism)
                        .generateCredential(
                                Base64.getEncoder().encodeToString(tokens.hmac(id)), mechanism.minIterations()));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        });
        return token.isPresent();
    }
}
