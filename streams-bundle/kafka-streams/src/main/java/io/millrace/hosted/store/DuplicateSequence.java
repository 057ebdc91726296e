package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.streams.processor.StateStore;

/**
 * Continues the sequence numbers of a window store that retains duplicates. Kafka Streams starts them at 0 after every
 * restart, so a new record can overwrite a restored one with the same key and timestamp.
 */
public final class DuplicateSequence {

    private static final String FIELD = "seqnum";

    private final StoreGraph store;
    private int highest;

    private DuplicateSequence(StoreGraph store) {
        this.store = store;
    }

    /** Returns empty if the store does not retain duplicates, or is a heap store, which tracks its own numbers. */
    public static Optional<DuplicateSequence> of(StateStore store) {
        StoreGraph graph = new StoreGraph(store);
        return graph.values("retainDuplicates").contains(true)
                        && graph.max(FIELD).isPresent()
                ? Optional.of(new DuplicateSequence(graph))
                : Optional.empty();
    }

    /** Notes the key of a restored changelog record, which ends with its sequence number. */
    public void observeKey(byte[] changelogKey) {
        observe(ByteBuffer.wrap(changelogKey).getInt(changelogKey.length - Integer.BYTES));
    }

    public void observe(int sequence) {
        highest = Math.max(highest, sequence);
    }

    /** Makes the store and its changelog writer continue after the observed numbers. */
    public void apply() {
        store.set(FIELD, highest);
    }

    /** Returns the last number that was observed or used. */
    public int current() {
        return (int) Math.max(highest, store.max(FIELD).orElseThrow());
    }
}
