package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Creates, replaces and drops the objects that no plan describes, each in one transaction with its entry in the store.
 * An object that the target already has is taken over if it equals the source's, and is otherwise left alone.
 */
final class ObjectCopy {

    static final String SECTION = "objects";

    private static final Map<String, String> ENABLE =
            Map.of("O", " ENABLE ", "A", " ENABLE ALWAYS ", "R", " ENABLE REPLICA ");
    private static final String RESTRICTIONS = """
        SELECT lift, restore FROM CAST(? AS text) t, pg_class, LATERAL (
          SELECT format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY', t), format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', t) WHERE relforcerowsecurity
          UNION ALL SELECT format('GRANT %s ON %s TO %s', privilege, t, relowner::regrole), format('REVOKE %s ON %s FROM %s', privilege, t, relowner::regrole)
            FROM unnest('{INSERT,UPDATE,DELETE,TRUNCATE}'::text[]) privilege WHERE NOT relacl @> makeaclitem(relowner, relowner, privilege, false)) s(lift, restore)
        WHERE oid = to_regclass(?)
        """;

    private final DdlSession session;
    private final Sql sql;
    private final ObjectStore store;
    private final SuspendedObjects suspended;
    private final SourceSchema source;
    private final DdlSession.Query<Set<String>> comparison;
    private final Map<String, String> undropped = new TreeMap<>();
    private Set<String> differing;
    private Map<String, Entry> entries;
    private Inventory present;
    /** Whether the current pass has changed the target. */
    private boolean changed;

    /** @param comparison returns the objects that the target lacks or defines differently */
    ObjectCopy(DdlSession session, String copyId, SourceSchema source, DdlSession.Query<Set<String>> comparison) {
        this.session = session;
        this.sql = session.sql;
        this.store = new ObjectStore(session.target, copyId, SECTION);
        this.suspended = new SuspendedObjects(session.target, copyId);
        this.source = source;
        this.comparison = comparison;
    }

    /** Creates what can exist before the tables, and keeps the triggers of prepared tables from firing. */
    void prepare() throws SQLException {
        reconcile(source.scope().independentOfTables(), false);
        if (session.mode == DdlSession.Mode.COPYING && !new Roles(sql).isSuperuser()) {
            liftRestrictions();
        }
    }

    void follow(boolean repair) throws SQLException {

        reconcile(
                source.scope().wanted().stream()
                        .filter(object -> !object.implicit())
                        .toList(),
                repair);
        for (Map.Entry<CatalogObject, String> left : source.scope().leftOut().entrySet()) {
            // The plans may only be lagging behind the source, so the copy must still be able to drop what it created.
            String name = left.getKey().name();
            String undo = entries.containsKey(name) ? entries.get(name).undo() : null;
            save(new Entry(name, null, State.LEFT_OUT, null, null, undo, left.getValue()));
        }
    }

    /** Returns the target's counterpart of each source object whose properties are the copy's business. */
    Map<CatalogObject, CatalogObject> counterparts() throws SQLException {
        present = Inventory.ofTarget(sql, null);
        Map<CatalogObject, CatalogObject> pairs = new LinkedHashMap<>();
        for (CatalogObject object : source.scope().wanted()) {
            Entry entry = entries.get(object.name());
            if (present.named(object.name()) != null
                    && (object.implicit() || (entry != null && entry.state() == State.COPIED))) {
                pairs.put(object, present.named(object.name()));
            }
        }
        return pairs;
    }

    /** Returns warnings about objects that the source has dropped. */
    List<String> undropped() {
        return undropped.entrySet().stream()
                .map(each -> each.getKey() + Target.STILL_THERE + each.getValue())
                .toList();
    }

    /** A replacement drops the object's dependents, and a creation may remove the cause of a refusal. */
    private void reconcile(List<CatalogObject> objects, boolean repair) throws SQLException {
        store.create();
        session.commit();
        Set<String> damaged = new HashSet<>(repair ? differing() : Set.of());
        int passes = objects.size() + 2;
        do {
            changed = false;
            entries = store.entries();
            present = Inventory.ofTarget(sql, null);
            dropObsolete();
            for (CatalogObject object : objects) {
                reconcile(object, damaged.remove(object.name()));
            }
        } while (changed && --passes > 0);
        silenceTriggers();
    }

