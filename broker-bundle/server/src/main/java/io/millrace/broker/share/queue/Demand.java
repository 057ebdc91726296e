package io.millrace.broker.share.queue;

/**
 * What a member asks of one partition.
 *
 * @param strict whether {@code maxRecords} also applies within a batch (the acquire mode {@code record_limit})
 * @param rangeSize the preferred size of an acquired range
 * @param atLeastOneBatch whether the first batch may exceed {@code maxBytes}
 * @param alone whether the member holds no record of any partition, so that it may get a last attempt
 */
public record Demand(
        String member,
        int maxRecords,
        boolean strict,
        int rangeSize,
        int maxBytes,
        boolean atLeastOneBatch,
        boolean alone) {}
