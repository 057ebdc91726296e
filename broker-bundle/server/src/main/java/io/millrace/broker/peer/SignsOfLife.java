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
final class SignsOfLife {

    private static final Logger LOG = LoggerFactory.getLogger(SignsOfLife.class);
    static final long LIMIT_MILLIS = 3_000;
    private static final long PAUSE_MILLIS = 1_000;

    private final Supplier<CompletableFuture<ByteBuffer>> question;
    private final Set<PeerStream> watched = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean asks = new AtomicBoolean();

    /** @param ping sends a probe to the node, which fails after {@link #TIMEOUT_MILLIS} */
    SignsOfLife(Supplier<CompletableFuture<ByteBuffer>> question) {
        this.question = question;
    }

    void watch(PeerStream stream) {
        watched.add(stream);
        if (asks.compareAndSet(false, true)) {
            ask(System.nanoTime());
        }
    }

    private void ask(long heard) {
        question.get().whenComplete((_, failed) -> {
            long now = System.nanoTime();
            // An earlier release rejects the unknown request, which also proves that it is alive.
            boolean isAlive = failed == null || failed instanceof RefusedException || failed.getCause() instanceof RefusedException;
            if (!isAlive && now - heard >= TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS)) {
                LOG.debug("keep-alive timed out, closing {}: {}", watched, failed.toString());
                watched.forEach(PeerStream::close);
            }
            watched.removeIf(stream -> !stream.isOpen());
            if (!watched.isEmpty()) {
                CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS).execute(() -> ask(isAlive ? now : heard));
                return;
            }
            asks.set(false);
            // A stream may have been added in the meantime.
            if (!watched.isEmpty() && asks.compareAndSet(false, true)) {
                ask(now);
            }
        });
    }
}
