package io.millrace.broker.cluster;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.OwnLease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews this node's lease with broker heartbeats. The node may lead partitions only while the lease is valid; when it
 * expires, the node fences itself.
 */
final class Lease implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    /** The retry interval while there is no active controller. */
    private static final long RETRY_MILLIS = 50;

    /** Sends a heartbeat to the controller. */
    @FunctionalInterface
    interface Heart {

        /** Returns whether this node is still fenced. */
        boolean beat() throws IOException, InterruptedException;
    }

    private final Heart heart;
    private final LeaseTimes times;
    private final Runnable changed;
    private final LongSupplier clock;
    /** Confined to the renewal thread. */
    private boolean told;
    private volatile OwnLease own = OwnLease.NONE;
    /**
     * Whether a caller has seen the lease as invalid. A lease can expire and be renewed within one heartbeat that waits
     * for a new controller, and that caller must still be notified.
     */
    private volatile boolean denied;
    private volatile boolean closed;

    /** @param changed run when this node gains or loses its lease */
    Lease(Heart heart, LeaseTimes times, Runnable changed) {
        this(heart, times, changed, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clock monotonic time in milliseconds */
    Lease(Heart heart, LeaseTimes times, Runnable changed, LongSupplier clock) {
        this.heart = heart;
        this.changed = changed;
        this.times = times;
        this.clock = clock;
    }

    private long now() {
        return clock.getAsLong();
    }

    /** Returns whether this node may lead. Must be checked again after anything that may have taken time. */
    boolean isValid() {
        if (own.isValid(now())) {
            return true;
        }
        denied = true;
        return false;
    }

    /** Grants the first lease to the node that bootstraps the cluster. No other node can replace it yet. */
    void begin() {
        own = own.answered(now(), times);
    }

    void keep() {
        Thread.ofVirtual().name("lease").start(() -> {
            try {
                while (!closed) {
                    Thread.sleep(renew() ? times.heartbeat() : RETRY_MILLIS);
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Sends one heartbeat, and returns whether it renewed the lease. */
    boolean renew() throws InterruptedException {
        boolean renewed = ask();
        boolean valid = own.isValid(now());
        boolean isBack = valid && denied;
        if (isBack) {
            denied = false;
        }
        if (valid != told || isBack) {
            told = valid;
            LOG.info("lease {}", told ? "acquired: this node may lead partitions" : "lost: this node leads no partition until the controller renews it");
            changed.run();
        }
        return renewed;
    }

    private boolean ask() throws InterruptedException {
        long sent = now();
        try {
            if (heart.beat()) {
                return false;
            }
            own = own.answered(sent, times);
            return true;
        } catch (IOException unanswered) {
            LOG.debug("heartbeat to the controller failed: {}", unanswered.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
