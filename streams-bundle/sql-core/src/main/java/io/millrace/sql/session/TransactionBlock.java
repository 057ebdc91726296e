package io.millrace.sql.session;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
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
 * effect at once, so a rollback drops what was created, and reports the others.
 */
final class TransactionBlock {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionBlock.class);
    private static final int ENTRY_BYTES = 2048;
    /** After any other error a commit may have happened, and the new tables may hold its rows. */
    private static final Pattern REFUSAL = Pattern.compile("2....|40001|42...|53200|55P03");

    private sealed interface CatalogChange {}

    private record Created(ObjectKind kind, RelationName name, String id) implements CatalogChange {}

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
        Created creation = creation(command);
        boolean existed = creation != null && backend.objectId(creation.name()) != null;
        boolean ownObjects = command instanceof Command.Drop drop
                && !drop.cascade()
                && drop.names().stream().allMatch(this::isOwnOrAbsent);
        Result result = backend.execute(command, run);
        if (run.skipped || ownObjects) {
            return result;
        }
        String id = creation == null || existed ? null : backend.objectId(creation.name());
        if (id != null) {
            catalogChanges.add(new Created(creation.kind(), creation.name(), id));
        } else {
            String description = result.tag()
                    + switch (command) {
                        case Command.Drop drop -> " " + drop.names().toString().replaceAll("^\\[|]$", "");
                        case Command.AlterSource alter ->
                            " " + alter.statement().name();
                        default -> creation == null ? "" : " " + creation.name();
                    };
            catalogChanges.add(new Irreversible(description));
            session.warn(SqlState.WARNING, description + " takes effect at once and cannot be rolled back");
        }
        return result;
    }

    /** Returns null for a command that creates nothing that DROP could remove. */
    private static Created creation(Command command) {
        return switch (command) {
            case Command.CreateSource create -> new Created(ObjectKind.SOURCE, create.name(), null);
            case Command.CreateTable create -> new Created(ObjectKind.TABLE, create.name(), null);
            case Command.CreateView create -> new Created(ObjectKind.VIEW, create.name(), null);
            case Command.CreateMaterializedView create ->
                new Created(ObjectKind.MATERIALIZED_VIEW, create.name(), null);
            case Command.CreateSink create -> new Created(ObjectKind.SINK, create.name(), null);
            default -> null;
        };
    }

    private boolean isOwnOrAbsent(RelationName name) {
        String id = backend.objectId(name);
        return id == null
                || catalogChanges.stream().anyMatch(change -> change instanceof Created own && own.id.equals(id));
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
                case Created(ObjectKind kind, RelationName name, String id) -> {
                    try {
                        // Another session may have replaced the object.
                        if (id.equals(backend.objectId(name))) {
                            backend.execute(new Command.Drop(kind, List.of(name), true, false), execution);
                        }
                    } catch (RuntimeException e) {
                        kept.addFirst("CREATE " + kind.keywords() + " " + name + " ("
                                + Errors.forClient(e, "").getMessage() + ")");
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
