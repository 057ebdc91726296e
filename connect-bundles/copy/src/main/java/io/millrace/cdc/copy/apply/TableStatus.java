package io.millrace.cdc.copy.apply;

import io.millrace.database.sql.TableName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A table's status at one point in time, for other threads.
 *
 * @param error why it has failed, or why its last rejected row was rejected; null if there is no error
 */
record TableStatus(
        TableCopy table,
        TableName name,
        TableName target,
        State state,
        long rows,
        long estimatedRows,
        long changes,
        long rejected,
        String error,
        List<String> warnings) {

    enum State {
        WAITING,
        SNAPSHOT,
        INDEXING,
        ALTERING,
        STREAMING,
        FAILED;

        static State of(TableCopy table, String problem, long currentGeneration) {
            return table.activity != null
                    ? table.activity
                    : problem != null
                            ? FAILED
                            : !table.hasSnapshot(currentGeneration) || table.resume != null
                                    ? WAITING
                                    : table.choice != null
                                                    && table.olderRows == null
                                                    && table.plan.fits(table.choice.plan())
                                            ? STREAMING
                                            : ALTERING;
        }
    }

    /** Whether the table has no pending work. */
    boolean isSettled() {
        return state == State.STREAMING || state == State.FAILED;
    }

    long copiedRows() {
        State now = Objects.requireNonNullElse(table.activity, state);
        return now == State.SNAPSHOT || now == State.INDEXING ? table.copiedRows.get() : rows;
    }

    Map<String, Object> toJson(boolean finished) {
        State now = Objects.requireNonNullElse(table.activity, state);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("table", name.toString());
        json.put("target", target == null ? null : target.toString());
        json.put("state", finished ? "finished" : now.name().toLowerCase(Locale.ROOT));
        json.put("rows", copiedRows());
        json.put("estimated_rows", estimatedRows);
        json.put("changes", changes);
        json.put("rejected_rows", rejected);
        Map<String, Long> snapshots = table.snapshots();
        json.put(
                "snapshots",
                snapshots.values().stream().mapToLong(Long::longValue).sum());
        json.put("snapshot_reasons", snapshots);
        json.put("error", error);
        json.put("warnings", warnings);
        return json;
    }
}
