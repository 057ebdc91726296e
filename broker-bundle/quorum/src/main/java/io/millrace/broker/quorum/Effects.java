package io.millrace.broker.quorum;

import java.util.List;

/**
 * What is to be done, in this order: write, make sure that it is on stable storage, send.
 *
 * @param ballot   to be written; null if it is as before
 * @param snapshot to be written; null if it is as before
 * @param entries  to be written behind the entry before them, and what was there is void; with a snapshot they are the whole log. Null if there are none
 */
record Effects(Ballot ballot, Snapshot snapshot, Stretch entries, List<Envelope> messages) {

    record Envelope(Member to, Message message) {
    }

    boolean isToBeWritten() {
        return ballot != null || snapshot != null || entries != null;
    }
}
