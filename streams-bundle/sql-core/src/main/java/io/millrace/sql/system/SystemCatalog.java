package io.millrace.sql.system;

import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.function.CatalogInfo;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.SessionInfo;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The objects that one caller may describe at one time, with their object ids. It provides the system catalogs' rows. */
public final class SystemCatalog implements CatalogInfo {

    private static final long CATALOG_OID = 11;
    private static final long FIRST_USER_OID = 16_384;

    record Table(long oid, Relation relation, List<TableIndex> indexes) {}

    /** @param constraint the id of the primary key; 0 for another index */
    record TableIndex(long oid, RelationName name, List<Index.Key> keys, long constraint) {
        boolean isPrimary() {
            return constraint != 0;
        }
    }

    final SessionInfo session;
    private final Backend backend;
    private final Map<String, String> settings;
    private final SearchPath path;
    private final Set<Long> oids = new HashSet<>();
    private final Map<String, Long> schemas = new TreeMap<>();
    private final Map<RelationName, Long> classes = new HashMap<>();
    private final Map<Long, RelationName> classNames = new HashMap<>();
    private final Map<Long, Table> tables = new LinkedHashMap<>();
    private final Map<Long, List<String>> indexKeys = new HashMap<>();
    private final Map<Long, String> definitions = new HashMap<>();

    public SystemCatalog(Backend backend, SessionInfo session, Map<String, String> settings) {
        this.backend = backend;
        this.session = session;
        this.settings = settings;
        this.path = session.searchPath();
        schemaOid(RelationName.DEFAULT_SCHEMA);
        Stream.concat(SystemRelations.ALL.values().stream(), backend.relations().stream())
                .sorted(Comparator.comparing(relation -> relation.name().toString()))
                .forEach(this::addRelation);
    }

    public Cursor scan(Plan.Scan scan) {
        Rows rows = new Rows(scan);
        rows.row("datname", session.database()).addTo("pg_database");
        rows.row("rolname/usename", session.user()).addTo("pg_roles", "pg_user");
        settings.forEach((name, value) -> rows.row("name setting", name, value).addTo("pg_settings"));
        schemas.forEach((name, oid) -> rows.row("oid nspname/schema_name", oid, name)
                .set("catalog_name schema_owner", session.database(), session.user())
                .addTo("pg_namespace", "schemata"));
        BuiltInRows.addTo(rows);
        tables.values().forEach(table -> new RelationRows(rows, this, table).add());
        return rows.cursor();
    }

    /** Derives an object id from a name, so that it stays the same from one query to the next. */
    private long newOid(String kind, String name) {
        long oid = FIRST_USER_OID + ((kind + name).hashCode() * 0x9E3779B1 >>> 2);
        while (!oids.add(oid)) {
            oid++;
        }
        return oid;
    }

    long schemaOid(String name) {
        return schemas.computeIfAbsent(
                name, _ -> name.equals(SearchPath.CATALOG) ? CATALOG_OID : newOid("schema", name));
    }

    private long addClass(RelationName name) {
        long oid = newOid("class", name.toString());
        schemaOid(name.schema());
        classes.putIfAbsent(name, oid);
        classNames.put(oid, name);
        return oid;
    }

    private void addRelation(Relation relation) {
        Table table = new Table(addClass(relation.name()), relation, new ArrayList<>());
        tables.put(table.oid, table);
        definitions.put(table.oid, relation.definition() == null ? null : Secrets.mask(relation.definition()));
        if (!relation.primaryKey().isEmpty()) {
            addIndex(table, Index.primary(relation), true);
        }
        for (Index index : relation.name().isSystem() ? List.<Index>of() : backend.indexes(relation)) {
            if (!index.equals(Index.primary(relation))) {
                addIndex(table, index, false);
            }
        }
    }

