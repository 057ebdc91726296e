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
 * The connections of a listener whose clients are still to say who they are. There are never many: the one that has taken longest makes room for the next
 * one, as who is served needs milliseconds. Thread-safe.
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
    /** Both guarded by the monitor. */
    private long second;
    private int lines;

    void begun(Connection connection) {
        waiting.add(connection);
        if (count.incrementAndGet() > MOST) {
            // Taken out here: it takes a moment to end, and the next one is to make another one end.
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

    /** One line for each, as long as they are not so many that they would fill the disk. */
    void tell(Connection connection, String listener, String host, String reason) {
        if (mayTell()) {
            LOG.warn("{} refused at {}: {}", connection, listener, Audit.line(reason));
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
