package io.millrace.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class SessionsTest {

    private static final long IDLE = 1_000;

    /** Compares the sessions with a model of each one's last use. */
    @Test
    void aSessionIsValidUntilItIsIdleTooLong() {
        long seed = Seed.get();
        Random random = new Random(seed);
        Sessions sessions = new Sessions(IDLE, random);
        List<String> secrets = new ArrayList<>();
        List<Long> used = new ArrayList<>();
        long now = random.nextLong();
        for (int i = 0; i < 3_000; i++) {
            now += random.nextInt(50);
            if (secrets.isEmpty() || random.nextInt(10) == 0) {
                secrets.add(sessions.begin("user" + random.nextInt(200), "stamp", now));
                used.add(now);
                continue;
            }
            int index = random.nextInt(secrets.size());
            boolean isFresh = now - used.get(index) <= IDLE;
            if (random.nextInt(20) == 0) {
                sessions.end(secrets.get(index));
                used.set(index, now - IDLE - 1);
                assertThat(sessions.find(secrets.get(index), now))
                        .as("seed %d", seed)
                        .isEmpty();
            } else {
                assertThat(sessions.find(secrets.get(index), now).isPresent())
                        .as("seed %d", seed)
                        .isEqualTo(isFresh);
                used.set(index, isFresh ? now : now - IDLE - 1);
            }
        }
    }

    @Test
    void sessionsAreLimitedPerUserAndInTotal() {
        Sessions sessions = new Sessions(IDLE, new Random(1));
        String ann = sessions.begin("ann", "", 0);
        String first = sessions.begin("eve", "", 0);
        for (int i = 0; i < Sessions.MAX_SESSIONS * 2; i++) {
            sessions.begin("eve", "", 0);
        }
        assertThat(sessions.find(ann, 0)).isPresent();
        assertThat(sessions.find(first, 0)).isEmpty();
        for (int i = 0; i < Sessions.MAX_SESSIONS * 2; i++) {
            sessions.begin("user" + i, "", 0);
        }
        assertThat(sessions.count()).isEqualTo(Sessions.MAX_SESSIONS);
    }

    @Test
    void anActiveSessionExpiresAtItsMaximumAge() {
        Sessions sessions = new Sessions(Long.MAX_VALUE, new Random(1));
        String secret = sessions.begin("ann", "", 0);
        assertThat(sessions.find(secret, Sessions.MAX_AGE_NANOS)).isPresent();
        assertThat(sessions.find(secret, Sessions.MAX_AGE_NANOS + 1)).isEmpty();
    }
}
