package io.millrace.broker.share.queue;

import java.util.List;

/**
 * A change of a share partition's durable state, or all of it.
 *
 * @param start all offsets before it are complete; {@link #NO_START} before the group has read the partition
 */
public record StateUpdate(long start, List<StateRange> ranges) {

    public static final long NO_START = -1;
}
