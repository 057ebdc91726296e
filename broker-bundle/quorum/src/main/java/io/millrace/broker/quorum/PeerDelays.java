package io.millrace.broker.quorum;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Measures how long members that were alive have recently been silent, so that the timeouts can grow while the machines
 * are overloaded. A new leader would be just as slow as the old one. A member that has died sends no late message, so
 * failover on a healthy cluster stays fast. Times are monotonic milliseconds.
 */
final class PeerDelays {

    /** A longer silence counts as a restart or an outage. It also bounds the extension of a timeout. */
    static final long MAX_DELAY_MS = 2_500;

    static final long MEMORY_MS = 30_000;

    private final long minDelayMs;
    private final Map<Uuid, Long> expectedSince = new HashMap<>();
    private long longest;
    private long forgetAt = Long.MIN_VALUE;

    /** @param minDelayMs a silence up to this long is normal */
    PeerDelays(long minDelayMs) {
        this.minDelayMs = minDelayMs;
    }

    /** Records that the member should send its next message within a heartbeat interval. */
    void expect(Uuid member, long now) {
        expectedSince.put(member, now);
    }

    void onMessage(Uuid member, long now) {
        Long since = expectedSince.remove(member);
        long delay = since == null ? 0 : now - since;
        if (delay > minDelayMs && delay <= MAX_DELAY_MS && (now >= forgetAt || 2 * delay >= longest)) {
            longest = now >= forgetAt ? delay : Math.max(longest, delay);
            forgetAt = now + MEMORY_MS;
        }
    }

    /** Returns how much longer than usual to wait for another member. */
    long extension(long now) {
        return now < forgetAt ? Math.min(2 * longest, MAX_DELAY_MS) : 0;
    }
}
