package io.millrace.broker.delegation;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.DelegationTokenExpiredException;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.DelegationTokenOwnerMismatchException;
import org.apache.kafka.common.errors.InvalidPrincipalTypeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Creates, renews and expires delegation tokens as Kafka does. The cluster metadata stores tokens without their HMACs.
 * An HMAC is derived from the token ID and the configured secret key, so all nodes need the same key. Immutable.
 */
public final class DelegationTokens {

    /** Any authenticated user can create tokens, and every node keeps all of them in memory. */
    static final int MAX_PER_REQUESTER = 1_000;

    private static final String ALGORITHM = "HmacSHA512";

    private final SecretKeySpec key;
    private final long maxLifetimeMs;
    private final long expiryTimeMs;

    /**
     * @param key {@code delegation.token.secret.key}; empty disables tokens
     * @param maxLifetimeMs {@code delegation.token.max.lifetime.ms}
     * @param expiryTimeMs {@code delegation.token.expiry.time.ms}
     */
    public DelegationTokens(String key, long maxLifetimeMs, long expiryTimeMs) {
        this.key = key.isEmpty() ? null : new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        this.maxLifetimeMs = maxLifetimeMs;
        this.expiryTimeMs = expiryTimeMs;
    }

    /** @param settings the node's settings by name */
    public static DelegationTokens fromSettings(Map<String, String> settings) {
        return new DelegationTokens(
                settings.getOrDefault("delegation.token.secret.key", "").strip(),
                Long.parseLong(settings.get("delegation.token.max.lifetime.ms")),
                Long.parseLong(settings.get("delegation.token.expiry.time.ms")));
    }

    /** @throws DelegationTokenDisabledException if no secret key is configured */
    public void checkEnabled() {
        if (key == null) {
            throw new DelegationTokenDisabledException(
                    "delegation tokens are disabled; set delegation.token.secret.key to a long random string and"
                            + " restart");
        }
    }

    /** Returns the token's HMAC. Its Base64 encoding is the token's password. */
    public byte[] hmac(String id) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(id.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the tokens that have not expired. */
    public List<DelegationToken> all(ClusterImage image, long now) {
        return key == null
                ? List.of()
                : stored(image).filter(token -> !token.isExpired(now)).toList();
    }

    private static Stream<DelegationToken> stored(ClusterImage image) {
        return image.values().of(DelegationToken.KIND).values().stream().map(DelegationToken::read);
    }

    /** Returns the token if it exists and has not expired. */
    public Optional<DelegationToken> valid(ClusterImage image, String id, long now) {
        return key == null
                ? Optional.empty()
                : Optional.ofNullable(image.values().of(DelegationToken.KIND).get(id))
                        .map(DelegationToken::read)
                        .filter(token -> !token.isExpired(now));
    }

    /**
     * Creates a token.
     *
     * @param lifetimeMs the requested lifetime in milliseconds; 0 or less for the maximum
     */
    public DelegationToken create(
            ClusterImage image,
            String id,
            KafkaPrincipal owner,
            KafkaPrincipal requester,
            List<KafkaPrincipal> renewers,
            long lifetimeMs,
            long now) {
        checkEnabled();
        // A client with the token authenticates as the User of that name, whatever the owner's principal type was.
        if (!Stream.concat(Stream.of(owner), renewers.stream())
                .allMatch(candidate -> candidate.getPrincipalType().equals(KafkaPrincipal.USER_TYPE))) {
            throw new InvalidPrincipalTypeException(
                    "owners and renewers of delegation tokens must be of type User, such as User:ann");
        }
        if (all(image, now).stream()
                        .filter(token -> token.requester().equals(requester))
                        .count()
                >= MAX_PER_REQUESTER) {
            throw new PolicyViolationException(requester + " already has " + MAX_PER_REQUESTER
                    + " delegation tokens, the maximum; expire some, or wait until they expire");
        }
        long end = after(now, lifetimeMs > 0 ? Math.min(lifetimeMs, maxLifetimeMs) : maxLifetimeMs);
        return new DelegationToken(id, owner, requester, renewers, now, end, Math.min(end, after(now, expiryTimeMs)));
    }

    /** @param periodMs the validity from now, in milliseconds; 0 or less for the configured expiry time */
    public DelegationToken renew(ClusterImage image, byte[] hmac, KafkaPrincipal principal, long periodMs, long now) {
        return findManaged(image, hmac, principal, now)
                .withExpiry(after(now, periodMs > 0 ? Math.min(periodMs, expiryTimeMs) : expiryTimeMs));
    }

    /** @param periodMs the validity from now, in milliseconds; may be 0 */
    public DelegationToken expire(ClusterImage image, byte[] hmac, KafkaPrincipal principal, long periodMs, long now) {
        return findManaged(image, hmac, principal, now).withExpiry(after(now, periodMs));
    }

    private static long after(long now, long millis) {
        return millis > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + millis;
    }

    /** Returns the token with that HMAC, if the principal may renew or expire it. */
    public DelegationToken findManaged(ClusterImage image, byte[] hmac, KafkaPrincipal principal, long now) {
        checkEnabled();
        DelegationToken token = stored(image)
                .filter(candidate -> MessageDigest.isEqual(hmac(candidate.id()), hmac))
                .findFirst()
                .orElseThrow(() -> new DelegationTokenNotFoundException("no delegation token has that HMAC"));
        if (token.isExpired(now)) {
            throw new DelegationTokenExpiredException("delegation token " + token.id() + " has expired");
        }
        if (!token.isManagedBy(principal)) {
            throw new DelegationTokenOwnerMismatchException(
                    principal + " is neither owner nor renewer of delegation token " + token.id());
        }
        return token;
    }

    /** Returns the records that store the token and remove expired ones. */
    public static List<ValueSet> change(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(expiredRemovals(image, token, now));
        records.add(token.record());
        return records;
    }

    /** Returns the records that remove the token and expired ones. */
    public static List<ValueSet> removal(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(expiredRemovals(image, token, now));
        records.add(token.removal());
        return records;
    }

    private static List<ValueSet> expiredRemovals(ClusterImage image, DelegationToken except, long now) {
        return stored(image)
                .filter(candidate -> candidate.isExpired(now) && !candidate.id().equals(except.id()))
                .map(DelegationToken::removal)
                .toList();
    }

    /** Returns the records that remove all tokens of a deleted user. */
    public static List<ValueSet> removalOf(ClusterImage image, String user) {
        return stored(image)
                .filter(token -> token.owner().equals(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user)))
                .map(DelegationToken::removal)
                .toList();
    }
}
