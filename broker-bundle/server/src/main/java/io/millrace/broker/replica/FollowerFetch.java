package io.millrace.broker.replica;

/**
 * The progress of a follower whose log the leader has found not to diverge.
 *
 * @param nodeEpoch the epoch of the follower's registration (KIP-903)
 * @param appended the follower's log end offset, from which it fetches
 * @param journaled the offset after its last record on stable storage; with {@code write.caching} it equals
 *     {@code appended}, unless a transaction marker is not synced yet
 */
public record FollowerFetch(int replica, long nodeEpoch, long appended, long journaled) {}
