package io.millrace.cdc;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Where a capture has come to, as it is stored with its records. Null offsets are of one that has not begun. */
record Position(Map<String, Object> offset) {

    private static final String COMPLETED = "snapshot_completed";
    /** Of rows that were asked for while changes were read already: Debezium does not begin anew after them. */
    private static final Set<String> LATER_SNAPSHOTS = Set.of("BLOCKING", "INCREMENTAL");

    /** Whether Debezium is about to make the first snapshot, or make it again because it was interrupted. */
    boolean beginsWithSnapshot(Map<String, String> debezium) {
        return offset == null ? takesRows(debezium) : isInterrupted(debezium);
    }

    /** Whether the first snapshot was interrupted when some of its rows had been stored. */
    boolean isInterrupted(Map<String, String> debezium) {
        return offset != null && offset.get("snapshot") != null && !LATER_SNAPSHOTS.contains(offset.get("snapshot").toString()) && !Boolean.TRUE.equals(offset.get(COMPLETED))
                && (takesRows(debezium) || SnapshotMode.of(debezium).custom());
    }

    /** The same place in the server's log, from which changes are read as soon as all rows are there. */
    Position afterSnapshot() {
        Map<String, Object> after = new HashMap<>(offset);
        after.put(COMPLETED, true);
        return new Position(after);
    }

    /** Whether rows that were there before are wanted at all. */
    static boolean takesRows(Map<String, String> debezium) {
        return SnapshotMode.of(debezium).rows();
    }

    /** Whether changes are read on from where they were left. */
    boolean goesOn(Map<String, String> debezium) {
        return offset != null && !beginsWithSnapshot(debezium);
    }

    boolean none() {
        return offset == null;
    }

    /**
     * The furthest place in the server's log; 0 if there is none. In the midst of the first transaction nobody can tell: it may have begun before the slot was made, and
     * its changes stand further back in the log than what the slot begins with.
     */
    long reached() {
        if (offset != null && offset.get("lsn_proc") != null && offset.get("lsn_commit") == null) {
            return Long.MAX_VALUE;
        }
        return offset == null ? 0 : Stream.of("lsn", "lsn_proc", "lsn_commit").map(offset::get).filter(Number.class::isInstance)
                .mapToLong(lsn -> ((Number) lsn).longValue()).max().orElse(0);
    }
}
