package io.millrace.broker.delegation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.errors.DelegationTokenDisabledException;
import org.apache.kafka.common.errors.DelegationTokenExpiredException;
import org.apache.kafka.common.errors.InvalidPrincipalTypeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class DelegationTokensTest {

    private static final KafkaPrincipal ANN = new KafkaPrincipal("User", "ann");
    private static final long MAX_LIFETIME_MS = 1_000;
    private static final long EXPIRY_TIME_MS = 100;

    private final DelegationTokens tokens = new DelegationTokens("key", MAX_LIFETIME_MS, EXPIRY_TIME_MS);
    private ClusterImage image = ClusterImage.EMPTY;

    private DelegationToken put(DelegationToken token, long now) {
        image = image.with(List.copyOf(DelegationTokens.change(image, token, now)));
        return token;
    }

    /**
     * For any requested period, a token is valid until its expiry, never beyond the maximum lifetime, and is then
     * removed.
     */
    @Test
    void noTokenOutlivesTheMaximumLifetime() {
        long seed = Seed.get();
        Random random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            image = ClusterImage.EMPTY;
            long now = random.nextInt(1_000_000);
            long start = now;
            DelegationToken token = put(tokens.create(image, "t" + i, ANN, ANN, List.of(), period(random), now), now);
            for (int step = 0; step < 20 && !token.isExpired(now); step++) {
                long requested = period(random);
                boolean renews = random.nextBoolean();
                byte[] hmac = tokens.hmac(token.id());
                token = put(
                        renews
                                ? tokens.renew(image, hmac, ANN, requested, now)
                                : tokens.expire(image, hmac, ANN, Math.max(0, requested), now),
                        now);
                assertThat(token.expiresAt()).as("seed %d", seed).isBetween(now, start + MAX_LIFETIME_MS);
                assertThat(tokens.valid(image, token.id(), now))
                        .as("seed %d", seed)
                        .contains(token);
                now += random.nextInt(150);
            }
            long after = Math.max(now, start + MAX_LIFETIME_MS + 1);
            assertThat(tokens.valid(image, token.id(), after))
                    .as("seed %d", seed)
                    .isEmpty();
            String expiredId = token.id();
            assertThatThrownBy(() -> tokens.renew(image, tokens.hmac(expiredId), ANN, 1, after))
                    .isInstanceOf(DelegationTokenExpiredException.class);
            put(tokens.create(image, "next", ANN, ANN, List.of(), 0, after), after);
            assertThat(image.values().of(DelegationToken.KIND))
                    .as("seed %d", seed)
                    .containsOnlyKeys("next");
        }
    }

    private static long period(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> -1;
            case 1 -> Long.MAX_VALUE;
            default -> random.nextInt(2_000);
        };
    }

    @Test
    void onlyUsersHaveTokens() {
        // A client with this token would authenticate as the user who has the connector's name.
        assertThatThrownBy(
                        () -> tokens.create(image, "t", new KafkaPrincipal("Connector", "admin"), ANN, List.of(), 0, 0))
                .isInstanceOf(InvalidPrincipalTypeException.class);
    }

    @Test
    void tokensPerRequesterAreLimited() {
        for (int i = 0; i < DelegationTokens.MAX_PER_REQUESTER; i++) {
            put(tokens.create(image, "t" + i, ANN, ANN, List.of(), 0, 0), 0);
        }
        assertThatThrownBy(() -> tokens.create(image, "more", ANN, ANN, List.of(), 0, 0))
                .isInstanceOf(PolicyViolationException.class);
        assertThat(tokens.create(image, "later", ANN, ANN, List.of(), 0, EXPIRY_TIME_MS + 1))
                .isNotNull();
    }

    @Test
    void tokensAreDisabledWithoutASecretKey() {
        DelegationTokens disabled = new DelegationTokens("", MAX_LIFETIME_MS, EXPIRY_TIME_MS);
        put(tokens.create(image, "t", ANN, ANN, List.of(), 0, 0), 0);
        assertThat(disabled.valid(image, "t", 0)).isEmpty();
        assertThatThrownBy(() -> disabled.create(image, "more", ANN, ANN, List.of(), 0, 0))
                .isInstanceOf(DelegationTokenDisabledException.class);
    }
}
