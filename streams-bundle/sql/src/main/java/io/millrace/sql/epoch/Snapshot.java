package io.millrace.sql.epoch;

import java.util.List;
import java.util.Map;

/**
 * Offsets at which some topics show the same whole transactions. The names of its components are stored.
 *
 * @param roots by id, the end offsets of the source and table topics that they derive from
 * @param ends by topic id and partition
 */
public record Snapshot(long epoch, Map<String, Long> roots, Map<String, List<Long>> ends) {

    /** Precedes all others. */
    public static final Snapshot NONE = new Snapshot(-1, Map.of(), Map.of());

    public long end(String topic, int partition) {
        List<Long> partitions = ends.getOrDefault(topic, List.of());
        return partition < partitions.size() ? partitions.get(partition) : 0;
    }

    /** Whether none of its roots ends before the given offset. */
    public boolean covers(Map<String, Long> offsets) {
        return roots.entrySet().stream().allMatch(root -> root.getValue() >= offsets.getOrDefault(root.getKey(), 0L));
    }

    /** Whether it has all that an earlier snapshot of the same topics has, and more. */
    public boolean isAfter(Snapshot other) {
        return covers(other.roots) && (!roots.equals(other.roots) || endSum() > other.endSum());
    }

    private long endSum() {
        return ends.values().stream()
                .flatMap(List::stream)
                .mapToLong(Long::longValue)
                .sum();
    }
}
