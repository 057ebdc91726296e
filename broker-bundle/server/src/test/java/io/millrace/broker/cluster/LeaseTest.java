package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.LeaseTimes;
import org.junit.jupiter.api.Test;

class LeaseTest {

    private long now;
    private int changes;
    private Runnable whileItBeats = () -> { };
    private final Lease lease = new Lease(() -> {
        whileItBeats.run();
        return false;
    }, LeaseTimes.STANDARD, () -> changes++, () -> now);

    @Test
    void whoWasToldNoHearsOfALeaseThatEndedAndCameBackWithinOneHeartbeat() throws InterruptedException {
        lease.renew();
        assertThat(changes).isEqualTo(1);

        now = 400;
        whileItBeats = () -> {
            now = 1_600;
            assertThat(lease.isValid()).isFalse();
        };
        lease.renew();
        assertThat(lease.isValid()).isTrue();
        assertThat(changes).isEqualTo(2);

        whileItBeats = () -> { };
        lease.renew();
        assertThat(changes).as("no notification while the lease stays valid").isEqualTo(2);
    }
}
