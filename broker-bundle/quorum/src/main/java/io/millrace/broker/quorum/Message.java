package io.millrace.broker.quorum;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The Raft RPCs. The term is the sender's; a term higher than the receiver's makes the receiver a follower. */
sealed interface Message {

    long term();

    /** The kind of election. The ordinals are sent in messages; do not reorder. */
    enum Election {
        /**
         * Pre-vote: asks whether the candidate would win that term. It changes no member's term, so a member that
         * returns from a network partition does not disrupt the leader.
         */
        PRE_VOTE,
        VOTE,
        /** A leadership transfer: the leader requested the election with {@link TimeoutNow}. */
        TRANSFER
    }

    /** The candidate's confidence in its own log. The ordinals are sent in messages; do not reorder. */
    enum CandidateLog {
        /** The candidate runs an earlier release, which would count an incomplete member's vote as a full vote. */
        EARLIER_RELEASE,
        TRUSTED,
        /** Its log is incomplete, or no other voter would notice if it were. It asks for {@link MissingEntries}. */
        SUSPECT
    }

    /**
     * Raft's RequestVote, also used for pre-vote.
     *
     * @param receiverAckedIndex the highest committed index that the candidate knows the receiver has acknowledged
     */
    record VoteRequest(
            long term,
            Election election,
            long lastLogIndex,
            long lastLogTerm,
            CandidateLog candidateLog,
            long receiverAckedIndex)
            implements Message {}

    /**
     * The response to a {@link VoteRequest}.
     *
     * @param term the requested term for a granted pre-vote; otherwise the voter's own term
     * @param isIncomplete whether the voter may have lost entries; its vote then counts only in a unanimous election
     */
    record VoteResponse(long term, Election election, boolean isGranted, boolean isIncomplete) implements Message {}

    /** The entries after the end of a candidate's log, sent by a member that rejects it for lacking them. */
    record MissingEntries(long term, EntryBatch batch) implements Message {}

    /**
     * The acknowledgements that the leader has recorded. A follower uses them to detect and repair lost entries.
     *
     * @param matchIndex the highest index that the follower has acknowledged
     * @param repairId the last {@link AppendEntriesResponse#repairId} that the leader received; 0 if none
     * @param repairEndIndex the leader's last index at that time, which covers all that the follower can have lost
     * @param voters the highest committed index that each voter has acknowledged
     */
    record AckState(long matchIndex, long repairId, long repairEndIndex, Map<Uuid, Long> voters) {}

    /** A follower's response to its leader. */
    sealed interface FollowerResponse extends Message {

        /** Returns the round of the request; 0 if unknown. */
        long round();
    }

    /**
     * Raft's AppendEntries. Without entries it is a heartbeat.
     *
     * @param round increases with every request to that follower, which echoes it; see {@link Rounds}
     * @param leaderCommit the leader's commit index
     * @param ackState null if the leader runs an earlier release
     */
    record AppendEntriesRequest(long term, long round, EntryBatch batch, long leaderCommit, AckState ackState)
            implements Message {}

    /**
     * The response to AppendEntries, and to the last chunk of InstallSnapshot.
     *
     * @param success whether the follower has the leader's log up to {@code index} on stable storage; if not,
     *     {@code index} is where the logs may match
     * @param indexTerm the term of that entry in the follower's log
     * @param repairId a random number while the follower's log is incomplete, otherwise 0
     */
    record AppendEntriesResponse(long term, long round, boolean success, long index, long indexTerm, long repairId)
            implements FollowerResponse {}

    /**
     * Raft's InstallSnapshot: one chunk of the leader's snapshot, for a follower that needs compacted entries.
     *
     * @param size the size of the whole snapshot
     * @param offset the position of this chunk in the snapshot
     */
    record InstallSnapshotRequest(
            long term,
            long round,
            long lastIncludedIndex,
            long lastIncludedTerm,
            Members members,
            int size,
            int offset,
            byte[] bytes)
            implements Message {}

    /** @param bytesReceived the length of the snapshot prefix that the follower has */
    record InstallSnapshotResponse(long term, long round, long index, int bytesReceived) implements FollowerResponse {}

    /** Completes a leadership transfer: the receiver starts an election at once, without a pre-vote. */
    record TimeoutNow(long term) implements Message {}

    /** A request to the leader, which appends it or drops it. The sender retries until it takes effect. */
    sealed interface LeaderRequest extends Message {
        @Override
        default long term() {
            return 0;
        }
    }

    /** @param entry the command, prefixed with its {@link ProposalId} */
    record Propose(byte[] entry) implements LeaderRequest {}

    record AddMember(Member member) implements LeaderRequest {}

    record RemoveMember(int node) implements LeaderRequest {}

    /** Turns the node's member into a learner. */
    record DemoteVoter(int node) implements LeaderRequest {}
}
