package io.millrace.proxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The queues and receivers of all callers on this node, with their limits. Unused ones are closed. Thread-safe. */
final class HttpQueues implements AutoCloseable {

    private static final Duration RECEIVER_IDLE = Duration.ofSeconds(2);
    /** Short, because an idle member keeps its partitions from the group's Kafka clients. */
    private static final Duration QUEUE_IDLE = Duration.ofSeconds(10);

    private static final Duration REAP_INTERVAL = Duration.ofMillis(500);

    /**
     * @param caller who may use its receipts
     * @param settings those of the caller's Kafka clients
     */
    record Id(String caller, Map<String, String> settings, String group, String topic) {}

    /** A receiver with its share of the limits. The outer monitor guards the mutable fields. */
    static final class Lease {
        final Id id;
        final HttpQueue queue;
        final QueueReceiver receiver;
        private boolean receiving;
        private long bytes;
        private long usedAt;

        private Lease(Id id, HttpQueue queue, QueueReceiver receiver) {
            this.id = id;
            this.queue = queue;
            this.receiver = receiver;
        }

        private boolean isFree() {
            return !receiving && !receiver.holdsRecords();
        }
    }

    private final int maxReceivers;
    private final long maxBytes;
    private final Map<Id, HttpQueue> queues = new HashMap<>();
    private final Map<Id, Long> usedAt = new HashMap<>();
    /** By receiver id, oldest first. */
    private final Map<String, Lease> leases = new LinkedHashMap<>();

    private long bytes;
    private boolean reaping;
    private boolean closed;

    /** A receiver may have a fetch of 1 MB in memory, and a response is in memory until its client has read it. */
    HttpQueues(long heapBytes) {
        maxReceivers = Math.clamp(heapBytes / (4 << 20), 1, 1_000);
        maxBytes = heapBytes / 16;
    }

    /** Returns a receiver that holds no records. The caller must {@link #giveBack} it. */
    synchronized Lease take(Id id, int node) {
        if (closed) {
            throw new ProxyError(503, "the node is stopping; try another one");
        }
        if (bytes >= maxBytes && settle() >= maxBytes) {
            throw limit(maxBytes + " bytes of unacknowledged records");
        }
        Lease lease = leases.values().stream()
                .filter(candidate -> candidate.id.equals(id) && candidate.isFree())
                .findFirst()
                .orElseGet(() -> open(id, node));
        lease.receiving = true;
        bytes -= lease.bytes;
        lease.bytes = 0;
        return lease;
    }

    private Lease open(Id id, int node) {
        if (leases.size() >= maxReceivers) {
            remove(leases.values().stream()
                    .filter(Lease::isFree)
                    .findFirst()
                    .orElseThrow(() -> limit(maxReceivers + " receives that wait or have unacknowledged records")));
        }
        if (queues.size() >= maxReceivers && !queues.containsKey(id)) {
            throw limit(maxReceivers + " queues in use");
        }
        if (!reaping) {
            reaping = true;
            Thread.ofVirtual().name("http-queues").start(this::reap);
        }
        HttpQueue queue = queues.computeIfAbsent(id, _ -> new HttpQueue(id.settings, id.group, id.topic));
        usedAt.put(id, System.nanoTime());
        Lease lease = new Lease(
                id, queue, new QueueReceiver(node + "." + UUID.randomUUID(), id.settings, id.group, queue::throttle));
        leases.put(lease.receiver.id, lease);
        return lease;
    }

    private static ProxyError limit(String what) {
        return new ProxyError(
                ProxyError.TOO_MANY,
                "this node has reached its limit of " + what
                        + "; try again later, use another node, or raise the heap");
    }

    /** Counts a record of a response until its receive is finished. Returns false at the limit, but never for its first. */
    synchronized boolean charge(Lease lease, long size) {
        lease.queue.recordBytes = size;
        if (lease.bytes > 0 && bytes >= maxBytes && settle() >= maxBytes) {
            return false;
        }
        lease.bytes += size;
        bytes += size;
        return true;
    }

    synchronized long freeBytes() {
        return maxBytes - settle();
    }

    private long settle() {
        for (Lease lease : leases.values()) {
            if (lease.bytes > 0 && lease.isFree()) {
                bytes -= lease.bytes;
                lease.bytes = 0;
            }
        }
        return bytes;
    }

    synchronized void giveBack(Lease lease) {
        lease.receiving = false;
        lease.usedAt = System.nanoTime();
        usedAt.computeIfPresent(lease.id, (_, _) -> lease.usedAt);
        // The next receive must not see an error whose cause is gone by then.
        if (!closed && lease.queue.hasFailed() && leasesOf(lease.id).stream().allMatch(Lease::isFree)) {
            remove(lease.id);
        }
    }

    /** Returns null if there is no such receiver. */
    synchronized Lease find(String receiver) {
        return leases.get(receiver);
    }

    private List<Lease> leasesOf(Id id) {
        return leases.values().stream().filter(lease -> lease.id.equals(id)).toList();
    }

    private void remove(Lease lease) {
        leases.remove(lease.receiver.id);
        bytes -= lease.bytes;
        lease.bytes = 0;
        // It may have to wait for a request.
        Thread.ofVirtual().name("http-queue-closing").start(lease.receiver::close);
    }

    private void remove(Id id) {
        leasesOf(id).forEach(this::remove);
        queues.remove(id).close();
        usedAt.remove(id);
    }

    private void reap() {
        try {
            do {
                Thread.sleep(REAP_INTERVAL);
            } while (closeIdle());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether anything is left open. */
    private synchronized boolean closeIdle() {
        long now = System.nanoTime();
        for (Lease lease : new ArrayList<>(leases.values())) {
            if (!lease.isFree()) {
                lease.usedAt = now;
                usedAt.put(lease.id, now);
            } else if (now - lease.usedAt >= RECEIVER_IDLE.toNanos()) {
                remove(lease);
            }
        }
        Map.copyOf(usedAt).forEach((id, used) -> {
            if (now - used >= QUEUE_IDLE.toNanos()) {
                remove(id);
            }
        });
        reaping = !queues.isEmpty();
        return reaping;
    }

    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(queues.keySet()).forEach(this::remove);
    }
}
