package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What one INSERT, UPDATE or DELETE does to its table. The rows are removed first, so that keys may be exchanged.
 *
 * @param returned for each affected row, the values of the RETURNING clause
 */
record RowChanges(List<Object[]> removed, List<Object[]> added, List<Object[]> returned) {

    /** Runs the statement's plan to its end. */
    static RowChanges collect(Command.Modification command, Execution execution) {
        RowChanges changes = new RowChanges(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<String> names = Exprs.map(command.table().columns(), Column::name);
        List<Integer> key = Exprs.map(command.table().primaryKey(), names::indexOf);
        Set<List<Object>> affected = new HashSet<>();
        try (Cursor rows = execution.run(command.plan())) {
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                execution.reserve(2 * Values.size(row));
                int end = row.length - command.returning().size();
                Object[] removed = command instanceof Command.Insert ? null : Arrays.copyOf(row, names.size());
                Object[] added =
                        command instanceof Command.Delete ? null : Arrays.copyOfRange(row, end - names.size(), end);
                if (command instanceof Command.Upsert upsert) {
                    removed = removed[key.getFirst()] == null ? null : removed;
                    if (!affected.add(key(removed != null ? removed : added, key))) {
                        if (upsert.updates()) {
                            throw SqlState.CARDINALITY_VIOLATION.error(
                                    "ON CONFLICT DO UPDATE command cannot affect row a second time");
                        }
                        continue;
                    }
                }
                changes.add(removed, added, Arrays.copyOfRange(row, end, row.length));
            }
        }
        return changes;
    }

    private static List<Object> key(Object[] row, List<Integer> key) {
        return Values.key(key.stream().map(index -> row[index]).toArray());
    }

    private void add(Object[] before, Object[] after, Object[] result) {
        if (before != null) {
            removed.add(before);
        }
        if (after != null) {
            added.add(after);
        }
        returned.add(result);
    }

    Result result(Command.Modification command) {
        String verb = command instanceof Command.Delete
                ? "DELETE "
                : command instanceof Command.Update ? "UPDATE " : "INSERT 0 ";
        return new Result(
                verb + returned.size(),
                command.returning(),
                command.returning().isEmpty() ? null : Cursor.of(returned));
    }
}
