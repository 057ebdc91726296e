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
    boolean mayVote(ElectionState electionState, Uuid candidate) {
        return electionState.votedFor() == null || electionState.votedFor().equals(candidate);
    }

    /** The election restriction: a candidate that lacks possibly committed entries cannot become the leader. */
    boolean isUpToDate(long lastIndex, long lastTerm, RaftLog log) {
        return lastTerm > log.lastTerm() || lastTerm == log.lastTerm() && lastIndex >= log.lastIndex();
    }

    /**
     * A majority of complete logs contains every committed entry. A voter with an incomplete log may have been the
     * only one of a majority that had an entry, so its vote counts only if no voter at all has a longer log.
     */
    boolean isElected(Members members, Predicate<Member> granted, Predicate<Member> isIncomplete) {
        return members.isMajority(granted.and(isIncomplete.negate()))
                || members.voters().stream().allMatch(granted);
    }

    /** A log that has lost a membership change which this member once had may count the wrong voters. */
    boolean knowsMembers(Position end, ElectionState electionState) {
        return !electionState.isIncomplete() || !end.isBefore(electionState.membership());
    }

    /** Only learners can reveal to the only voter that it has lost entries. */
    boolean consultsLearners(Members members) {
        return members.voters().size() == 1;
    }

    /**
     * @param acknowledged the highest index that the member is known to have had in the log that now ends at
     *     {@code lastIndex}
     */
    boolean hasLost(long acknowledged, long lastIndex) {
        return acknowledged > lastIndex;
    }

    /** Returns whether a log that has accepted this request contains every entry that it may have lost. */
    boolean isRepaired(Message.AppendEntriesRequest request, long repairId, RaftLog log) {
        Message.AckState ackState = request.ackState();
        long end = request.batch().lastIndex();
        // A leader of an earlier release sends only its commit index.
        return ackState == null
                ? end >= request.leaderCommit() && log.term(request.leaderCommit()) == request.term()
                : ackState.repairId() == repairId && end >= ackState.repairEndIndex();
    }

    /** A follower that rejects entries which it had acknowledged has lost them, so its match index is reset. */
    long matchIndexAfterRejection(long matchIndex, long possibleMatch) {
        return possibleMatch < matchIndex ? 0 : matchIndex;
    }

    /** @param respondedAt when the response arrived, which may be long after the follower's election timeout started */
    long leaseEnd(long sentAt, long respondedAt, Settings settings) {
        return sentAt + settings.minElectionTimeout();
    }

    /** Returns the highest index stored on a majority of the voters: the candidate for the commit index. */
    long majorityIndex(Members members, ToLongFunction<Member> end) {
        return members.majorityIndex(end);
    }

    /** Only conflicting entries are truncated, together with all that follow them. */
    boolean conflicts(long term, long leaderTerm) {
        return term != leaderTerm;
    }

    /**
     * Allows one membership change at a time, and only after the leader has committed an entry in its own term. Before
     * that, a former leader's change could still be in effect elsewhere.
     */
    boolean mayChangeMembers(long commitIndex, long membersIndex, long termStartIndex) {
        return commitIndex >= membersIndex && commitIndex >= termStartIndex;
    }
}