    /** An index on a hidden column is hidden, too. */
    private void addIndex(Table table, Index index, boolean primary) {
        String name = index.name();
        if (!Exprs.map(table.relation.visibleColumns(), Column::name).containsAll(index.columns())) {
            return;
        }
        RelationName fullName = new RelationName(table.relation.name().schema(), name);
        long oid = addClass(fullName);
        long constraint = primary ? newOid("constraint", fullName.toString()) : 0;
        table.indexes.add(new TableIndex(oid, fullName, index.keys(), constraint));
        indexKeys.put(oid, Exprs.map(index.columns(), Identifiers::quote));
        String columns = "(" + String.join(", ", Exprs.map(index.keys(), SystemCatalog::keyText)) + ")";
        definitions.put(
                oid,
                "CREATE %sINDEX %s ON %s USING btree %s"
                        .formatted(
                                primary ? "UNIQUE " : "",
                                Identifiers.quote(name),
                                qualified(table.relation.name()),
                                columns));
        if (primary) {
            definitions.put(constraint, "PRIMARY KEY " + columns);
        }
    }

    private static String keyText(Index.Key key) {
        String nulls = key.nullsFirst() == key.descending() ? "" : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST";
        return Identifiers.quote(key.column()) + (key.descending() ? " DESC" : "") + nulls;
    }

    private static String qualified(RelationName name) {
        return Identifiers.quote(name.schema()) + "." + Identifiers.quote(name.name());
    }

    @Override
    public NamedOid lookUp(Kind kind, long oid) {
        String name = switch (kind) {
            case REGTYPE -> SqlType.ofOid(oid).map(SqlType::sqlName).orElse(null);
            case REGNAMESPACE -> schemaName(oid) == null ? null : Identifiers.quote(schemaName(oid));
            default -> className(oid);
        };
        return new NamedOid(oid, name != null ? name : oid == 0 ? "-" : Long.toString(oid));
    }

    private String className(long oid) {
        RelationName name = classNames.get(oid);
        return name == null ? null : isVisible(oid) ? Identifiers.quote(name.name()) : qualified(name);
    }

    private String schemaName(long oid) {
        return schemas.keySet().stream()
                .filter(name -> schemas.get(name) == oid)
                .findFirst()
                .orElse(null);
    }

    @Override
    public NamedOid find(Kind kind, String name) {
        if (name.matches("\\d{1,10}")) {
            return lookUp(kind, Long.parseLong(name));
        }
        Long oid = switch (kind) {
            case REGTYPE ->
                SqlType.named(Identifiers.lowerCase(name).replaceAll("^pg_catalog\\.|\\[]|\\([\\d, ]*\\)", ""))
                        .map(type -> (long) (name.endsWith("[]") ? type.arrayOf() : type).oid())
                        .orElse(null);
            case REGNAMESPACE -> schemas.get(String.join(".", Identifiers.split(name)));
            default -> findClass(Identifiers.split(name));
        };
        return oid == null ? null : lookUp(kind, oid);
    }

    private Long findClass(List<String> parts) {
        return parts.size() > 1
                ? classes.get(new RelationName(parts.get(parts.size() - 2), parts.getLast()))
                : path.candidates(parts.getFirst())
                        .filter(classes::containsKey)
                        .findFirst()
                        .map(classes::get)
                        .orElse(null);
    }

    @Override
    public List<RelationName> relations() {
        return tables.values().stream().map(table -> table.relation.name()).toList();
    }

    @Override
    public boolean hasSchema(String name) {
        return schemas.containsKey(name);
    }

    @Override
    public Boolean isVisible(long oid) {
        RelationName name = classNames.get(oid);
        return name == null ? null : classes.get(name).equals(findClass(List.of(name.name())));
    }

    @Override
    public String definition(long oid) {
        return definitions.get(oid);
    }

    @Override
    public List<String> indexKeys(long oid) {
        return indexKeys.getOrDefault(oid, List.of());
    }

    @Override
    public Routine routine(long oid) {
        return BuiltInRows.routine(oid);
    }

    /** To create in a schema is to create any topic whose name starts with it. Nothing can be granted in SQL. */
    @Override
    public Boolean hasPrivilege(long oid, String privilege) {
        RelationName name = classNames.get(oid);
        if (name == null) {
            String schema = schemaName(oid);
            if (schema == null) {
                return null;
            }
            name = new RelationName(schema, "_");
        } else if (!tables.containsKey(oid)) {
            return false;
        }
        if (privilege.equals("USAGE") || (name.isSystem() && privilege.equals("SELECT"))) {
            return true;
        }
        return !name.isSystem()
                && privilege.matches("SELECT|INSERT|UPDATE|DELETE|TRUNCATE|CREATE")
                && backend.hasPrivilege(name, privilege);
    }
}
