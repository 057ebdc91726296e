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
record Ballot(long term, Uuid vote, boolean isIncomplete, Position membership) {

    static final Ballot NONE = new Ballot(0, null);

    Ballot(long term, Uuid vote) {
        this(term, vote, false, Position.NONE);
    }

    Ballot voting(long newTerm, Uuid candidate) {
        return new Ballot(newTerm, candidate, isIncomplete, membership);
    }

    Ballot incomplete(boolean now) {
        return new Ballot(term, vote, now, membership);
    }

    Ballot having(Position newMembership) {
        return new Ballot(term, vote, isIncomplete, newMembership);
    }
}
