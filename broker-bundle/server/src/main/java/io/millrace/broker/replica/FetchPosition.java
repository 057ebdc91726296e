package io.millrace.broker.replica;

/**
 * The position from which a follower fetches.
 *
 * @param leaderEpoch the current leader epoch; the leader rejects any other (fencing)
 * @param offset the follower's log end offset
 * @param lastEpoch the last leader epoch in the follower's log, by which the leader detects divergence
 */
public record FetchPosition(int leaderEpoch, long offset, int lastEpoch) {}
