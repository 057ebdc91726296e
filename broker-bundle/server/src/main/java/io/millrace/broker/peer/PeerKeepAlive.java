package io.millrace.broker.peer;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections to a node that stops responding to keep-alive probes. TCP retransmits with exponential
 * backoff, so after a network outage of minutes the old connections would stay silent for minutes more. A new
 * connection works at once. Thread-safe.
 */
final class PeerKeepAlive {

    private static final Logger LOG = LoggerFactory.getLogger(PeerKeepAlive.class);
    static final long TIMEOUT_MILLIS = 3_000;
    private static final long INTERVAL_MILLIS = 1_000;

    private final Supplier<CompletableFuture<ByteBuffer>> ping;
    private final Set<PeerStream> watched = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isProbing = new AtomicBoolean();

    /** @param ping sends a probe to the node, which fails after {@link #TIMEOUT_MILLIS} */
    PeerKeepAlive(Supplier<CompletableFuture<ByteBuffer>> ping) {
        this.ping = ping;
    }

    void watch(PeerStream stream) {
        watched.add(stream);
        if (isProbing.compareAndSet(false, true)) {
            probe(System.nanoTime());
        }
    }

    private void probe(long lastResponseAt) {
        ping.get().whenComplete((_, failure) -> {
            long now = System.nanoTime();
            // An earlier release rejects the unknown request, which also proves that it is alive.
            boolean isAlive = failure == null
                    || failure instanceof PeerRejectedException
                    || failure.getCause() instanceof PeerRejectedException;
            if (!isAlive && now - lastResponseAt >= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
                LOG.debug("keep-alive timed out, closing {}: {}", watched, failure.toString());
                watched.forEach(PeerStream::close);
            }
            watched.removeIf(stream -> !stream.isOpen());
            if (!watched.isEmpty()) {
                CompletableFuture.delayedExecutor(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)
                        .execute(() -> probe(isAlive ? now : lastResponseAt));
                return;
            }
            isProbing.set(false);
            // A stream may have been added in the meantime.
            if (!watched.isEmpty() && isProbing.compareAndSet(false, true)) {
                probe(now);
            }
        });
    }
}
