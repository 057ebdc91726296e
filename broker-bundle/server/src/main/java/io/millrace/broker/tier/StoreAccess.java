package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A node's object store, and whether it works. Thread-safe. */
final class StoreAccess {

    /** One read per node, so that an outage is reported even while all partitions are idle. */
    private static final long IDLE_PROBE_INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private static final long BUSY_PROBE_INTERVAL_MS = 5_000;
    private static final long STALLED_MS = 10_000;

    private final ObjectStore store;
    private final BooleanSupplier hasData;
    private final LongSupplier clock;
    private final Retry retry = new Retry();
    private volatile boolean checked;
    private volatile long probingSince = TierPolicy.NEVER;
    private long probedAt;
    private IOException failure;

    /**
     * @param store null if the node has none
     * @param hasData whether the store is known to have objects
     */
    StoreAccess(ObjectStore store, BooleanSupplier hasData, LongSupplier clock) {
        this.store = store;
        this.hasData = hasData;
        this.clock = clock;
    }

    boolean isConfigured() {
        return store != null;
    }

    ObjectStore store() throws IOException {
        if (store == null) {
            throw new IOException("this node has no remote.storage.url; set it as on the other nodes, and restart");
        }
        return store;
    }

    /** Blocks until the store is known to honor conditional writes. */
    void check() throws IOException {
        if (!checked) {
            synchronized (this) {
                probeIfDue(false);
                if (!checked) {
                    throw new IOException(failure.getMessage(), failure);
                }
            }
        }
    }

    /** Blocks. @param isBusy whether other requests are under way, which may be hanging */
    synchronized void probeIfDue(boolean isBusy) {
        long now = clock.getAsLong();
        long intervalMs = isBusy ? BUSY_PROBE_INTERVAL_MS : IDLE_PROBE_INTERVAL_MS;
        if (now < (checked && failure == null ? probedAt + intervalMs : retry.retryAt())) {
            return;
        }
        probingSince = now;
        try {
            // A write would create a directory in the place of a missing mount.
            if (checked || hasData.getAsBoolean()) {
                store().get("checks/probe");
            }
            if (!checked) {
                ObjectStores.check(store());
                checked = true;
            }
            retry.succeeded();
            failure = null;
        } catch (IOException | RuntimeException e) {
            failure = e instanceof IOException io ? io : new IOException(e);
            retry.failed(e, clock.getAsLong());
        } finally {
            probedAt = clock.getAsLong();
            probingSince = TierPolicy.NEVER;
        }
    }

    Optional<String> problem() {
        long waitedMs = clock.getAsLong() - probingSince;
        return retry.problem()
                .or(() -> Optional.of(waitedMs)
                        .filter(ms -> ms > STALLED_MS)
                        .map(ms -> store.url() + " has not answered for " + ms / 1000 + " s"));
    }

    void close() {
        if (store != null) {
            store.close();
        }
    }
}