    private void dropObsolete() throws SQLException {
        undropped.clear();
        for (Entry entry : List.copyOf(entries.values())) {
            if (source.inventory().named(entry.object()) == null) {
                CatalogObject found = present.named(entry.object());
                String refusal = session.attempt(entry.object(), () -> {
                    if (entry.undo() != null && stillExists(found)) {
                        drop(found);
                    }
                    store.remove(entry.object());
                });
                changed |= refusal == null;
                if (refusal != null) {
                    undropped.put(entry.object(), refusal);
                }
            }
        }
    }

    private void reconcile(CatalogObject object, boolean damaged) throws SQLException {
        String stamp = source.inventory().stamp(object);
        Entry old = entries.getOrDefault(
                object.name(), new Entry(object.name(), null, State.PENDING, null, null, null, null));
        boolean settled = old.state() == State.COPIED && !damaged;
        if (settled && stamp.equals(old.stamp())) {
            return;
        }
        String definition = stamp.equals(old.stamp()) && old.definition() != null
                ? old.definition()
                : source.definitions().of(object);
        Entry copied = new Entry(
                object.name(),
                null,
                State.COPIED,
                stamp,
                definition,
                definition == null ? old.undo() : "DROP " + object.reference(),
                null);
        Entry untouched = new Entry(object.name(), null, State.COPIED, stamp, definition, old.undo(), null);
        CatalogObject found = present.named(object.name());
        if (settled
                && definition != null
                && definition.equals(old.definition())
                && (object.definer() == null || object.definer().equals(found == null ? null : found.definer()))) {
            save(untouched);
        } else if (found != null && object.is("sequence")) {
            save(old.undo() != null ? copied : existingSequence(object, found, copied, untouched));
        } else if (found != null && object.is("schema", "extension")) {
            save(sharedObject(object, found, untouched));
        } else if (definition == null) {
            save(
                    isEqual(found)
                            ? untouched
                            : untouched.with(State.REFUSED, source.definitions().failure()));
        } else if (found != null && old.undo() == null && !damaged) {
            save(
                    isEqual(found)
                            ? copied
                            : untouched.with(
                                    State.FOREIGN,
                                    "the target has another object of this name; drop that, or run verify --repair to replace it"));
        } else if (found == null && waitsForCutover(object)) {
            save(untouched.with(State.AT_CUTOVER, null));
        } else {
            String refusal = session.attempt(object.name(), () -> write(object, found, copied));
            changed |= refusal == null;
            if (refusal != null) {
                save(object.definer() == null && isEqual(found) ? copied : untouched.with(State.REFUSED, refusal));
            }
        }
    }

    /** Another application may use a sequence that the copy did not create. */
    private Entry existingSequence(CatalogObject sequence, CatalogObject found, Entry copied, Entry untouched)
            throws SQLException {
        CatalogObject table = present.tableOf(found);
        CatalogObject expected = source.inventory().tableOf(sequence);
        if (table != null) {
            return expected != null && expected.name().equals(table.name())
                    ? copied
                    : untouched.with(
                            State.LEFT_OUT,
                            "another table of the target owns the sequence of this name; check its value before you write");
        }
        String value = sql.text(
                "SELECT last_value FROM pg_sequences WHERE schemaname = ? AND sequencename = ?",
                found.qualified().schema(),
                found.qualified().name());
        return value == null || session.mode == DdlSession.Mode.CUTOVER
                ? untouched
                : untouched.with(State.LEFT_OUT, "the target already uses it, so only the cutover sets it");
    }

    /** Other users of the target may rely on a schema or an extension, so it is never replaced. */
    private Entry sharedObject(CatalogObject object, CatalogObject found, Entry entry) {
        if (!object.statement().equals(found.statement())) {
            return entry.with(State.REFUSED, "the target has it in another schema; move it with ALTER EXTENSION");
        }
        return entry.undo() != null || source.scope().isSelected(object) ? entry : entry.with(State.LEFT_OUT, null);
    }

    /** These would act on the copy's own statements. */
    private boolean waitsForCutover(CatalogObject object) {
        return session.firesOnCopiedRows(object.firing())
                || (session.mode != DdlSession.Mode.CUTOVER
                        && object.is(
                                "event trigger",
                                "default acl",
                                "publication",
                                "publication relation",
                                "publication namespace"));
    }

    private void write(CatalogObject object, CatalogObject found, Entry entry) throws SQLException {
        String definition = entry.definition();
        String replacement =
                definition.replaceFirst("^CREATE (FUNCTION|PROCEDURE|AGGREGATE|VIEW) ", "CREATE OR REPLACE $1 ");
        boolean exists = stillExists(found);
        if (exists && waitsForCutover(object)) {
            drop(found);
            store.put(entry.with(State.AT_CUTOVER, null));
            return;
        } else if (exists && object.is("type")) {
            new TypeChange(session, source).apply(object, found, definition);
        } else if (!exists) {
            sql.execute(definition);
        } else if (replacement.equals(definition) || !DdlSession.succeeds(sql, () -> sql.execute(replacement))) {
            drop(found);
            sql.execute(definition);
        }
        if (object.definer() != null) {
            handOver(object, !stillExists(found));
        }
        store.put(entry);
    }

