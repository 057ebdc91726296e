package io.millrace.broker.replica;

/**
 * The leader's result for one partition of a follower, without the records.
 *
 * @param startOffset the leader's log start offset
 * @param highWatermark the partition's high watermark
 * @param awaited the offset up to which a producer waits for stable storage
 * @param diverging the diverging epoch, to which the follower must truncate; null if its log is a prefix of the
 *     leader's
 */
public record FetchResult(long startOffset, long highWatermark, long awaited, EpochEnd diverging) {}
