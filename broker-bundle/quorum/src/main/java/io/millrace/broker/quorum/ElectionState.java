package io.millrace.broker.quorum;

import org.apache.kafka.common.Uuid;

/**
 * The persistent election state of a member, stored in the file {@code ballot}.
 *
 * @param term the latest term that the member has seen
 * @param votedFor the candidate that got its vote in that term; null if none
 * @param isIncomplete whether its log may lack entries that it acknowledged
 * @param membership a position that its log had reached, at or after the latest membership change; a log that ends
 *     before it may list the wrong voters
 */
record ElectionState(long term, Uuid votedFor, boolean isIncomplete, Position membership) {

    static final ElectionState NONE = new ElectionState(0, null);

    ElectionState(long term, Uuid votedFor) {
        this(term, votedFor, false, Position.NONE);
    }

    ElectionState withVote(long newTerm, Uuid candidate) {
        return new ElectionState(newTerm, candidate, isIncomplete, membership);
    }

    ElectionState withIncomplete(boolean incomplete) {
        return new ElectionState(term, votedFor, incomplete, membership);
    }

    ElectionState withMembership(Position newMembership) {
        return new ElectionState(term, votedFor, isIncomplete, newMembership);
    }
}
