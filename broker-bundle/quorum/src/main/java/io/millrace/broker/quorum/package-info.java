/**
 * The metadata quorum: a replicated log based on Raft, with voters and learners. It does not interpret the entries.
 *
 * <ul>
 *   <li>API: {@link Quorum}. The caller supplies a {@link StateMachine} and a {@link Transport}. {@link OfflineCopy}
 *       reads a stopped member's log for disaster recovery.
 *   <li>Algorithm, without threads, clocks or I/O: {@link Raft} (election timeout, pre-vote, voting, the follower side
 *       of AppendEntries and InstallSnapshot), {@link Leader} (commit index, check quorum, membership changes,
 *       leadership transfer), {@link ReplicaProgress} (replication to one follower), {@link RaftLog} and {@link Rules}
 *       (safety).
 *   <li>Execution: {@link QuorumThread} runs the {@link RaftDriver}, which performs the {@link Effects} of the
 *       algorithm. {@link LastContact} tracks the leader lease.
 *   <li>Formats: {@link Message} and {@link MessageCodec} on the wire, {@link Store} and {@link LogFile} on disk.
 * </ul>
 */
package io.millrace.broker.quorum;
