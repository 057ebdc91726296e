package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives the target's objects the properties of the source's. A property is set when the source has changed it or the
 * object is new, so what others set in the target stays until a repair.
 */
final class PropertyCopy {

    static final String SECTION = "properties";

    private final DdlSession session;
    private final Sql sql;
    private final ObjectStore store;
    private final SourceSchema source;
    private final List<CatalogObject> originals;
    private final List<CatalogObject> copies;
    private final String[] tables;
    private final Roles roles;
    /** The views that would read their tables with more rights than in the source. */
    private final Set<Integer> elevated = new HashSet<>();

    PropertyCopy(DdlSession session, String copyId, SourceSchema source, Map<CatalogObject, CatalogObject> counterparts)
            throws SQLException {
        this.session = session;
        this.sql = session.sql;
        this.store = new ObjectStore(session.target, copyId, SECTION);
        this.source = source;
        this.originals = List.copyOf(counterparts.keySet());
        this.copies = List.copyOf(counterparts.values());
        this.tables = originals.stream()
                .map(object -> counterparts.get(source.inventory().tableOf(object)))
                .map(table -> table == null ? null : table.identity())
                .toArray(String[]::new);
        this.roles = new Roles(sql);
    }

    /**
     * Gives temporary names to the sequences of identity columns that have each other's, as after a swap of tables.
     *
     * @return whether there were any, so that the counterparts must be read again
     */
    static boolean freeSequenceNames(
            DdlSession session, Map<CatalogObject, CatalogObject> counterparts, SourceSchema source)
            throws SQLException {
        Map<String, CatalogObject> misnamed = new HashMap<>();
        counterparts.forEach((original, copy) -> {
            if (original.is("sequence")
                    && original.implicit()
                    && !original.identity().equals(copy.identity())
                    && !source.names()
                            .isRenamed(source.inventory().tableOf(original).qualified())) {
                misnamed.put(original.identity(), copy);
            }
        });
        boolean renamed = false;
        for (CatalogObject copy : misnamed.values()) {
            if (misnamed.containsKey(copy.identity())) {
                renamed |= session.attempt(
                                copy.name(),
                                () -> session.sql.execute(
                                        "ALTER " + copy.reference() + " RENAME TO millrace_renamed_" + copy.oid()))
                        == null;
            }
        }
        return renamed;
    }

    void follow(boolean repair) throws SQLException {
        // First, so that a table job that commits in between keeps its marks.
        Map<String, Entry> entries = store.entries();
        Map<String, Property> wanted = read(source.sql(), originals);
        Map<String, Property> found = read(sql, copies);

        if (resetObsolete(wanted, found, entries, repair)) {
            found = read(sql, copies);
        }
        List<Entry> granted = new ArrayList<>();
        for (Property property : wanted.values()) {
            Entry entry = entry(property);
            Entry old = entries.get(entry.object());
            if (!isSet(entry, found) && (repair || !entry.equals(old) || mustWait(property))) {
                entry = set(property, entry);
                if (entry.state() == State.COPIED && property.set().matches("(?s)(GRANT|REVOKE) .*")) {
                    granted.add(entry);
                }
            }
            if (!entry.equals(old)) {
                store.put(entry);
            }
        }
        // The server only warns about a GRANT or REVOKE that has no effect.
        found = granted.isEmpty() ? found : read(sql, copies);
        for (Entry entry : granted) {
            if (!isSet(entry, found)) {
                store.put(entry.with(
                        State.REFUSED, "it has another owner in the target; connect as a member of the owner's role"));
            }
        }
        session.commit();
    }

    private boolean resetObsolete(
            Map<String, Property> wanted, Map<String, Property> found, Map<String, Entry> entries, boolean repair)
            throws SQLException {
        boolean changed = false;
        for (Property property : found.values()) {
            String name = name(property);
            // The copy itself may depend on a privilege on a schema.
            boolean undo = entries.containsKey(name)
                    || (repair && !copies.get(property.object()).is("schema"));
            if (undo && !wanted.containsKey(name) && property.reset() != null) {
                changed |= session.attempt(name, () -> sql.execute(property.reset())) == null;
            }
        }
        for (String name : entries.keySet()) {
            if (!wanted.containsKey(name)) {
                store.remove(name);
            }
        }
        return changed;
    }

    private Entry set(Property property, Entry entry) throws SQLException {
        String refusal = elevated.contains(property.object()) && property.set().startsWith("GRANT ")
                ? "the view lacks its owner, so it would give its users the rights of a superuser"
                : roles.obstacle(property);
        if (refusal == null && mustWait(property)) {
            return entry.with(State.AT_CUTOVER, null);
        }
        refusal = refusal != null ? refusal : session.attempt(entry.object(), () -> sql.execute(property.set()));
        if (refusal != null && Roles.isStockOwner(source.sql(), property)) {
            return entry.with(State.LEFT_OUT, null);
        }
        if (refusal != null
                && property.name().equals("owner")
                && roles.isSuperuser()
                && copies.get(property.object()).is("view", "materialized view")
                && !Roles.isSuperuser(source.sql(), property.role())) {
            elevated.add(property.object());
        }
        return refusal == null ? entry : entry.with(State.REFUSED, refusal);
    }

    private boolean mustWait(Property property) {
        return session.mode != DdlSession.Mode.CUTOVER
                && property.effect() != null
                && switch (property.effect()) {
                    case "binds" -> true;
                    case "restricts" -> !roles.isSuperuser();
                    default -> session.firesOnCopiedRows(property.effect());
                };
    }

    private static boolean isSet(Entry entry, Map<String, Property> found) {
        return found.containsKey(entry.object())
                && found.get(entry.object()).set().equals(entry.definition());
    }

    private Entry entry(Property property) {
        CatalogObject object = originals.get(property.object());
        CatalogObject table = source.inventory().tableOf(object);
        // A changed domain gets new constraints, without their comments.
        String stamp = copies.get(property.object()).id() + (object.is("type") ? object.stamp() : "");
        return new Entry(
                name(property), table == null ? null : table.name(), State.COPIED, stamp, property.set(), null, null);
    }

    private String name(Property property) {
        return property.name() + " of " + (property.column() == null ? "" : "column " + property.column() + " of ")
                + copies.get(property.object()).name();
    }

    private Map<String, Property> read(Sql side, List<CatalogObject> objects) throws SQLException {
        Map<String, Property> properties = new LinkedHashMap<>();
        for (Property property : Property.read(side, objects, copies, tables)) {
            if (applies(property)) {
                properties.put(name(property), property);
            }
        }
        return properties;
    }

    private boolean applies(Property property) throws SQLException {
        CatalogObject object = originals.get(property.object());
        CatalogObject owner = source.inventory().tableOf(object);
        TableName table = owner == null ? null : owner.qualified();
        if (property.column() != null && source.names().excludedColumns(table).contains(property.column())) {
            return false;
        }
        return switch (property.name()) {
            // No statement turns a child's own column into an inherited one; pg_upgrade also updates the catalog.
            case "inheritance" -> roles.isSuperuser();
            case "name" -> !source.names().isRenamed(table);
            case "owning column" -> source.names().table(table).schema().equals(table.schema());
            case "row type" -> source.names().hiddenColumns(table).isEmpty();
            case "clustering" -> table != null;
            default ->
                !property.name().startsWith("MAINTAIN ")
                        || Math.min(DdlSession.majorVersion(sql), DdlSession.majorVersion(source.sql())) >= 17;
        };
    }
}
