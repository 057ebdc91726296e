package io.millrace.broker.cluster;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.OwnLease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's lease: as long as it has one, others know that it is there, and it may lead. */
final class Lease implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    /** Until somebody controls the cluster again. */
    private static final long RETRY_MILLIS = 50;

    /** Tells the controller that this node is there. */
    @FunctionalInterface
    interface Heart {

        /** @return whether this node is fenced nevertheless, for now */
        boolean beat() throws IOException, InterruptedException;
    }

    private final Heart heart;
    private final LeaseTimes times;
    private final Runnable changed;
    private final LongSupplier clock;
    /** Of the thread that keeps it. */
    private boolean told;
    private volatile OwnLease own = OwnLease.NONE;
    /** Somebody was told no. A lease may end and be there again within one heartbeat that waits for a new controller, and he would not hear of that. */
    private volatile boolean denied;
    private volatile boolean closed;

    /** @param changed run when this node has a lease, or has none any more */
    Lease(Heart heart, LeaseTimes times, Runnable changed) {
        this(heart, times, changed, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clock in milliseconds from any beginning */
    Lease(Heart heart, LeaseTimes times, Runnable changed, LongSupplier clock) {
        this.heart = heart;
        this.changed = changed;
        this.times = times;
        this.clock = clock;
    }

    private long now() {
        return clock.getAsLong();
    }

    /** Whether this node may lead. To be asked again after whatever may have taken time. */
    boolean isValid() {
        if (own.isValid(now())) {
            return true;
        }
        denied = true;
        return false;
    }

    /** This node is the only one: nobody could take its place before it has heard of others. */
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

    /** One heartbeat. @return whether it gave a lease */
    boolean renew() throws InterruptedException {
        boolean renewed = ask();
        boolean valid = own.isValid(now());
        boolean isBack = valid && denied;
        if (isBack) {
            denied = false;
        }
        if (valid != told || isBack) {
            told = valid;
            LOG.info("this node has {}", told ? "a lease" : "no lease: it leads nothing until the others hear of it");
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
            LOG.debug("no lease: {}", unanswered.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
