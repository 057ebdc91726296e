package io.millrace.broker.quorum;

import java.util.List;

/**
 * The output of {@link Raft}. The caller must write, fsync and send, in that order.
 *
 * @param electionState the state to write; null if unchanged
 * @param snapshot the snapshot to write; null if unchanged
 * @param entries the entries to write, which replace everything after their previous index; with a snapshot they are
 *     the whole log. Null if there are none
 */
record Effects(ElectionState electionState, Snapshot snapshot, EntryBatch entries, List<Envelope> messages) {

    record Envelope(Member to, Message message) {}

    boolean needsWrite() {
        return electionState != null || snapshot != null || entries != null;
    }
}
