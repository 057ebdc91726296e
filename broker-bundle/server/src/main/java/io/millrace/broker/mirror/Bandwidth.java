package io.millrace.broker.mirror;

/** This node's share of a mirror's bandwidth limit. Bytes are charged when they have arrived. Thread-safe. */
final class Bandwidth {

    private static final int MIN_FETCH_BYTES = 16 << 10;
    private static final int FETCHES_PER_SECOND = 4;
    private static final long BURST_MS = 250;

    private double bytesPerMs;
    /** Negative while there is credit. */
    private double debt;

    private long updatedAt;
    private long total;

    /** @param bytesPerSecond 0 for no limit */
    synchronized void setLimit(double bytesPerSecond) {
        bytesPerMs = bytesPerSecond / 1000;
    }

    synchronized void charge(long bytes, long now) {
        settle(now);
        debt += bytes;
        total += bytes;
    }

    /** Returns how long the next fetch has to wait. */
    synchronized long delayMs(long now) {
        settle(now);
        return debt <= 0 ? 0 : (long) Math.ceil(debt / bytesPerMs);
    }

    private void settle(long now) {
        debt = bytesPerMs == 0 ? 0 : Math.max(-BURST_MS * bytesPerMs, debt - Math.max(0, now - updatedAt) * bytesPerMs);
        updatedAt = now;
    }

    /** Returns a fetch size that keeps the flow even. */
    synchronized int fetchBytes(int max) {
        return bytesPerMs == 0 ? max : (int) Math.clamp(bytesPerMs * 1000 / FETCHES_PER_SECOND, MIN_FETCH_BYTES, max);
    }

    synchronized long totalBytes() {
        return total;
    }
}
