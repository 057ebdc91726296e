package io.millrace.cdc.copy.apply;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cdc.copy.compare.SchemaComparison;
import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A copy's state in tables of the target, so that it commits together with the rows. */
public final class StateStore {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CUTOVER_WARNINGS = "cutover";

    /** After {@code COPYING} no change is applied any more. */
    public enum Phase {
        COPYING,
        CUTTING_OVER,
        FINISHED
    }

    record State(Phase phase, Cursor cursor) {}

    record StoredTable(TablePlan plan, TableProgress progress) {}

    private final Target target;
    private final Sql sql;
    private final String copyId;
    private final String copies;
    private final String tables;
    private final String loads;

    public StateStore(Target target, String copyId) {
        this.target = target;
        this.sql = target.sql();
        this.copyId = copyId;
        this.loads = target.engine().quote(target.stateTable("loads"));
        this.copies = target.engine().quote(target.stateTable("copies"));
        this.tables = target.engine().quote(target.stateTable("tables"));
    }

    private void createTables() throws SQLException {
        target.createStateTable(
                target.stateTable("copies"),
                "id varchar(64) PRIMARY KEY, owner varchar(36) NOT NULL, state LONGTEXT NOT NULL");
        target.createStateTable(
                target.stateTable("tables"),
                "copy_id varchar(64), table_id varchar(64), plan LONGTEXT NOT NULL, progress LONGTEXT NOT NULL,"
                        + " PRIMARY KEY (copy_id, table_id)");
    }

    public boolean exists() throws SQLException {
        return target.exists(target.stateTable("copies"))
                && sql.text("SELECT 1 FROM " + copies + " WHERE id = ?", copyId) != null;
    }

    /** Fences every earlier owner: its transactions can no longer commit. */
    State takeOver(String owner) throws SQLException {
        if (!target.exists(target.stateTable("loads"))) {
            target.createStateTable(
                    target.stateTable("loads"),
                    "copy_id varchar(64), table_id varchar(64), state LONGTEXT NOT NULL, PRIMARY KEY (copy_id, table_id)");
        }
        if (!exists()) {
            createTables();
            deleteTables();
            sql.update(
                    "INSERT INTO " + copies + " VALUES (?, ?, ?)",
                    copyId,
                    owner,
                    write(new State(Phase.COPYING, Cursor.START)));
        }
        sql.update("UPDATE " + copies + " SET owner = ? WHERE id = ?", owner, copyId);
        return read(sql.text("SELECT state FROM " + copies + " WHERE id = ?", copyId), State.class);
    }

    /** Call in every transaction that writes, just before the state is saved. */
    void requireOwner(String owner) throws SQLException {
        lock(owner);
    }

    /** Saves the state, unless the target has gone back to an earlier one. A new applier continues from there. */
    void advance(String owner, Cursor saved, State next) throws SQLException {
        State stored = lock(owner);
        if (!stored.cursor().equals(saved)) {
            throw new SQLException(
                    "it was restored to an earlier state; the copy applies the missing changes again", "40001");
        } else if (!stored.equals(next)) {
            save(next);
        }
    }

    private State lock(String owner) throws SQLException {
        String state =
                sql.text("SELECT state FROM " + copies + " WHERE id = ? AND owner = ? FOR UPDATE", copyId, owner);
        if (state == null) {
            throw new SQLException(
                    "another node has taken over the copy, or its row in " + copies + " was deleted", "40001");
        }
        return read(state, State.class);
    }

    SchemaComparison.Progress progress() throws SQLException {
        return new SchemaComparison.Progress(
                read(sql.text("SELECT state FROM " + copies + " WHERE id = ?", copyId), State.class)
                                .phase()
                        != Phase.COPYING,
                tables().stream()
                        .collect(Collectors.toMap(
                                table -> table.plan().source().id(),
                                table -> table.progress().warnings())),
                sql.text("SELECT 1 FROM " + copies + " WHERE id <> ?", copyId) != null);
    }

    void save(State state) throws SQLException {
        sql.update("UPDATE " + copies + " SET state = ? WHERE id = ?", write(state), copyId);
    }

    /** Commits the end of a cutover. */
    void finish(String owner, Cursor cursor, List<String> warnings) throws SQLException {
        ObjectStore outcome = new ObjectStore(target, copyId, CUTOVER_WARNINGS);
        outcome.create();
        requireOwner(owner);
        for (String warning : warnings) {
            outcome.put(new ObjectStore.Entry(warning, null, ObjectStore.State.REFUSED, null, null, null, null));
        }
        save(new State(Phase.FINISHED, cursor));
        target.commit();
    }

