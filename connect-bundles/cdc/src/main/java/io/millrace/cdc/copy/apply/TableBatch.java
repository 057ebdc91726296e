package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Sql;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.log.Change;
import io.millrace.cdc.copy.plan.CopyText;
import io.millrace.cdc.copy.plan.InvalidValueException;
import io.millrace.cdc.copy.plan.RowMapper;
import io.millrace.cdc.copy.plan.TargetTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The net effect of a table's changes since the last flush. It is written as one bulk delete and one bulk insert, which
 * cannot violate a unique index that the source obeyed.
 */
final class TableBatch {

    /** Without a key each delete scans the table; beyond this many a snapshot is cheaper. */
    private static final int MAX_KEYLESS_DELETES = 200;

    private final Target target;
    private final TargetTable table;
    private final RowMapper mapper;
    private final Rejections rejections;
    private final boolean keyed;
    private final Set<List<String>> deletes = new LinkedHashSet<>();
    private final Map<List<String>, String[]> inserts = new LinkedHashMap<>();
    private final Map<List<String>, Integer> keylessCounts = new LinkedHashMap<>();

    TableBatch(Target target, TargetTable table, RowMapper mapper, Rejections rejections) {
        this.target = target;
        this.table = table;
        this.mapper = mapper;
        this.rejections = rejections;
        this.keyed = !table.key().isEmpty();
    }

    /** Adds an insert, an update or a delete. */
    void add(Change change) throws SQLException {
        List<String> oldKey = change.operation() == Change.Operation.INSERT
                ? null
                : oldKey(change.before() == null ? change.after() : change.before());
        String[] row = change.after() == null ? null : newRow(change, oldKey);
        if (!keyed) {
            count(oldKey, -1);
            count(row == null ? null : Arrays.asList(row), 1);
            return;
        }
        if (oldKey != null) {
            inserts.remove(oldKey);
            deletes.add(oldKey);
        }
        if (row != null) {
            inserts.put(mapper.key(row), row);
        }
    }

    private void count(List<String> row, int change) {
        if (row != null) {
            keylessCounts.merge(row, change, Integer::sum);
        }
    }

    /** @return null if the key is invalid for the target, which therefore cannot have the row */
    private List<String> oldKey(String[] source) {
        try {
            return mapper.convertKey(source);
        } catch (InvalidValueException _) {
            return null;
        }
    }

    private String[] newRow(Change change, List<String> oldKey) throws SQLException {
        String[] row;
        try {
            row = mapper.convert(change.after());
        } catch (InvalidValueException e) {
            rejections.add(mapper.describeMaskedRow(change.after()), e.getMessage());
            return null;
        }
        if (change.omitted() == null) {
            return row;
        }
        String[] old = oldKey == null ? null : current(oldKey);
        if (old == null) {
            rejections.add(
                    mapper.describe(mapper.key(row)),
                    "the row is missing in the target, and the WAL omits its TOAST values");
            return null;
        }
        List<TargetTable.Column> columns = table.writtenColumns();
        for (int i = 0; i < row.length; i++) {
            row[i] = change.omitted().get(columns.get(i).position()) ? old[i] : row[i];
        }
        return row;
    }

    private String[] current(List<String> key) throws SQLException {
        if (inserts.containsKey(key) || deletes.contains(key)) {
            return inserts.get(key);
        }
        List<String[]> found = new ArrayList<>();
        target.sql().atomically(() -> found.add(target.find(table, key)));
        return found.getFirst();
    }

    boolean isSlowerThanSnapshot() {
        return keylessCounts.values().stream()
                        .filter(count -> count < 0)
                        .mapToLong(count -> -count)
                        .sum()
                > MAX_KEYLESS_DELETES;
    }

    /** @return the net change of the table's row count */
    long flush() throws SQLException {
        List<List<String>> toDelete = new ArrayList<>(deletes);
        List<byte[]> lines = new ArrayList<>(inserts.size());
        inserts.values().forEach(row -> lines.add(CopyText.encode(row)));
        keylessCounts.forEach((row, count) -> {
            toDelete.addAll(Collections.nCopies(Math.max(0, -count), row));
            lines.addAll(Collections.nCopies(Math.max(0, count), CopyText.encode(row.toArray(String[]::new))));
        });
        AtomicLong rowDelta = new AtomicLong();
        try {
            target.sql().atomically(() -> {
                rowDelta.set(lines.size() - (toDelete.isEmpty() ? 0L : target.delete(table, toDelete)));
                if (!lines.isEmpty()) {
                    target.insert(table, lines);
                }
            });
        } catch (SQLException e) {
            if (!Sql.isRowError(e)) {
                throw e;
            }
            // The source's row replaces one that another client wrote to the target.
            toDelete.addAll(inserts.keySet());
            target.sql().atomically(() -> rowDelta.set(toDelete.isEmpty() ? 0 : -target.delete(table, toDelete)));
            rowDelta.addAndGet(lines.size() - (long) new RowInserter(target, table, mapper, rejections).insert(lines));
        }
        return rowDelta.get();
    }
}
