package io.millrace.cdc.owned;

import io.millrace.api.capture.CaptureOwner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Finds the topic offsets at which database transactions end, from the order in which records are polled and committed.
 * A Kafka transaction may end anywhere in between. Thread-safe.
 */
final class Boundaries {

    private record End(long records, long position) {}

    private final Deque<End> pending = new ArrayDeque<>();
    private final Map<String, Long> ends = new HashMap<>();
    private long polled;
    private long committed;
    private CaptureOwner.Boundary reached;
    private long reachedAt;
    private boolean taken;

    synchronized void polled(int records) {
        polled += records;
    }

    /** A transaction ends after all polled records. */
    synchronized void end(long position) {
        pending.add(new End(polled, position));
        settle();
    }

    /** @param metadata null if the record was not written */
    synchronized void committed(RecordMetadata metadata) {
        committed++;
        if (metadata != null) {
            ends.put(metadata.topic(), metadata.offset() + 1);
        }
        settle();
    }

    private void settle() {
        while (!pending.isEmpty() && pending.peek().records == committed) {
            reached = new CaptureOwner.Boundary(pending.remove().position, Map.copyOf(ends));
            reachedAt = committed;
            taken = false;
        }
    }

    synchronized boolean isAllCommitted() {
        return polled == committed;
    }

    synchronized boolean hasNew() {
        return reached != null && !taken;
    }

    /** Returns the last committed boundary, and again for as long as no record follows it; otherwise null. */
    synchronized CaptureOwner.Boundary take() {
        CaptureOwner.Boundary last = !taken || reachedAt == committed ? reached : null;
        taken = true;
        return last;
    }
}
