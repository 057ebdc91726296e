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
 * Decides about delegation tokens as Kafka does. The cluster's metadata has them without their secrets: these are made of the token's id by the configured key,
 * so each node of a cluster has to have the same one. Immutable.
 */
public final class DelegationTokens {

    /** Everybody who can log in may make some, and every node has all of them in memory. */
    static final int MOST_OF_ONE = 1_000;
    private static final String ALGORITHM = "HmacSHA512";

    private final SecretKeySpec key;
    private final long longestLife;
    private final long untilRenewal;

    /**
     * @param key          {@code delegation.token.secret.key}; empty for no tokens
     * @param longestLife  {@code delegation.token.max.lifetime.ms}
     * @param untilRenewal {@code delegation.token.expiry.time.ms}
     */
    public DelegationTokens(String key, long longestLife, long untilRenewal) {
        this.key = key.isEmpty() ? null : new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), ALGORITHM);
        this.longestLife = longestLife;
        this.untilRenewal = untilRenewal;
    }

    /** @param settings by configuration key */
    public static DelegationTokens by(Map<String, String> settings) {
        return new DelegationTokens(settings.getOrDefault("delegation.token.secret.key", "").strip(), Long.parseLong(settings.get("delegation.token.max.lifetime.ms")),
                Long.parseLong(settings.get("delegation.token.expiry.time.ms")));
    }

    /** @throws DelegationTokenDisabledException if there are none here */
    public void checkEnabled() {
        if (key == null) {
            throw new DelegationTokenDisabledException("there are no delegation tokens here; set delegation.token.secret.key to a long random text, and restart");
        }
    }

    /** What those who have the token know: its password, in Base64. */
    public byte[] secret(String id) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(id.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Those that are good. */
    public List<DelegationToken> all(ClusterImage image, long now) {
        return key == null ? List.of() : stored(image).filter(token -> !token.isOver(now)).toList();
    }

    private static Stream<DelegationToken> stored(ClusterImage image) {
        return image.values().of(DelegationToken.KIND).values().stream().map(DelegationToken::read);
    }

    /** One that somebody may log in with. */
    public Optional<DelegationToken> valid(ClusterImage image, String id, long now) {
        return key == null ? Optional.empty()
                : Optional.ofNullable(image.values().of(DelegationToken.KIND).get(id)).map(DelegationToken::read).filter(token -> !token.isOver(now));
    }

    /**
     * A new one.
     *
     * @param lifetime as asked for, in milliseconds; for the longest if it is not above 0
     */
    public DelegationToken create(ClusterImage image, String id, KafkaPrincipal owner, KafkaPrincipal requester, List<KafkaPrincipal> renewers, long lifetime, long now) {
        checkEnabled();
        // Who logs in with it is a user of that name, whatever the owner was before.
        if (!Stream.concat(Stream.of(owner), renewers.stream()).allMatch(one -> one.getPrincipalType().equals(KafkaPrincipal.USER_TYPE))) {
            throw new InvalidPrincipalTypeException("owners and renewers of delegation tokens are users, such as User:ann");
        }
        if (all(image, now).stream().filter(token -> token.requester().equals(requester)).count() >= MOST_OF_ONE) {
            throw new PolicyViolationException(requester + " has " + MOST_OF_ONE + " delegation tokens; expire some, or wait until they end");
        }
        long end = after(now, lifetime > 0 ? Math.min(lifetime, longestLife) : longestLife);
        return new DelegationToken(id, owner, requester, renewers, now, end, Math.min(end, after(now, untilRenewal)));
    }

    /** @param period how long it is to be good from now on, in milliseconds; for the configured time if it is not above 0 */
    public DelegationToken renew(ClusterImage image, byte[] secret, KafkaPrincipal who, long period, long now) {
        return managed(image, secret, who, now).until(after(now, period > 0 ? Math.min(period, untilRenewal) : untilRenewal));
    }

    /** @param period as above, 0 included */
    public DelegationToken expire(ClusterImage image, byte[] secret, KafkaPrincipal who, long period, long now) {
        return managed(image, secret, who, now).until(after(now, period));
    }

    private static long after(long now, long millis) {
        return millis > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + millis;
    }

    /** The one with that secret, which somebody may change. */
    public DelegationToken managed(ClusterImage image, byte[] secret, KafkaPrincipal who, long now) {
        checkEnabled();
        DelegationToken token = stored(image).filter(one -> MessageDigest.isEqual(secret(one.id()), secret)).findFirst()
                .orElseThrow(() -> new DelegationTokenNotFoundException("there is no delegation token with that secret"));
        if (token.isOver(now)) {
            throw new DelegationTokenExpiredException("delegation token " + token.id() + " has expired");
        }
        if (!token.isManagedBy(who)) {
            throw new DelegationTokenOwnerMismatchException(who + " is neither owner nor renewer of delegation token " + token.id());
        }
        return token;
    }

    /** What puts a token in force as it is now; those that are over go with it. */
    public static List<ValueSet> change(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(over(image, token, now));
        records.add(token.record());
        return records;
    }

    /** What takes it away. */
    public static List<ValueSet> removal(ClusterImage image, DelegationToken token, long now) {
        List<ValueSet> records = new ArrayList<>(over(image, token, now));
        records.add(token.removal());
        return records;
    }

    private static List<ValueSet> over(ClusterImage image, DelegationToken but, long now) {
        return stored(image).filter(one -> one.isOver(now) && !one.id().equals(but.id())).map(DelegationToken::removal).toList();
    }

    /** What takes all tokens of a user away, who is one no more. */
    public static List<ValueSet> removalOf(ClusterImage image, String user) {
        return stored(image).filter(token -> token.owner().equals(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user))).map(DelegationToken::removal).toList();
    }
}
