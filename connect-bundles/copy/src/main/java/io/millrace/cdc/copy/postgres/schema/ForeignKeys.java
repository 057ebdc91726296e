package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.TargetTable.Step;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds the plans' foreign keys and deferrable constraints to a PostgreSQL target, from any source. The applier's
 * statements do not respect them, so they come before the cutover only if its role exempts it from their checks.
 */
public final class ForeignKeys {

    static final String SECTION = "keys";

    private static final Engine ENGINE = Engine.POSTGRESQL;
    private static final String DROP = " DROP CONSTRAINT IF EXISTS ";
    private static final String NOT_VALID = " NOT VALID";

    /** @param clause the end of the ALTER TABLE statement that adds it */
    private record Key(TargetTable table, Step step, String name, String clause) {

        boolean isForeign() {
            return step.description().startsWith("foreign key ");
        }

        String object() {
            return TargetNames.UNCHANGED.part(isForeign() ? "foreign key" : "constraint", name, false, table.name());
        }

        Entry entry(State state, String stamp) {
            return new Entry(object(), null, state, stamp, step.sql(), step.undo(), null);
        }
    }

    private final Target target;
    private final Sql sql;
    private final ObjectStore store;
    private final SuspendedObjects suspended;

    public ForeignKeys(Target target, String copyId) {
        this.target = target;
        this.sql = target.sql();
        this.store = new ObjectStore(target, copyId, SECTION);
        this.suspended = new SuspendedObjects(target, copyId);
    }

    /** Returns a warning if the cutover will have to validate keys. */
    public List<String> check(List<TablePlan> plans) throws SQLException {
        return keys(plans).isEmpty() || DdlSession.isReplica(sql)
                ? List.of()
                : List.of("foreign keys are validated during the cutover, which takes long for large tables; "
                        + replicaRoleFix(sql));
    }

    static String replicaRoleFix(Sql sql) throws SQLException {
        return DdlSession.majorVersion(sql) < 15
                ? "connect to the target as a user who may set session_replication_role"
                : "in the target, run GRANT SET ON PARAMETER session_replication_role TO "
                        + sql.text("SELECT quote_ident(current_user)") + " before the copy starts";
    }

    /** Takes over the keys that a prepared target already has. Call before the tables are loaded. */
    public void prepare(List<TablePlan> plans) throws SQLException {
        DdlSession session = new DdlSession(target, DdlSession.Mode.COPYING);
        store.create();
        Map<String, Entry> entries = store.entries();
        for (Key key : keys(plans)) {
            if (!session.replica) {
                postpone(session, key, entries.get(key.object()));
            } else if (!entries.containsKey(key.object()) && stamp(key) != null) {
                store.put(key.entry(State.PENDING, null));
            }
        }
        target.commit();
    }

    /** See {@link io.millrace.cdc.copy.database.SchemaCopy#follow}. */
    public List<String> follow(List<TablePlan> plans, boolean repair) throws SQLException {
        return reconcile(new DdlSession(target, DdlSession.Mode.COPYING), keys(plans), repair);
    }

    /** Adds the keys that are still missing, and returns warnings. */
    public List<String> complete(List<TablePlan> plans) throws SQLException {
        List<String> warnings = reconcile(new DdlSession(target, DdlSession.Mode.CUTOVER), keys(plans), false);
        suspended.forgetAll();
        target.commit();
        return warnings;
    }

    private List<String> reconcile(DdlSession session, List<Key> keys, boolean repair) throws SQLException {
        store.create();
        Map<String, Entry> entries = store.entries();
        Set<String> wanted = keys.stream().map(key -> key.step().sql()).collect(Collectors.toSet());
        for (Entry entry : List.copyOf(entries.values())) {
            if (!wanted.contains(entry.definition())) {
                session.attempt(entry.object(), () -> {
                    DdlSession.succeeds(sql, () -> sql.execute(entry.undo()));
                    store.remove(entry.object());
                    suspended.forget(entry.object());
                });
                entries.remove(entry.object());
            }
        }
        boolean cutover = session.mode == DdlSession.Mode.CUTOVER;
        List<String> warnings = new ArrayList<>();
        for (Key key : keys) {
            Entry entry = entries.get(key.object());
            boolean copied = entry != null && entry.state() == State.COPIED;
            boolean altered = copied && repair && !String.valueOf(stamp(key)).equals(entry.stamp());
            if (!session.replica && !cutover) {
                postpone(session, key, entry);
            } else if (!copied || altered || (cutover && stamp(key) == null)) {
                String refusal = add(session, key, altered);
                if (refusal != null) {
                    store.put(key.entry(State.REFUSED, null).with(State.REFUSED, refusal));
                    warnings.add("table " + key.table().name() + ": "
                            + key.step().description() + " is not copied: " + refusal);
                }
            }
        }
        target.commit();
        return warnings;
    }

