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
    static final int MOST_OF_ONE = 1_000;
    private static final String ALGORITHM = "HmacSHA512";

    private final SecretKeySpec key;
    private final long longestLife;
    private final long untilRenewal;

    /**
     * @param key {@code delegation.token.secret.key}; empty disables tokens
     * @param longestLife {@code delegation.token.max.lifetime.ms}
     * @param untilRenewal {@code delegation.token.expiry.time.ms}
     */
    public DelegationTokens(String key, long longestLife, long untilRenewal) {
        this.key = key.isEmpty() ? null : new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        this.longestLife = longestLife;
        this.untilRenewal = untilRenewal;
    }

    /** @param settings the node's settings by name */
    public static DelegationTokens by(Map<String, String> settings) {
        return new DelegationTokens(settings.getOrDefault("delegation.token.secret.key", "").strip(), Long.parseLong(settings.get("delegation.token.max.lifetime.ms")),
                Long.parseLong(settings.get("delegation.token.expiry.time.ms")));
    }

    /** @throws DelegationTokenDisabledException if no secret key is configured */
    public void checkEnabled() {
        if (key == null) {
            throw new DelegationTokenDisabledException("delegation tokens are disabled; set delegation.token.secret.key to a long random string and restart");
        }
    }

    /** Returns the token's HMAC. Its Base64 encoding is the token's password. */
    public byte[] secret(String id) {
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
        return key == null ? List.of() : stored(image).filter(token -> !token.isOver(now)).toList();
    }

    private static Stream<DelegationToken> stored(ClusterImage image) {
        return image.values().of(DelegationToken.KIND).values().stream().map(DelegationToken::read);
    }

    /** Returns the token if it exists and has not expired. */
    public Optional<DelegationToken> valid(ClusterImage image, String id, long now) {
        return key == null ? Optional.empty()
                : Optional.ofNullable(image.values().of(DelegationToken.KIND).get(id)).map(DelegationToken::read).filter(token -> !token.isOver(now));
    }

    /**
     * Creates a token.
     *
     * @param lifetime the requested lifetime in milliseconds; 0 or less for the maximum
     */
    public DelegationToken create(ClusterImage image, String id, KafkaPrincipal owner, KafkaPrincipal requester, List<KafkaPrincipal> renewers, long lifetime, long now) {
        checkEnabled();
        // A client with the token authenticates as the User of that name, whatever the owner's principal type was.
        if (!Stream.concat(Stream.of(owner), renewers.stream()).allMatch(one -> one.getPrincipalType().equals(KafkaPrincipal.USER_TYPE))) {
            throw new InvalidPrincipalTypeException("owners and renewers of delegation tokens must be of type User, such as User:ann");
        }
        if (all(image, now).stream().filter(token -> token.requester().equals(requester)).count() >= MOST_OF_ONE) {
            throw new PolicyViolationException(requester + " already has " + MOST_OF_ONE + " delegation tokens, the maximum; expire some, or wait until they expire");
        }
        long end = after(now, lifetime > 0 ? Math.min(lifetime, longestLife) : longestLife);
        return new DelegationToken(id, owner, requester, renewers, now, end, Math.min(end, after(now, untilRenewal)));
    }

    /** @param period the validity from now, in milliseconds; 0 or less for the configured expiry time */
    public DelegationToken renew(ClusterImage image, byte[] secret, KafkaPrincipal who, long period, long now) {
        return managed(image, secret, who, now).until(after(now, period > 0 ? Math.min(period, untilRenewal) : untilRenewal));
    }

    /** @param period the validity from now, in milliseconds; may be 0 */
    public DelegationToken expire(ClusterImage image, byte[] secret, KafkaPrincipal who, long period, long now) {
        return managed(image, secret, who, now).until(after(now, period));
    }

    private static long after(long now, long millis) {
        return millis > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + millis;
    }

    /** Returns the token with that HMAC, if the principal may renew or expire it. */
    public DelegationToken managed(ClusterImage image, byte[] secret, KafkaPrincipal who, long now) {
        checkEnabled();
        DelegationToken token = stored(image).filter(one -> MessageDigest.isEqual(secret(one.id()), secret)).findFirst()
                .orElseThrow(() -> new DelegationTokenNotFoundException("no delegation token has that HMAC"));
        if (token.isOver(now)) {
            throw new DelegationTokenExpiredException("delegation token " + token.id() + " has expired");
        }
        if (!token.isManagedBy(who)) {
            throw new DelegationTokenOwnerMismatchException(who + " is neither owner nor renewer of delegation token " + token.id());
        }
        return token;
    }

    /** Returns the records that store the token and remove expired ones. */
    public static List<ValueSet> change(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(over(image, token, now));
        records.add(token.record());
        return records;
    }

    /** Returns the records that remove the token and expired ones. */
    public static List<ValueSet> removal(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(over(image, token, now));
        records.add(token.removal());
        return records;
    }

    private static List<ValueSet> over(ClusterImage image, DelegationToken but, long now) {
        return stored(image).filter(one -> one.isOver(now) && !one.id().equals(but.id())).map(DelegationToken::removal).toList();
    }

    /** Returns the records that remove all tokens of a deleted user. */
    public static List<ValueSet> removalOf(ClusterImage image, String user) {
        return stored(image).filter(token -> token.owner().equals(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user))).map(DelegationToken::removal).toList();
    }
}
