package io.millrace.broker.replica;

/**
 * What a follower says with a fetch that its leader found to be of the same history.
 *
 * @param nodeEpoch of the follower's registration (KIP-903)
 * @param appended  offset behind the last record it has, from which it fetches
 * @param journaled offset behind the last record it has on stable storage; with {@code write.caching} the same
 */
public record FollowerFetch(int replica, long nodeEpoch, long appended, long journaled) {
}
