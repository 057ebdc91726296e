package io.millrace.broker.quorum;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * What a member is in its term.
 *
 * <pre>
 * Following ── hears no leader ──► Campaign (trial) ── majority ──► Campaign (real) ── majority ──► Leadership
 *     ▲                                │                                │                             │
 *     └── a leader, or a newer term ───┴────────────────────────────────┴── or no majority is heard ──┘
 * </pre>
 */
sealed interface Role permits Role.Following, Role.Campaign, Leadership {

    /** When {@link Raft#tick} is to be called at the latest. */
    long deadline();

    /** Also learners and those that nobody has admitted. The leader is null if none was heard. */
    record Following(Member leader, long heard, long deadline, Arrival arrival) implements Role {
    }

    /**
     * @param term     in which the member would lead
     * @param consents by member, whether its log is incomplete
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
