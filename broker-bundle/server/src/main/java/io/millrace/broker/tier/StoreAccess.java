package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A node's object store, and whether it works. Thread-safe. */
final class StoreAccess {

    /** One read per node, so that an outage is reported even while all partitions are idle. */
    private static final long PROBE_INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private final ObjectStore store;
    private final BooleanSupplier hasData;
    private final Clock clock;
    private final Retry retry = new Retry();
    private volatile boolean checked;
    private volatile long probeAt;
    private IOException failure;

    /**
     * @param store null if the node has none
     * @param hasData whether the store is known to have objects
     */
    StoreAccess(ObjectStore store, BooleanSupplier hasData, Clock clock) {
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
                probeIfDue();
                if (!checked) {
                    throw new IOException(failure.getMessage(), failure);
                }
            }
        }
    }

    boolean isProbeDue(long now) {
        return store != null && now >= probeAt;
    }

    synchronized void probeIfDue() {
        if (clock.millis() < probeAt) {
            return;
        }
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
            probeAt = clock.millis() + PROBE_INTERVAL_MS;
        } catch (IOException | RuntimeException e) {
            failure = e instanceof IOException io ? io : new IOException(e);
            retry.failed(e, clock.millis());
            probeAt = retry.retryAt();
        }
    }

    Optional<String> problem() {
        return retry.problem();
    }

    void close() {
        if (store != null) {
            store.close();
        }
    }
}