    private void postpone(DdlSession session, Key key, Entry entry) throws SQLException {
        if (entry == null || entry.state() != State.AT_CUTOVER) {
            session.attempt(key.object(), () -> {
                if (stamp(key) != null) {
                    sql.execute(key.step().undo());
                    suspended.add(key.object(), key.step().sql());
                }
                store.put(key.entry(State.AT_CUTOVER, null));
            });
        }
    }

    /** Adding a key as NOT VALID blocks writers for a moment, and validating it does not block them. */
    private String add(DdlSession session, Key key, boolean replace) throws SQLException {
        String table = ENGINE.quote(key.table().name());
        boolean own = replace || stamp(key) == null;
        String refusal = session.attempt(key.object(), () -> {
            if (replace) {
                sql.execute(key.step().undo());
            }
            store.put(key.entry(State.PENDING, null));
        });
        // A partitioned table takes over the validated keys of its partitions.
        boolean partitioned = key.table().lineage().partitionKey() != null;
        List<String> leaves = List.of();
        if (key.isForeign() && !key.clause().matches("(?s).* NOT (VALID|ENFORCED)")) {
            leaves = !partitioned || !own
                    ? List.of(table)
                    : DdlSession.read(
                            sql,
                            () -> sql.list(
                                    "SELECT relid::text FROM pg_partition_tree(to_regclass(?)) WHERE isleaf",
                                    row -> row.getString(1),
                                    table));
        }
        for (int i = 0; i < leaves.size() && refusal == null; i++) {
            refusal = addAndValidate(session, leaves.get(i), key);
        }
        if (refusal == null) {
            return session.attempt(key.object(), () -> {
                if (stamp(key) == null) {
                    sql.execute(key.step().sql());
                }
                store.put(key.entry(State.COPIED, own ? stamp(key) : null));
            });
        }
        for (String leaf : own ? leaves : List.<String>of()) {
            session.attempt(key.object(), () -> sql.execute("ALTER TABLE " + leaf + DROP + ENGINE.quote(key.name())));
        }
        return refusal;
    }

    private String addAndValidate(DdlSession session, String table, Key key) throws SQLException {
        String alter = "ALTER TABLE " + table;
        String refusal = stamp(table, key) != null
                ? null
                : session.attempt(key.object(), () -> sql.execute(alter + key.clause() + NOT_VALID));
        return refusal != null
                ? refusal
                : session.attempt(
                        key.object(), () -> sql.execute(alter + " VALIDATE CONSTRAINT " + ENGINE.quote(key.name())));
    }

    private String stamp(Key key) throws SQLException {
        return stamp(ENGINE.quote(key.table().name()), key);
    }

    /** Returns what identifies the target's constraint and its state; null if there is none. */
    private String stamp(String table, Key key) throws SQLException {
        return sql.text("""
            SELECT concat_ws(' ', oid, convalidated, condeferrable, condeferred,
              ARRAY(SELECT DISTINCT tgenabled FROM pg_trigger WHERE tgconstraint = k.oid))
            FROM pg_constraint k WHERE conrelid = to_regclass(?) AND conname = ?
            """, table, key.name());
    }

    private static List<Key> keys(List<TablePlan> plans) {
        List<Key> keys = new ArrayList<>();
        for (TablePlan plan : plans) {
            int start = ("ALTER TABLE " + ENGINE.quote(plan.target().name())).length();
            for (Step step : plan.target().foreignKeys()) {
                String quoted = step.undo().substring(start + DROP.length());
                String name = quoted.substring(1, quoted.length() - 1).replace("\"\"", "\"");
                keys.add(new Key(plan.target(), step, name, step.sql().substring(start)));
            }
        }
        return keys;
    }
}
