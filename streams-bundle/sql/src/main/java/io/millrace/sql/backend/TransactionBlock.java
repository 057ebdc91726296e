package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Memory;
import io.millrace.sql.index.PendingRows;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.SerialWriter;
import io.millrace.sql.state.Key;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The changes of tables in one transaction block. It takes no locks: the commit fails if another transaction has changed
 * one of the same rows. For one thread.
 */
final class TransactionBlock implements AutoCloseable {

    /** A row is held as values, encoded, and in an index. */
    private static final int COPIES = 3;

    private static final int STEP_BYTES = 300;

    /** @param keys by record key, the rows that the block has added less those that it has removed */
    private record Table(CatalogEntry entry, TableWriter writer, PendingRows rows, Map<Key, Integer> keys) {}

    /**
     * @param key null if the table has no primary key
     * @param readAt an offset of the table that the statement's snapshot has reached
     */
    private record Step(Table table, Object[] row, Key key, int weight, long readAt) {

        long bytes() {
            return STEP_BYTES + COPIES * Values.size(row);
        }

        void apply(int sign) {
            table.rows.add(row, (long) sign * weight);
            if (key != null) {
                table.keys.merge(key, sign * weight, Integer::sum);
            }
        }
    }

    private final Resources resources;
    /** By the id of the table, which is also the order of their locks. */
    private final Map<String, Table> tables = new TreeMap<>();

    private final List<Step> steps = new ArrayList<>();
    private Memory memory;

    TransactionBlock(Resources resources) {
        this.resources = resources;
    }

    /** Returns the block's changes of a relation; none if it is no table. */
    PendingRows rows(RelationName name) {
        Table table = tables.isEmpty()
                ? null
                : resources
                        .catalog
                        .read()
                        .owner(name)
                        .map(entry -> tables.get(entry.id()))
                        .orElse(null);
        return table == null ? new PendingRows() : table.rows;
    }

    /** After an error, the caller must roll back to a savepoint before the statement. */
    RowChanges run(CatalogEntry entry, Command.Modification command, Execution execution) {
        if (!tables.containsKey(entry.id()) && !tables.isEmpty()) {
            new Upgrade(resources).require("changing several tables in one transaction");
        }
        memory = memory != null ? memory : execution.sessionAccount();
        Table table = tables.computeIfAbsent(
                entry.id(), _ -> new Table(entry, resources.writer(entry), new PendingRows(), new HashMap<>()));
        long readAt = table.writer.settledOffset(execution.cancellation());
        RowChanges changes = RowChanges.collect(command, execution);
        table.writer.withKeys(execution, () -> {
            changes.removed().forEach(row -> add(new Step(table, row, table.writer.key(row), -1, readAt)));
            for (Object[] row : changes.added()) {
                table.writer.value(row);
                Key key = table.writer.key(row);
                if (key != null && table.keys.getOrDefault(key, 0) + (table.writer.writtenAt(key) < 0 ? 0 : 1) > 0) {
                    throw table.writer.duplicate(key.bytes());
                }
                add(new Step(table, row, key, 1, readAt));
            }
            return null;
        });
        return changes;
    }

    private void add(Step step) {
        memory.reserve(step.bytes());
        steps.add(step);
        step.apply(1);
    }

    int savepoint() {
        return steps.size();
    }

    void rollbackTo(int savepoint) {
        while (steps.size() > savepoint) {
            Step step = steps.removeLast();
            step.apply(-1);
            memory.reserve(-step.bytes());
        }
    }

    /** Returns the bytes written. */
    long commit(Permissions permissions, Execution execution) {
        List<Table> changed =
                tables.values().stream().filter(table -> !table.rows.isEmpty()).toList();
        if (changed.isEmpty()) {
            return 0;
        }
        List<String> existing = Exprs.map(resources.catalog.read().all(), CatalogEntry::id);
        for (Table table : changed) {
            permissions.require(Permissions.Action.WRITE, table.writer.topic());
            if (!existing.contains(table.entry.id())) {
                throw SqlState.SERIALIZATION_FAILURE.error(
                        table.entry.describe() + " was dropped during the transaction");
            }
        }
        return new TableCommit(resources, Exprs.map(changed, Table::writer), execution)
                .run(i -> records(changed.get(i)));
    }

    private List<SerialWriter.Write> records(Table table) {
        Set<Key> seen = new HashSet<>();
        for (Step step : steps) {
            if (step.table == table && step.key != null && seen.add(step.key) && step.weight < 0) {
                long writtenAt = table.writer.writtenAt(step.key);
                if (writtenAt < 0 || writtenAt >= step.readAt) {
                    throw PendingRows.conflict();
                }
            }
        }
        return table.writer.records(table.rows.rows(-1), table.rows.rows(1), PendingRows::conflict);
    }

    @Override
    public void close() {
        if (memory != null) {
            memory.close();
        }
    }
}
