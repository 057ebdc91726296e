package io.millrace.broker.cluster;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.broker.balance.Stalls;
import io.millrace.broker.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link Stalls} periodically and collects the results of the other nodes, so that every node reports all stalls.
 * Sends nothing while all replicas are in sync. Thread-safe.
 */
final class StallMonitor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);
    private static final long INTERVAL_MILLIS = 2_000;

    private final int self;
    private final Supplier<ClusterImage> images;
    private final Stalls.LocalState local;
    private final IntFunction<CompletableFuture<ByteBuffer>> request;
    private final CountDownLatch closing = new CountDownLatch(1);

    /** Confined to the monitor's thread, as is the next field. */
    private final Stalls stalls;

    private ClusterImage settledImage;

    private volatile List<Finding> own = List.of();
    private volatile List<Finding> all = List.of();

    /** @param request asks a node for its {@link #encodeOwn}; the result completes within a timeout */
    StallMonitor(
            int self,
            Supplier<ClusterImage> images,
            Stalls.LocalState local,
            IntFunction<CompletableFuture<ByteBuffer>> request) {
        this.self = self;
        this.images = images;
        this.local = local;
        this.request = request;
        this.stalls = new Stalls(self);
        Thread.ofVirtual().name("stall monitor").start(this::run);
    }

    List<Finding> findings() {
        return all;
    }

    byte[] encodeOwn() {
        return FindingsCodec.encode(own);
    }

    private void run() {
        try {
            while (!closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    check(images.get());
                } catch (RuntimeException e) {
                    LOG.error("the check for stalled replicas failed, will retry: {}", e.getMessage(), e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(ClusterImage image) {
        if (image == settledImage) {
            return;
        }
        own = stalls.observe(image, local, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        List<Finding> findings = new ArrayList<>(own);
        if (Stalls.isAnythingPending(image)) {
            List<CompletableFuture<ByteBuffer>> responses = image.nodes().live().stream()
                    .filter(node -> node != self)
                    .map(request::apply)
                    .toList();
            for (CompletableFuture<ByteBuffer> response : responses) {
                try {
                    findings.addAll(FindingsCodec.decode(response.join()));
                } catch (CompletionException | CancellationException e) {
                    // An earlier release rejects the request, and a node that stays silent is fenced.
                    LOG.debug("a node did not report its stalls: {}", e.toString());
                }
            }
        } else {
            settledImage = image;
        }
        all = List.copyOf(findings);
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
