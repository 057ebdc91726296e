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
final class PendingHandshakes {

    private static final Logger LOG = LoggerFactory.getLogger(PendingHandshakes.class);
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_PENDING = 500;
    private static final int LINES_PER_SECOND = 20;

    private final Queue<Connection> pending = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final LongAdder succeeded = new LongAdder();
    private final LongAdder failed = new LongAdder();
    /** Both guarded by {@code this}. */
    private long second;

    private int lines;

    void add(Connection connection) {
        pending.add(connection);
        if (count.incrementAndGet() > MAX_PENDING) {
            // Remove it here: closing takes a moment, and the next new connection must evict a different one.
            Connection oldest = pending.poll();
            if (oldest != null) {
                count.decrementAndGet();
                oldest.close();
            }
        }
    }

    void remove(Connection connection, boolean isAuthenticated) {
        if (pending.remove(connection)) {
            count.decrementAndGet();
        }
        (isAuthenticated ? succeeded : failed).increment();
    }

    /** Logs a failed authentication. Rate-limited, so that failures cannot fill the disk. */
    void logFailure(Connection connection, String listener, String host, String reason) {
        if (mayLog()) {
            LOG.warn("{} failed to authenticate on listener {}: {}", connection, listener, Audit.sanitize(reason));
            Audit.log("a client", host, false, "log in at " + listener, reason);
        }
    }

    private synchronized boolean mayLog() {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (now != second) {
            second = now;
            lines = 0;
        }
        return lines++ < LINES_PER_SECOND;
    }

    long succeeded() {
        return succeeded.sum();
    }

    long failed() {
        return failed.sum();
    }
}
