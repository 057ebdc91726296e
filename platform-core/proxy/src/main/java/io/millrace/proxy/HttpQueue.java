package io.millrace.proxy;

import io.millrace.proxy.QueueMembership.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** One caller's use of one topic in one share group. A thread keeps its membership until it is closed. Thread-safe. */
final class HttpQueue implements AutoCloseable {

    private static final long HEARTBEAT_MS = 1_000;
    private static final long RETRY_MS = 100;
    private static final long JOIN_MS = 30_000;
    /** The wait at one of several leaders. They are asked in turn, because together they would lock too many records. */
    private static final int TURN_MS = 100;

    private static final int SOLE_LEADER_MS = 1_000;

    /** The size of the latest record in a response. */
    volatile long recordBytes = 1;

    private final AtomicInteger turns = new AtomicInteger();
    /** A quota would otherwise hold back only the connection that exceeded it. In {@link #now} time. */
    private volatile long throttledUntil = now();

    /** The monitor guards this and the next fields. */
    private List<Leader> leaders = List.of();

    private RuntimeException failure;
    private boolean closed;

    HttpQueue(Map<String, String> settings, String group, String topic) {
        QueueMembership membership = new QueueMembership(settings, group, topic);
        Thread.ofVirtual().name("http-queue-" + group).start(() -> keep(membership));
    }

    private void keep(QueueMembership membership) {
        try (membership) {
            boolean open = true;
            while (open) {
                try {
                    open = publish(membership.refresh(), null);
                } catch (RuntimeException e) {
                    open = publish(null, e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Then waits until the next heartbeat is due, and returns whether the queue is still open. */
    private synchronized boolean publish(List<Leader> found, RuntimeException failed) throws InterruptedException {
        leaders = found == null ? leaders : found;
        failure = failed;
        notifyAll();
        long due = now() + (leaders.isEmpty() || failed != null ? RETRY_MS : HEARTBEAT_MS);
        for (long left = due - now(); !closed && left > 0; left = due - now()) {
            wait(left);
        }
        return !closed;
    }

    private synchronized List<Leader> leaders() throws InterruptedException {
        long deadline = now() + JOIN_MS;
        for (long left = JOIN_MS; leaders.isEmpty() && !hasFailed() && !closed && left > 0; left = deadline - now()) {
            wait(left);
        }
        if (closed) {
            throw new ProxyError(503, "the node is stopping; try another one");
        }
        if (hasFailed() || leaders.isEmpty()) {
            throw failure != null ? failure : new TimeoutException("the group has not assigned the topic yet");
        }
        return new ArrayList<>(leaders);
    }

    /** Whether a retry cannot help until somebody changes the topic, the group or the ACLs. */
    synchronized boolean hasFailed() {
        return failure instanceof UnknownTopicOrPartitionException
                || (failure != null && !(failure instanceof RetriableException));
    }

    void throttle(long millis) {
        if (millis > 0) {
            throttledUntil = now() + millis;
        }
    }

    /**
     * Blocks until the receiver has acquired records of one leader, or the time is up. The time does not include
     * joining the group.
     *
     * @throws org.apache.kafka.common.KafkaException if it cannot tell whether the queue is empty
     */
    void receive(QueueReceiver receiver, long waitMs, QueueReceiver.Sink sink) throws InterruptedException {
        leaders();
        long deadline = now() + waitMs;
        if (throttledUntil > deadline) {
            throw new ProxyError(
                    ProxyError.TOO_MANY, "a quota is exceeded; try again in " + (throttledUntil - now()) + " ms");
        }
        int first = turns.getAndIncrement();
        for (int round = 0; ; round++) {
            Thread.sleep(Math.max(0, Math.min(throttledUntil, deadline) - now()));
            List<Leader> all = leaders();
            RetriableException failed = null;
            for (int i = 0; i < all.size(); i++) {
                // The first round waits nowhere, so that an empty leader does not delay the others' records.
                int wait = Math.clamp(deadline - now(), 0, all.size() == 1 ? SOLE_LEADER_MS : round == 0 ? 0 : TURN_MS);
                try {
                    receiver.fetch(all.get(Math.floorMod(first + i, all.size())), wait, sink);
                } catch (RetriableException e) {
                    failed = e;
                    Thread.sleep(wait > 0 ? Math.min(wait, RETRY_MS) : 0);
                }
                if (receiver.holdsRecords()) {
                    return;
                }
            }
            if (now() >= deadline) {
                if (failed != null) {
                    throw failed;
                }
                return;
            }
        }
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Does not block; the thread leaves the group. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
