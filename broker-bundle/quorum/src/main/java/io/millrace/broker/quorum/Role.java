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
sealed interface Role permits Role.Following, Role.Campaign, Leadership {

    /** Returns the latest time at which {@link Raft#tick} must be called. */
    long deadline();

    /** Also the role of learners, and of members not yet added. The leader is null if unknown. */
    record Following(Member leader, long heard, long deadline, Arrival arrival) implements Role {
    }

    /**
     * @param term the term in which the member would be the leader
     * @param votes the members that granted their vote, each with whether its log is incomplete
     */
    record Campaign(long term, Message.Election election, Map<Uuid, Boolean> consents, long deadline) implements Role {

        boolean hasConsent(Member member) {
            return consents.containsKey(member.id());
        }

        void count(Uuid voter, Message.Vote vote) {
            if (vote.isGranted() && vote.term() == term && vote.election() == election) {
                consents.put(voter, vote.isIncomplete());
            }
        }
    }
}
