package io.millrace.broker.replica;

/**
 * What a leader answered to a follower's fetch, but for the records.
 *
 * @param startOffset   of the leader's log
 * @param highWatermark of the partition
 * @param awaited       up to where somebody waits for records to be on stable storage
 * @param diverging     what both logs may have in common at most; null if the follower's is a beginning of the leader's
 */
public record FetchAnswer(long startOffset, long highWatermark, long awaited, EpochEnd diverging) {
}