    /** Until the routine has its owner and privileges, anyone could run it with the rights of the copy's user. */
    private void handOver(CatalogObject routine, boolean isNew) throws SQLException {

        String owner = routine.definer();
        if (Roles.isSuperuser(sql, owner) && !Roles.isSuperuser(source.sql(), owner)) {
            throw new SQLException(
                    "it is SECURITY DEFINER, and its owner " + owner
                            + " is a superuser only in the target; create it there yourself if that is intended",
                    "42501");
        }
        if (isNew) {
            sql.execute("REVOKE ALL ON " + routine.reference() + " FROM PUBLIC");
        }
        if (!DdlSession.succeeds(
                sql,
                () -> sql.execute("ALTER " + routine.reference() + " OWNER TO " + Engine.POSTGRESQL.quote(owner)))) {
            throw new SQLException(
                    "it is SECURITY DEFINER and cannot get its owner " + owner
                            + "; create that role in the target, and grant it to the target's user",
                    "42501");
        }
    }

    /** A prepared table may restrict its own owner. The cutover restores that, as one of the source's properties. */
    private void liftRestrictions() throws SQLException {
        for (TablePlan plan : source.plans()) {
            String table = Engine.POSTGRESQL.quote(plan.target().name());
            Map<String, String> statements = new TreeMap<>();
            sql.each(RESTRICTIONS, row -> statements.put(row.getString(1), row.getString(2)), table, table);
            if (!statements.isEmpty() && session.target.isPrepared(plan.target())) {
                statements
                        .keySet()
                        .retainAll(source.sql()
                                .list(
                                        RESTRICTIONS,
                                        row -> row.getString(1),
                                        table,
                                        Engine.POSTGRESQL.quote(plan.source().name())));
                session.attempt("table " + plan.target().name(), () -> {
                    for (Map.Entry<String, String> statement : statements.entrySet()) {
                        sql.execute(statement.getKey());
                        suspended.add(statement.getValue(), statement.getValue());
                    }
                });
            }
        }
    }

    /** The cutover enables them again, as one of their properties. */
    private void silenceTriggers() throws SQLException {
        for (CatalogObject object : source.scope().wanted()) {
            CatalogObject found = present.named(object.name());
            Entry entry = entries.get(object.name());
            if (found != null
                    && session.mode == DdlSession.Mode.COPYING
                    && (entry == null || entry.state() != State.FOREIGN)
                    && session.firesOnCopiedRows(found.firing())
                    && session.firesOnCopiedRows(object.firing())) {
                String table = present.tableOf(found).identity();
                String name = found.identity().substring(0, found.identity().length() - (" on " + table).length());
                session.attempt(object.name(), () -> {
                    sql.execute("ALTER TABLE ONLY " + table + " DISABLE " + found.type() + " " + name);
                    suspended.add(
                            object.name(),
                            "ALTER TABLE ONLY " + table + ENABLE.get(found.firing()) + found.type() + " " + name);
                });
            }
        }
    }

    private void drop(CatalogObject found) throws SQLException {
        new Dependents(session.target).dropAll(found);
        sql.execute("DROP " + found.reference());
    }

    private boolean stillExists(CatalogObject found) throws SQLException {
        return found != null
                && sql.text(
                                "SELECT 1 FROM " + sql.text("SELECT ?::oid::regclass", found.catalog())
                                        + " WHERE oid = ?::oid",
                                found.oid())
                        != null;
    }

    private boolean isEqual(CatalogObject found) throws SQLException {
        return stillExists(found) && !differing().contains(found.name());
    }

    private Set<String> differing() throws SQLException {
        if (differing == null) {
            differing = comparison.run();
        }
        return differing;
    }

    /** Keeps the mark of an object that was dropped with another one since the entries were read. */
    private void save(Entry entry) throws SQLException {
        if (!entry.equals(entries.put(entry.object(), entry))) {
            CatalogObject found = present.named(entry.object());
            boolean dropped = entry.state() == State.COPIED && found != null && !stillExists(found);
            store.put(dropped ? entry.with(State.PENDING, null) : entry);
            session.commit();
        }
    }
}
