package io.millrace.broker.quorum;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A member's Raft role in its current term.
 *
 * <pre>
 * Follower ── election timeout ──► Candidate (pre-vote) ── majority ──► Candidate (vote) ── majority ──► Leader
 *     ▲                                │                                    │                              │
 *     └── a leader, or a higher term ──┴────────────────────────────────────┴──── or check quorum fails ───┘
 * </pre>
 */
sealed interface Role permits Role.Follower, Role.Candidate, Leader {

    /** Returns the latest time at which {@link Raft#tick} must be called. */
    long deadline();

    /** Also the role of learners, and of members not yet added. The leader is null if unknown. */
    record Follower(Member leader, long lastContact, long deadline, IncomingSnapshot incomingSnapshot)
            implements Role {}

    /**
     * @param term the term in which the member would be the leader
     * @param votes the members that granted their vote, each with whether its log is incomplete
     */
    record Candidate(long term, Message.Election election, Map<Uuid, Boolean> votes, long deadline) implements Role {

        boolean hasVoteFrom(Member member) {
            return votes.containsKey(member.id());
        }

        void recordVote(Uuid voter, Message.VoteResponse vote) {
            if (vote.isGranted() && vote.term() == term && vote.election() == election) {
                votes.put(voter, vote.isIncomplete());
            }
        }
    }
}
