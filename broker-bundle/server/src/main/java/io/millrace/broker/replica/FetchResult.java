package io.millrace.broker.replica;

/**
 * The leader's result for one partition of a follower, without the records.
 *
 * @param startOffset the leader's local log start offset
 * @param highWatermark the partition's high watermark
 * @param awaited the offset up to which a producer waits for stable storage
 * @param diverging the diverging epoch, to which the follower must truncate; null if its log is a prefix of the
 *     leader's
 * @param tiered whether the records before the start offset may be in the remote tier. The follower's own metadata may
 *     not say so yet.
 */
public record FetchResult(long startOffset, long highWatermark, long awaited, EpochEnd diverging, boolean tiered) {

    public FetchResult(long startOffset, long highWatermark, long awaited, EpochEnd diverging) {
        this(startOffset, highWatermark, awaited, diverging, false);
    }
}
