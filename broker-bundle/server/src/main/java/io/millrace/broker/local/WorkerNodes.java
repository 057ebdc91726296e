package io.millrace.broker.local;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs the {@link GracePeriods}: supplies the time, probes fenced nodes, and signals each end. Thread-safe. */
final class WorkerNodes {

    private static final long PROBE_INTERVAL_MS = 100;

    private final Supplier<ClusterImage> images;
    private final Predicate<NodeImage> isDead;
    private final Runnable changed;
    private final GracePeriods periods = new GracePeriods();

    /**
     * @param isDead whether a node's process has certainly ended; may block
     * @param changed run when a grace period has ended; must not block
     */
    WorkerNodes(Supplier<ClusterImage> images, Predicate<NodeImage> isDead, Runnable changed) {
        this.images = images;
        this.isDead = isDead;
        this.changed = changed;
    }

    /** Returns the ids of the nodes that keep their tasks and roles. */
    synchronized Set<Integer> get() {
        long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        for (NodeImage fenced : periods.observe(images.get().nodes(), now)) {
            CompletableFuture.delayedExecutor(LeaseTimes.WORK_GRACE_MS + 1, TimeUnit.MILLISECONDS)
                    .execute(changed);
            Thread.ofVirtual().name("probe of fenced node " + fenced.id()).start(() -> probe(fenced));
        }
        return periods.workers();
    }

    /** A node that was killed or stopped cannot return with its tasks, so they fail over without delay. */
    private void probe(NodeImage node) {
        try {
            while (get().contains(node.id()) && !images.get().nodes().isLive(node.id())) {
                if (isDead.test(node)) {
                    synchronized (this) {
                        periods.end(node);
                    }
                    changed.run();
                    return;
                }
                Thread.sleep(PROBE_INTERVAL_MS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
