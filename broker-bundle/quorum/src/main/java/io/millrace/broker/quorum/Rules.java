package io.millrace.broker.quorum;

import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/** The decisions of Raft on which its safety rests, each where it can be read, and where a simulation can take it wrongly to see that it matters. */
class Rules {

    /** One vote a term. */
    boolean mayVote(Ballot ballot, Uuid candidate) {
        return ballot.vote() == null || ballot.vote().equals(candidate);
    }

    /** Whoever lacks what may be committed cannot lead. */
    boolean isUpToDate(long last, long lastTerm, RaftLog log) {
        return lastTerm > log.lastTerm() || lastTerm == log.lastTerm() && last >= log.last();
    }

    /**
     * A majority of complete logs contains every committed entry. A voter with an incomplete log may have been the
     * only one of a majority that had an entry, so its vote counts only if no voter at all has a longer log.
     */
    boolean isElected(Members members, Predicate<Member> consents, Predicate<Member> isIncomplete) {
        return members.isMajority(consents.and(isIncomplete.negate())) || members.voters().stream().allMatch(consents);
    }

    /** A log that lacks a change of members which this member once had may count the wrong voters. */
    boolean knowsMembers(Position end, Ballot ballot) {
        return !ballot.isIncomplete() || !end.isBefore(ballot.membership());
    }

    /** Only learners can tell the only voter that it has lost entries. */
    boolean asksLearners(Members members) {
        return members.voters().size() == 1;
    }

    /** @param acknowledged up to where a member is known to have had the log that now ends at {@code last} */
    boolean hasLost(long acknowledged, long last) {
        return acknowledged > last;
    }

    /** Whether a log that has accepted these entries has all that it can have lost. */
    boolean isRepaired(Message.Append append, long repair, RaftLog log) {
        Message.Receipt receipt = append.receipt();
        long end = append.stretch().end();
        // A leader of an earlier release tells no more than what is committed.
        return receipt == null ? end >= append.committed() && log.term(append.committed()) == append.term()
                : receipt.repair() == repair && end >= receipt.repairEnd();
    }

    /** A follower that refuses what it has acknowledged has lost it, and nothing is known of its log any more. */
    long matchedAfterRefusal(long matched, long agreement) {
        return agreement < matched ? 0 : matched;
    }

    /** @param answered when the answer arrived, which may be long after the follower's election timeout began */
    long leaseEnd(long sent, long answered, Settings settings) {
        return sent + settings.shortestSilence();
    }

    /** What a majority of the voters has. */
    long agreed(Members members, ToLongFunction<Member> end) {
        return members.agreed(end);
    }

    /** Only entries that differ are cut off, with all that follows them. */
    boolean conflict(long term, long leadersTerm) {
        return term != leadersTerm;
    }

    /**
     * One change at a time, and only when the leader knows which members there are: without an entry committed in its term, a former leader's change
     * could be in force elsewhere.
     */
    boolean mayChangeMembers(long committed, long membersSince, long leadershipSince) {
        return committed >= membersSince && committed >= leadershipSince;
    }
}
