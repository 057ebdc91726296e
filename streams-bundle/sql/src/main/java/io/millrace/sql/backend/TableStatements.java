package io.millrace.sql.backend;

import io.millrace.api.broker.Access;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.index.PendingRows;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Runs the INSERT, UPDATE and DELETE statements of one session, alone or in a transaction block. */
final class TableStatements {

    private final Resources resources;
    private final Permissions permissions;
    /** Null outside a block. */
    private TransactionBlock block;

    TableStatements(Resources resources, Permissions permissions) {
        this.resources = resources;
        this.permissions = permissions;
    }

    Result run(Command.Modification command, Execution execution) {
        permissions.awaitQuota(Access.Transfer.PRODUCE, execution.cancellation());
        CatalogEntry table = writable(command);
        if (block != null) {
            return block.run(table, command, execution).result(command);
        }
        TableWriter writer = resources.writer(table);
        AtomicReference<RowChanges> changes = new AtomicReference<>();
        long bytes = new TableCommit(resources, List.of(writer), execution).run(_ -> {
            changes.set(RowChanges.collect(command, execution));
            return writer.records(
                    changes.get().removed(),
                    changes.get().added(),
                    () -> SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error("a row of \"" + table.name()
                            + "\" was not written by SQL, and can be deleted only by a tombstone"));
        });
        permissions.throttle(Access.Transfer.PRODUCE, bytes, execution.cancellation());
        return changes.get().result(command);
    }

    private CatalogEntry writable(Command.Modification command) {
        Relation table = command.table();
        Catalog catalog = resources.catalog.read();
        resources.closeWritersExcept(catalog);
        CatalogEntry entry = catalog.owner(table.name())
                .filter(found -> found.kind() == ObjectKind.TABLE)
                .orElseThrow(() -> SqlState.WRONG_OBJECT_TYPE.error(
                        "cannot change \"" + table.name() + "\", because it was not made by CREATE TABLE"));
        CatalogEntry.Member member = catalog.member(table.name()).orElseThrow();
        permissions.require(Permissions.Action.WRITE, member.format().topic());
        if (!member.relation().equals(table)) {
            throw SqlState.SERIALIZATION_FAILURE.error(entry.describe() + " was replaced during the statement");
        }
        boolean onlyInserts =
                command instanceof Command.Insert || (command instanceof Command.Upsert upsert && !upsert.updates());
        if (!onlyInserts && member.format().isAppendOnly()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(entry.describe() + " is append-only");
        }
        return entry;
    }

    /** Returns the changes of a relation that only this session sees. */
    PendingRows uncommitted(RelationName name) {
        return block == null ? new PendingRows() : block.rows(name);
    }

    void begin() {
        block = new TransactionBlock(resources);
    }

    int savepoint() {
        return block.savepoint();
    }

    void rollbackTo(int savepoint) {
        block.rollbackTo(savepoint);
    }

    void commit(Execution execution) {
        try {
            long bytes = block.commit(permissions, execution);
            if (bytes > 0) {
                permissions.throttle(Access.Transfer.PRODUCE, bytes, execution.cancellation());
            }
        } finally {
            end();
        }
    }

    void end() {
        if (block != null) {
            block.close();
            block = null;
        }
    }
}
