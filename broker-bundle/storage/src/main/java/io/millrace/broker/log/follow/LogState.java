package io.millrace.broker.log.follow;

import java.nio.ByteBuffer;
import java.util.Map;

/**
 * What the records before an offset leave behind, and a log that starts there cannot find in its own records.
 *
 * @param producers in the format of a {@code .snapshot} file; null if no producer is known
 * @param epochs the first offset of each leader epoch
 */
public record LogState(long offset, ByteBuffer producers, Map<Integer, Long> epochs) {

    /** The state after records that are deleted, and so no longer count. */
    public static LogState empty(long offset) {
        return new LogState(offset, null, Map.of());
    }
}
