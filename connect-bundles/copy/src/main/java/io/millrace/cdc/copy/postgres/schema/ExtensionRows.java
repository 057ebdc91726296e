package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Copies the rows that users have added to the configuration tables of extensions, such as PostGIS's. */
final class ExtensionRows {

    static final String SECTION = "extension rows";

    /** They are held in memory. */
    private static final int MAX_BYTES = 8 << 20;

    private static final String TABLES = """
        SELECT c.oid::regclass, nspname || '.' || relname, condition, relkind = 'S',
          (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
          has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AND NOT row_security_active(c.oid)
        FROM pg_extension e, unnest(extconfig, extcondition) u(id, condition), pg_class c, pg_namespace n
        WHERE e.oid = ?::oid AND c.oid = id AND n.oid = relnamespace
        """;

    private record Table(
            String quoted, String name, String condition, boolean sequence, String columns, boolean readable) {

        /** Selects each row's address and text. */
        String rows() {
            return "(SELECT ctid, ROW(" + (sequence ? "last_value, is_called" : columns) + ")::text AS line, ROW("
                    + quoted + ".*)::text AS whole FROM " + quoted + " " + condition.replace("?", "??") + ") r";
        }
    }

    private final DdlSession session;
    private final ObjectStore store;
    private final Sql source;

    ExtensionRows(DdlSession session, String copyId, Sql source) {
        this.session = session;
        this.store = new ObjectStore(session.target, copyId, SECTION);
        this.source = source;
    }

    void follow(Collection<CatalogObject> objects, boolean repair) throws SQLException {
        Map<String, Entry> entries = store.entries();
        for (CatalogObject extension :
                objects.stream().filter(object -> object.is("extension")).toList()) {
            for (Table table : source.list(
                    TABLES,
                    row -> new Table(
                            row.getString(1),
                            row.getString(2),
                            row.getString(3),
                            row.getBoolean(4),
                            row.getString(5),
                            row.getBoolean(6)),
                    extension.oid())) {
                String name = "rows of " + table.name();
                Entry old = entries.getOrDefault(name, new Entry(name, null, State.PENDING, null, "", null, null));
                // Its rows are jobs, which would write to the tables.
                boolean waits = extension.name().equals("extension pg_cron") && session.mode != DdlSession.Mode.CUTOVER;
                Entry next = waits ? old.with(State.AT_CUTOVER, null) : copy(table, old, repair);
                if (!next.equals(old)) {
                    store.put(next);
                }
            }
        }
        session.commit();
    }

    /** The entry lists the digests of the copied rows, so that the target's own rows are not deleted. */
    private Entry copy(Table table, Entry old, boolean repair) throws SQLException {
        if (!table.readable()) {
            return old.with(State.REFUSED, "the source's user may not read them all; grant SELECT on the table");
        } else if (source.text("SELECT 1 FROM " + table.rows() + " HAVING sum(length(whole) + 100) > " + MAX_BYTES)
                != null) {
            return old.with(State.REFUSED, "they are too many; copy them with pg_dump --data-only");
        }
        List<String> digests = new ArrayList<>();
        List<String> rows = source.list("SELECT md5(line), whole FROM " + table.rows() + " ORDER BY 1", row -> {
            digests.add(row.getString(1));
            return row.getString(2);
        });
        Entry next = new Entry(old.object(), null, State.COPIED, null, String.join(",", digests), null, null);
        if (next.equals(old) && !repair) {
            return old;
        }
        Sql sql = session.sql;
        String refusal = session.attempt(old.object(), () -> {
            if (table.sequence()) {
                String[] state = rows.getFirst().split("[(,)]");
                sql.text("SELECT setval(?::regclass, ?::bigint, ?::boolean)", table.quoted(), state[1], state[3]);
                return;
            }
            sql.execute("SET LOCAL TimeZone = 'UTC'");
            Set<String> found =
                    new HashSet<>(sql.list("SELECT md5(line) FROM " + table.rows(), row -> row.getString(1)));
            Set<String> obsolete =
                    new HashSet<>(repair ? found : List.of(old.definition().split(",")));
            obsolete.retainAll(found);
            digests.forEach(obsolete::remove);
            if (!obsolete.isEmpty()) {
                sql.update(
                        "DELETE FROM " + table.quoted() + " WHERE ctid IN (SELECT ctid FROM " + table.rows()
                                + " WHERE md5(line) = ANY (string_to_array(?, ',')))",
                        String.join(",", obsolete));
            }
            for (int i = 0; i < rows.size(); i++) {
                if (!found.contains(digests.get(i))) {
                    sql.update(
                            "INSERT INTO " + table.quoted() + " (" + table.columns()
                                    + ") OVERRIDING SYSTEM VALUE SELECT " + table.columns() + " FROM CAST(?::text AS "
                                    + table.quoted() + ")",
                            rows.get(i));
                }
            }
            store.put(next);
        });
        return refusal == null ? next : old.with(State.REFUSED, refusal);
    }
}