    /** Ends the transaction. */
    List<String> cutoverWarnings() throws SQLException {
        Set<String> warnings =
                new ObjectStore(target, copyId, CUTOVER_WARNINGS).entries().keySet();
        target.commit();
        return List.copyOf(warnings);
    }

    List<StoredTable> tables() throws SQLException {
        return sql.list("SELECT plan, progress FROM " + tables + " WHERE copy_id = ?", StateStore::table, copyId);
    }

    Optional<StoredTable> table(String tableId) throws SQLException {
        return sql
                .list(
                        "SELECT plan, progress FROM " + tables + " WHERE copy_id = ? AND table_id = ?",
                        StateStore::table,
                        copyId,
                        tableId)
                .stream()
                .findFirst();
    }

    /** Returns the ids of the copies that still write into this database, by the canonical names of their tables. */
    Map<TableName, String> writers() throws SQLException {
        Map<TableName, String> written = new HashMap<>();
        if (target.exists(target.stateTable("copies"))) {
            sql.each(
                    "SELECT c.state, t.plan, c.id FROM " + copies + " c JOIN " + tables + " t ON t.copy_id = c.id",
                    row -> {
                        if (read(row.getString(1), State.class).phase() != Phase.FINISHED) {
                            written.put(
                                    target.canonical(read(row.getString(2), TablePlan.class)
                                            .target()
                                            .name()),
                                    row.getString(3));
                        }
                    });
        }
        return written;
    }

    void save(TablePlan plan, TableProgress progress) throws SQLException {
        delete(plan.source().id());
        sql.update(
                "INSERT INTO " + tables + " VALUES (?, ?, ?, ?)",
                copyId,
                plan.source().id(),
                write(plan),
                write(progress));
    }

    void save(String tableId, TableProgress progress) throws SQLException {
        sql.update(
                "UPDATE " + tables + " SET progress = ? WHERE copy_id = ? AND table_id = ?",
                write(progress),
                copyId,
                tableId);
    }

    Optional<PartialLoad> load(String tableId) throws SQLException {
        String json = sql.text("SELECT state FROM " + loads + " WHERE copy_id = ? AND table_id = ?", copyId, tableId);
        return json == null ? Optional.empty() : Optional.of(read(json, PartialLoad.class));
    }

    void save(PartialLoad load) throws SQLException {
        deleteLoad(load.plan().source().id());
        sql.update(
                "INSERT INTO " + loads + " VALUES (?, ?, ?)",
                copyId,
                load.plan().source().id(),
                write(load));
    }

    List<String> partlyLoadedTables() throws SQLException {
        return sql.list("SELECT table_id FROM " + loads + " WHERE copy_id = ?", row -> row.getString(1), copyId);
    }

    /** Forgets the table's unfinished snapshot, if any, and drops its temporary table. */
    void discardLoad(String tableId) throws SQLException {
        Optional<PartialLoad> load = load(tableId);
        if (load.isPresent() && load.get().place() != PartialLoad.Place.TABLE) {
            sql.execute(
                    "DROP TABLE IF EXISTS " + target.engine().quote(load.get().table()));
        }
        deleteLoad(tableId);
    }

    private void deleteLoad(String tableId) throws SQLException {
        sql.update("DELETE FROM " + loads + " WHERE copy_id = ? AND table_id = ?", copyId, tableId);
    }

    void delete(String tableId) throws SQLException {
        sql.update("DELETE FROM " + tables + " WHERE copy_id = ? AND table_id = ?", copyId, tableId);
    }

    /** Deletes the copy's state. The copied tables remain. */
    public void delete() throws SQLException {
        if (exists()) {
            target.release(
                    copyId,
                    target.engine() == Engine.POSTGRESQL
                            ? List.of()
                            : tables().stream()
                                    .map(table -> table.plan().target().name())
                                    .toList());
            sql.update("DELETE FROM " + copies + " WHERE id = ?", copyId);
            deleteTables();
        }
    }

    private void deleteTables() throws SQLException {
        ObjectStore.delete(target, copyId);
        if (target.exists(target.stateTable("loads"))) {
            for (String tableId : partlyLoadedTables()) {
                discardLoad(tableId);
            }
        }
        sql.update("DELETE FROM " + tables + " WHERE copy_id = ?", copyId);
    }

    private static StoredTable table(ResultSet row) throws SQLException {
        return new StoredTable(read(row.getString(1), TablePlan.class), read(row.getString(2), TableProgress.class));
    }

    private static String write(Object value) {
        return JSON.valueToTree(value).toString();
    }

    private static <T> T read(String json, Class<T> type) throws SQLException {
        try {
            return JSON.readValue(json, type);
        } catch (JsonProcessingException e) {
            throw new SQLException(
                    "the copy's state in the target is corrupt or from a newer version: " + e.getOriginalMessage(), e);
        }
    }
}
