package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PeerDelaysTest {

    private static final Uuid LEADER = new Uuid(1, 1);

    private final PeerDelays delays = new PeerDelays(200);
    private long now;

    private void hearAfter(long silence) {
        delays.expect(LEADER, now);
        now += silence;
        delays.onMessage(LEADER, now);
    }

    @Test
    void punctualHeartbeatsAndARestartExtendNothing() {
        hearAfter(100);
        hearAfter(PeerDelays.MAX_DELAY_MS + 1);
        assertThat(delays.extension(now)).isZero();
    }

    @Test
    void aLateHeartbeatExtendsTheTimeoutsUpToTheLimit() {
        hearAfter(400);
        assertThat(delays.extension(now)).isEqualTo(800);
        hearAfter(2_000);
        assertThat(delays.extension(now)).isEqualTo(PeerDelays.MAX_DELAY_MS);
    }

    @Test
    void shortDelaysDoNotKeepALongOneInMemory() {
        hearAfter(2_000);
        for (long end = now + PeerDelays.MEMORY_MS; now <= end; ) {
            hearAfter(250);
        }
        assertThat(delays.extension(now)).isEqualTo(500);
        assertThat(delays.extension(now + PeerDelays.MEMORY_MS)).isZero();
    }
}
