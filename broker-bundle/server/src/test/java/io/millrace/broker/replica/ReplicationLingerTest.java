package io.millrace.broker.replica;

import static io.millrace.broker.replica.ReplicationLinger.LINGER_MS;
import static io.millrace.broker.replica.ReplicationLinger.MAX_BYTES;
import static io.millrace.broker.replica.ReplicationLinger.MIN_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class ReplicationLingerTest {

    private final ReplicationLinger linger = new ReplicationLinger();

    private long lingerAfter(int appends, int bytes) {
        for (int i = 0; i < appends; i++) {
            linger.onUpdate(false);
        }
        linger.onPrepare();
        linger.onSend(bytes, -100);
        return linger.remainingMs(-100);
    }

    @Test
    void onlyASteadyStreamOfMediumRequestsLingers() {
        assertThat(lingerAfter(2, MIN_BYTES)).isEqualTo(LINGER_MS);
        assertThat(lingerAfter(1, MIN_BYTES)).as("one batch at a time").isZero();
        assertThat(lingerAfter(9, MIN_BYTES - 1)).as("little traffic").isZero();
        assertThat(lingerAfter(9, MAX_BYTES + 1))
                .as("a follower that catches up")
                .isZero();
    }

    @Test
    void aWaitingProducerIsNeverDelayedAndOthersAtMostByTheLingerTime() {
        Random random = new Random(Seed.get());
        long now = random.nextInt();
        long sentAt = now;
        boolean producerWaits = false;
        int lingered = 0;
        for (int step = 0; step < 10_000; step++) {
            now += random.nextInt(8) == 0 ? 1 : 0;
            if (random.nextInt(4) > 0) {
                boolean urgent = random.nextInt(20) == 0;
                producerWaits |= urgent;
                linger.onUpdate(urgent);
            } else if (linger.remainingMs(now) == 0) {
                linger.onPrepare();
                linger.onSend(random.nextInt(2 * MAX_BYTES), now);
                sentAt = now;
                producerWaits = false;
            } else {
                lingered++;
            }
            assertThat(linger.remainingMs(now))
                    .isBetween(0L, producerWaits ? 0 : Math.max(0, sentAt + LINGER_MS - now));
        }
        assertThat(lingered).isPositive();
    }
}
