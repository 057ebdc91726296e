package io.millrace.broker.quorum;

import org.apache.kafka.common.Uuid;

/**
 * What a member keeps beside its log.
 *
 * @param term         the newest that it has heard of
 * @param vote         whom it voted for in that term; null if nobody
 * @param isIncomplete whether its log may lack entries that it acknowledged
 * @param membership   a position that its log had reached, at or after the newest change of members; a log that ends
 *                     before it may name the wrong voters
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
