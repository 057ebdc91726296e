package io.millrace.broker.replica;

/**
 * From where a follower fetches.
 *
 * @param leaderEpoch in which it follows; the leader refuses any other
 * @param offset      the end of its log
 * @param lastEpoch   of its log, by which the leader sees whether it has the same records
 */
public record FetchPosition(int leaderEpoch, long offset, int lastEpoch) {
}
