package io.millrace.streams.flow;

import java.util.List;
import java.util.Map;

/**
 * One node's result of a {@link StoreScan}.
 *
 * @param partitionCount the store's number of partitions on all nodes together; 1 for a global store
 * @param counts         the number of matching entries of each partition on this node; 0 unless the scan is a count
 * @param entries        the first matching entries of these partitions, ordered by cursor
 * @param hasMore        whether these partitions have matching entries beyond the last one
 */
public record StorePage(int partitionCount, Map<Integer, Long> counts, List<Entry> entries, boolean hasMore) {

    /**
     * @param cursor the entry's position in the store; the order of cursors as strings is the order of the entries
     * @param json   an object with the key, the value and the window
     */
    public record Entry(String cursor, int partition, String json) {}
}
