package io.millrace.broker.network;

import io.millrace.broker.access.Audit;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a listener that have not completed their TLS handshake or authentication. Their number is bounded:
 * the oldest is closed to make room, because a legitimate client needs only milliseconds. Thread-safe.
 */
final class Entering {

    private static final Logger LOG = LoggerFactory.getLogger(Entering.class);
    static final long LIMIT = TimeUnit.SECONDS.toNanos(10);
    private static final int MOST = 500;
    private static final int LINES_PER_SECOND = 20;

    private final Queue<Connection> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final LongAdder admitted = new LongAdder();
    private final LongAdder refused = new LongAdder();
    /** Both guarded by {@code this}. */
    private long second;
    private int lines;

    void begun(Connection connection) {
        waiting.add(connection);
        if (count.incrementAndGet() > MOST) {
            // Remove it here: closing takes a moment, and the next new connection must evict a different one.
            Connection oldest = waiting.poll();
            if (oldest != null) {
                count.decrementAndGet();
                oldest.close();
            }
        }
    }

    void ended(Connection connection, boolean isAdmitted) {
        if (waiting.remove(connection)) {
            count.decrementAndGet();
        }
        (isAdmitted ? admitted : refused).increment();
    }

    /** Logs a failed authentication. Rate-limited, so that failures cannot fill the disk. */
    void tell(Connection connection, String listener, String host, String reason) {
        if (mayTell()) {
            LOG.warn("{} failed to authenticate on listener {}: {}", connection, listener, Audit.line(reason));
            Audit.tell("a client", host, false, "log in at " + listener, reason);
        }
    }

    private synchronized boolean mayTell() {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (now != second) {
            second = now;
            lines = 0;
        }
        return lines++ < LINES_PER_SECOND;
    }

    long admitted() {
        return admitted.sum();
    }

    long refused() {
        return refused.sum();
    }
}
