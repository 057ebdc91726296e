package io.millrace.broker.cluster;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.LocalLease;
import io.millrace.broker.peer.PeerThreads;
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
    interface HeartbeatSender {

        /** Returns whether this node is still fenced. */
        boolean send() throws IOException, InterruptedException;
    }

    private final HeartbeatSender sender;
    private final LeaseTimes times;
    private final Runnable changed;
    private final LongSupplier clock;
    /** Confined to the renewal thread, as is the next field. */
    private boolean wasValid;

    private boolean wasWithinGrace;

    private volatile LocalLease local = LocalLease.NONE;
    /**
     * Whether a caller has seen the lease as invalid. A lease can expire and be renewed within one heartbeat that waits
     * for a new controller, and that caller must still be notified.
     */
    private volatile boolean seenInvalid;

    private volatile boolean closed;

    /** @param changed run when this node gains or loses its lease, and when the grace period after it ends */
    Lease(HeartbeatSender sender, LeaseTimes times, Runnable changed) {
        this(sender, times, changed, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clock monotonic time in milliseconds */
    Lease(HeartbeatSender sender, LeaseTimes times, Runnable changed, LongSupplier clock) {
        this.sender = sender;
        this.changed = changed;
        this.times = times;
        this.clock = clock;
    }

    private long now() {
        return clock.getAsLong();
    }

    /** Returns whether this node may lead. Must be checked again after anything that may have taken time. */
    boolean isValid() {
        if (local.isValid(now())) {
            return true;
        }
        seenInvalid = true;
        return false;
    }

    /** Returns whether the lease is valid, or expired less than {@link LeaseTimes#WORK_GRACE_MS} ago. */
    boolean isWithinGrace() {
        return isValid() || local.isValid(now() - LeaseTimes.WORK_GRACE_MS);
    }

    /** Grants the first lease to the node that bootstraps the cluster. No other node can replace it yet. */
    void grantInitial() {
        local = local.renewed(now(), times);
    }

    void startRenewing() {
        PeerThreads.start("lease", () -> {
            try {
                while (!closed) {
                    Thread.sleep(renew() ? times.heartbeatInterval() : RETRY_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Sends one heartbeat, and returns whether it renewed the lease. */
    boolean renew() throws InterruptedException {
        boolean renewed = sendHeartbeat();
        boolean valid = local.isValid(now());
        boolean isRegained = valid && seenInvalid;
        if (isRegained) {
            seenInvalid = false;
        }
        boolean withinGrace = local.isValid(now() - LeaseTimes.WORK_GRACE_MS);
        boolean graceEnded = wasWithinGrace && !withinGrace;
        wasWithinGrace = withinGrace;
        if (valid != wasValid || isRegained) {
            wasValid = valid;
            LOG.info(
                    "lease {}",
                    wasValid
                            ? "acquired: this node may lead partitions"
                            : "lost: this node leads no partition until the controller renews it");
            changed.run();
        } else if (graceEnded) {
            changed.run();
        }
        return renewed;
    }

    private boolean sendHeartbeat() throws InterruptedException {
        long sentAt = now();
        try {
            if (sender.send()) {
                return false;
            }
            local = local.renewed(sentAt, times);
            return true;
        } catch (IOException e) {
            LOG.debug("heartbeat to the controller failed: {}", e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
