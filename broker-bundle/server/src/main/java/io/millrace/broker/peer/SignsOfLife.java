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
 * Ends the connections to a node that gives no sign of life. The system would send again what was lost, ever more rarely: after a network was broken for minutes, nodes
 * would not hear of each other for minutes more. A new connection works at once. Thread-safe.
 */
final class SignsOfLife {

    private static final Logger LOG = LoggerFactory.getLogger(SignsOfLife.class);
    static final long LIMIT_MILLIS = 3_000;
    private static final long PAUSE_MILLIS = 1_000;

    private final Supplier<CompletableFuture<ByteBuffer>> question;
    private final Set<PeerStream> watched = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean asks = new AtomicBoolean();

    /** @param question to the node, which fails after {@link #LIMIT_MILLIS} */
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
            // An earlier release does not know the question, and says so.
            boolean isAlive = failed == null || failed instanceof RefusedException || failed.getCause() instanceof RefusedException;
            if (!isAlive && now - heard >= TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS)) {
                LOG.debug("nothing is heard on {}: {}", watched, failed.toString());
                watched.forEach(PeerStream::close);
            }
            watched.removeIf(stream -> !stream.isOpen());
            if (!watched.isEmpty()) {
                CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS).execute(() -> ask(isAlive ? now : heard));
                return;
            }
            asks.set(false);
            // One may have come in between.
            if (!watched.isEmpty() && asks.compareAndSet(false, true)) {
                ask(now);
            }
        });
    }
}
