package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.LeaseTimes;
import org.junit.jupiter.api.Test;

class LeaseTest {

    private long now;
    private int changes;
    private boolean isFenced;
    private Runnable duringHeartbeat = () -> {};
    private final Lease lease = new Lease(
            () -> {
                duringHeartbeat.run();
                return this.isFenced;
            },
            LeaseTimes.DEFAULT,
            () -> changes++,
            () -> now);

    @Test
    void listenersAreNotifiedIfTheLeaseExpiresAndIsRenewedWithinOneHeartbeat() throws InterruptedException {
        lease.renew();
        assertThat(changes).isEqualTo(1);

        now = 400;
        duringHeartbeat = () -> {
            now = 1_600;
            assertThat(lease.isValid()).isFalse();
        };
        lease.renew();
        assertThat(lease.isValid()).isTrue();
        assertThat(changes).isEqualTo(2);

        duringHeartbeat = () -> {};
        lease.renew();
        assertThat(changes).as("no notification while the lease stays valid").isEqualTo(2);
    }

    @Test
    void theGracePeriodOutlastsTheLeaseAndItsEndIsAnnounced() throws InterruptedException {
        lease.renew();
        isFenced = true;
        now = LeaseTimes.DEFAULT.selfFenceTimeout() + LeaseTimes.WORK_GRACE_MS - 1;
        lease.renew();
        assertThat(lease.isValid()).isFalse();
        assertThat(lease.isWithinGrace()).isTrue();
        assertThat(changes).isEqualTo(2);

        now++;
        lease.renew();
        assertThat(lease.isWithinGrace()).isFalse();
        assertThat(changes).isEqualTo(3);
    }
}
