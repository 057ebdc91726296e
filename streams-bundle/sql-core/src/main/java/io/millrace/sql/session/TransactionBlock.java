package io.millrace.sql.session;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a session has done since BEGIN. The backend keeps the changed rows until the commit. Changes of the catalog take
 * effect at once, so a rollback drops what was created, restores dropped indexes, and reports the others.
 */
final class TransactionBlock {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionBlock.class);
    private static final int ENTRY_BYTES = 2048;
    /** After any other error a commit may have happened, and the new tables may hold its rows. */
    private static final Pattern REFUSAL = Pattern.compile("2....|40001|42...|53200|55P03");

    private sealed interface CatalogChange {}

    /** @param id of the object {@code name}; the change is not undone on another object of that name */
    private record Reversible(String description, RelationName name, String id, Command undo)
            implements CatalogChange {}

    private record Irreversible(String description) implements CatalogChange {}

    private record Savepoint(String name, int rows, int catalogChanges, Settings.Snapshot settings, long serial) {}

    final long startTime = StatementRun.now();
    /** Whether a statement has read or changed data. */
    boolean used;

    boolean failed;

    private final Session session;
    private final Backend backend;
    private final Settings.Snapshot settingsAtBegin;
    private final MemoryPool.Account memory;
    private final List<CatalogChange> catalogChanges = new ArrayList<>();
    private final List<Savepoint> savepoints = new ArrayList<>();

    TransactionBlock(Session session) {
        this.session = session;
        backend = session.backend;
        settingsAtBegin = session.settings.snapshot();
        memory = session.account();
        backend.begin();
    }

    /** Runs a command that changes the catalog, and records how to undo it. */
    Result changeCatalog(Command command, StatementRun run) {
        memory.reserve(ENTRY_BYTES);
        return switch (command) {
            case Command.CreateIndex create -> createIndex(create, run);
            case Command.DropIndex drop -> dropIndexes(drop, run);
            default -> changeObject(command, run);
        };
    }

    private Result changeObject(Command command, StatementRun run) {
        Command.Drop undo = opposite(command);
        RelationName name = undo == null ? null : undo.names().getFirst();
        boolean existed = name != null && backend.objectId(name) != null;
        boolean ownObjects = command instanceof Command.Drop drop
                && !drop.cascade()
                && drop.names().stream().allMatch(this::isOwnOrAbsent);
        Result result = backend.execute(command, run);
        if (run.skipped || ownObjects) {
            return result;
        }
        String description = result.tag()
                + switch (command) {
                    case Command.Drop drop -> " " + drop.names().toString().replaceAll("^\\[|]$", "");
                    case Command.AlterSource alter -> " " + alter.statement().name();
                    case Command.Rename rename -> " " + rename.name();
                    case Command.Pause pause -> " " + pause.name();
                    default -> name == null ? "" : " " + name;
                };
        String id = name == null || existed ? null : backend.objectId(name);
        if (id != null) {
            catalogChanges.add(new Reversible(description, name, id, undo));
        } else {
            catalogChanges.add(new Irreversible(description));
            session.warn(SqlState.WARNING, description + " takes effect at once and cannot be rolled back");
        }
        return result;
    }

    /** Returns null for a command that creates nothing that DROP could remove. */
    private static Command.Drop opposite(Command command) {
        return switch (command) {
            case Command.CreateSource create -> drop(ObjectKind.SOURCE, create.name());
            case Command.CreateTable create -> drop(ObjectKind.TABLE, create.name());
            case Command.CreateView create -> drop(ObjectKind.VIEW, create.name());
            case Command.CreateMaterializedView create -> drop(ObjectKind.MATERIALIZED_VIEW, create.name());
            case Command.CreateSink create -> drop(ObjectKind.SINK, create.name());
            default -> null;
        };
    }

    private static Command.Drop drop(ObjectKind kind, RelationName name) {
        return new Command.Drop(kind, List.of(name), true, false);
    }

    private boolean isOwnOrAbsent(RelationName name) {
        String id = backend.objectId(name);
        return id == null
                || catalogChanges.stream()
                        .anyMatch(change -> change instanceof Reversible own
                                && own.undo instanceof Command.Drop
                                && own.id.equals(id));
    }

    /** The backend may choose the name. The index also exists if the statement is cancelled while it is built. */
    private Result createIndex(Command.CreateIndex create, StatementRun run) {
        Relation relation = create.relation();
        List<Index> before = backend.indexes(relation);
        try {
            return backend.execute(create, run);
        } finally {
            backend.indexes(relation).stream()
                    .filter(index -> !before.contains(index) && index.keys().equals(create.keys()))
                    .filter(index -> create.name() == null || create.name().equals(index.name()))
                    .findFirst()
                    .map(index -> nameOf(relation, index))
                    .ifPresent(name -> addIndexChange(
                            "CREATE INDEX " + name, relation, new Command.DropIndex(List.of(name), true)));
        }
    }

    private Result dropIndexes(Command.DropIndex drop, StatementRun run) {
        List<Command.CreateIndex> undos = backend.relations().stream()
                .flatMap(relation -> backend.indexes(relation).stream()
                        .filter(index -> drop.names().contains(nameOf(relation, index)))
                        .map(index -> new Command.CreateIndex(index.name(), true, relation, index.keys())))
                .toList();
        Result result = backend.execute(drop, run);
        undos.forEach(undo -> addIndexChange("DROP INDEX " + undo.name(), undo.relation(), undo));
        return result;
    }

    private static RelationName nameOf(Relation relation, Index index) {
        return new RelationName(relation.name().schema(), index.name());
    }

    private void addIndexChange(String description, Relation relation, Command undo) {
        catalogChanges.add(new Reversible(description, relation.name(), backend.objectId(relation.name()), undo));
    }

    /** @param serial orders the savepoint among the session's cursors */
    void savepoint(String name, long serial) {
        memory.reserve(ENTRY_BYTES);
        savepoints.add(
                new Savepoint(name, backend.savepoint(), catalogChanges.size(), session.settings.snapshot(), serial));
    }

    void release(String name) {
        forgetSavepoints(indexOf(name));
    }

    /** Returns the savepoint's serial. */
    long rollbackTo(String name, Execution execution) {
        int index = indexOf(name);
        Savepoint savepoint = savepoints.get(index);
        forgetSavepoints(index + 1);
        backend.rollbackTo(savepoint.rows);
        session.settings.restore(savepoint.settings);
        undoCatalogChanges(savepoint.catalogChanges, execution);
        failed = false;
        return savepoint.serial;
    }

    private int indexOf(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name.equals(name)) {
                return i;
            }
        }
        throw SqlState.INVALID_SAVEPOINT.error("savepoint \"" + name + "\" does not exist");
    }

    private void forgetSavepoints(int from) {
        memory.reserve((long) -ENTRY_BYTES * (savepoints.size() - from));
        savepoints.subList(from, savepoints.size()).clear();
    }

    /** Ends the block, also if it throws. */
    void commit(Execution execution) {
        try {
            backend.commit(execution);
            session.settings.endTransaction();
        } catch (RuntimeException | Error e) {
            session.settings.restore(settingsAtBegin);
            if (e instanceof SqlException known
                    && REFUSAL.matcher(known.state().code()).matches()) {
                try (StatementRun undo = session.newRun()) {
                    undoCatalogChanges(0, undo);
                }
            } else if (!catalogChanges.isEmpty()) {
                reportKept(List.of("the block's changes of the catalog"));
            }
            throw e;
        } finally {
            memory.close();
        }
    }

    void rollback(Execution execution) {
        try (memory) {
            session.settings.restore(settingsAtBegin);
            backend.rollback();
            undoCatalogChanges(0, execution);
        }
    }

    private void undoCatalogChanges(int keep, Execution execution) {
        List<String> kept = new ArrayList<>();
        while (catalogChanges.size() > keep) {
            switch (catalogChanges.removeLast()) {
                case Irreversible(String description) -> kept.addFirst(description);
                case Reversible(String description, RelationName name, String id, Command undo) -> {
                    try {
                        // Another session may have replaced the object.
                        if (id != null && id.equals(backend.objectId(name))) {
                            backend.execute(undo, execution);
                        }
                    } catch (RuntimeException e) {
                        kept.addFirst(
                                description + " (" + Errors.forClient(e, "").getMessage() + ")");
                    }
                }
            }
        }
        if (!kept.isEmpty()) {
            reportKept(kept);
        }
    }

    /** Also logs, because the client may be gone. */
    private void reportKept(List<String> kept) {
        String text = "the rollback did not undo " + String.join("; ", kept);
        LOG.warn("SQL session {}: {}", session.id, text.replaceAll("\\p{Cntrl}", " "));
        session.warn(SqlState.WARNING, text);
    }
}
