package io.millrace.broker.quorum;

import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/**
 * The rules on which Raft's safety rests. Each is a method, so that it is easy to review, and so that the simulation
 * can override it with a defect and prove that the defect is detected.
 */
class Rules {

    /** A member votes at most once per term. */
    boolean mayVote(Ballot ballot, Uuid candidate) {
        return ballot.vote() == null || ballot.vote().equals(candidate);
    }

    /** The election restriction: a candidate that lacks possibly committed entries cannot become the leader. */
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

    /** A log that has lost a membership change which this member once had may count the wrong voters. */
    boolean knowsMembers(Position end, Ballot ballot) {
        return !ballot.isIncomplete() || !end.isBefore(ballot.membership());
    }

    /** Only learners can reveal to the only voter that it has lost entries. */
    boolean asksLearners(Members members) {
        return members.voters().size() == 1;
    }

    /**
     * @param acknowledged the highest index that the member is known to have had in the log that now ends at
     *     {@code lastIndex}
     */
    boolean hasLost(long acknowledged, long last) {
        return acknowledged > last;
    }

    /** Returns whether a log that has accepted this request contains every entry that it may have lost. */
    boolean isRepaired(Message.Append append, long repair, RaftLog log) {
        Message.Receipt receipt = append.receipt();
        long end = append.stretch().end();
        // A leader of an earlier release sends only its commit index.
        return receipt == null ? end >= append.committed() && log.term(append.committed()) == append.term()
                : receipt.repair() == repair && end >= receipt.repairEnd();
    }

    /** A follower that rejects entries which it had acknowledged has lost them, so its match index is reset. */
    long matchedAfterRefusal(long matched, long agreement) {
        return agreement < matched ? 0 : matched;
    }

    /** @param respondedAt when the response arrived, which may be long after the follower's election timeout started */
    long leaseEnd(long sent, long answered, Settings settings) {
        return sent + settings.shortestSilence();
    }

    /** Returns the highest index stored on a majority of the voters: the candidate for the commit index. */
    long agreed(Members members, ToLongFunction<Member> end) {
        return members.agreed(end);
    }

    /** Only conflicting entries are truncated, together with all that follow them. */
    boolean conflict(long term, long leadersTerm) {
        return term != leadersTerm;
    }

    /**
     * Allows one membership change at a time, and only after the leader has committed an entry in its own term. Before
     * that, a former leader's change could still be in effect elsewhere.
     */
    boolean mayChangeMembers(long committed, long membersSince, long leadershipSince) {
        return committed >= membersSince && committed >= leadershipSince;
    }
}
