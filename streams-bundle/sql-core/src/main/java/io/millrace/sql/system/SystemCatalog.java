package io.millrace.sql.system;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rows of the system catalogs for the relations that one caller sees at one time. */
public final class SystemCatalog {

    private static final long OWNER = 10;
    private static final long HEAP = 2;
    private static final long BTREE = 403;
    private static final long FIRST_USER_OID = 16_384;

    private final String database;
    private final String user;
    private final Map<String, List<Map<String, Object>>> rows = new HashMap<>();
    private final Map<String, Long> schemas = new HashMap<>();
    private final Map<RelationName, Long> classes = new HashMap<>();
    private final Map<Long, String> names = new HashMap<>();
    private final Map<Long, String> definitions = new HashMap<>();

    public SystemCatalog(List<Relation> relations, String database, String user, Map<String, String> settings) {
        this.database = database;
        this.user = user;
        add(
                "pg_database",
                "oid",
                5,
                "datname",
                database,
                "datdba",
                OWNER,
                "encoding",
                6,
                "datlocprovider",
                "c",
                "datallowconn",
                true,
                "datconnlimit",
                -1,
                "datcollate",
                "C",
                "datctype",
                "C");
        add("pg_roles", "oid", OWNER, "rolname", user, "rolcanlogin", true);
        add("pg_am", "oid", HEAP, "amname", "heap", "amtype", "t");
        add("pg_am", "oid", BTREE, "amname", "btree", "amtype", "i");
        settings.forEach((name, value) -> add("pg_settings", "name", name, "setting", value));
        schema(RelationName.DEFAULT_SCHEMA);
        for (Kind kind : Kind.values()) {
            addType(SqlType.of(kind));
        }
        Stream.concat(SystemRelations.ALL.values().stream(), relations.stream())
                .sorted(Comparator.comparing(relation -> relation.name().toString()))
                .forEach(this::addRelation);
    }

    /** A column that was not set is false, zero or an empty "char", and otherwise NULL. */
    public Cursor scan(Plan.Scan scan) {
        return Cursor.of(Exprs.map(
                rows.getOrDefault(scan.relation().name(), List.of()),
                row -> Exprs.map(
                                scan.columns(),
                                column ->
                                        row.containsKey(column.name()) ? row.get(column.name()) : unset(column.type()))
                        .toArray()));
    }

    private static Object unset(SqlType type) {
        if (type.isInteger() || type.is(Kind.OID)) {
            return 0L;
        }
        return type.is(Kind.BOOL) ? (Object) false : type.is(Kind.CHAR) ? "" : null;
    }

    /** Returns the regclass, regtype or regnamespace with an object id. */
    public NamedOid lookUp(Kind kind, long oid) {
        String name =
                kind == Kind.REGTYPE ? SqlType.ofOid(oid).map(SqlType::sqlName).orElse(null) : names.get(oid);
        return new NamedOid(oid, name != null ? name : oid == 0 ? "-" : Long.toString(oid));
    }

    public NamedOid lookUp(Kind kind, String name) {
        if (name.matches("\\d{1,10}")) {
            return lookUp(kind, Long.parseLong(name));
        }
        Long oid = switch (kind) {
            case REGTYPE ->
                SqlType.named(Identifiers.lowerCase(name)
                                .replace("pg_catalog.", "")
                                .replace("[]", ""))
                        .map(type -> (long) (name.endsWith("[]") ? type.arrayOf() : type).oid())
                        .orElse(null);
            case REGNAMESPACE -> schemas.get(String.join(".", Identifiers.split(name)));
            default -> {
                List<String> parts = Identifiers.split(name);
                yield parts.size() == 1
                        ? classes.getOrDefault(
                                new RelationName("pg_catalog", parts.getFirst()),
                                classes.get(RelationName.of(parts.getFirst())))
                        : classes.get(new RelationName(parts.get(parts.size() - 2), parts.getLast()));
            }
        };
        if (oid == null) {
            throw (kind == Kind.REGCLASS ? SqlState.UNDEFINED_TABLE : SqlState.UNDEFINED_OBJECT)
                    .error("\"" + name + "\" does not exist");
        }
        return lookUp(kind, oid);
    }

    /** Returns the text of a view, index or constraint; null if there is none. */
    public String definition(long oid) {
        return definitions.get(oid);
    }

    private void add(String table, Object... namesAndValues) {
        Map<String, Object> row = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            Object value = namesAndValues[i + 1];
            row.put((String) namesAndValues[i], value instanceof Integer number ? (Object) number.longValue() : value);
        }
        rows.computeIfAbsent(table, _ -> new ArrayList<>()).add(row);
    }

    /** Derives an object id from a name, so that it stays the same from one query to the next. */
    private long newOid(String kind, String name) {
        long oid = FIRST_USER_OID + ((kind + name).hashCode() * 0x9E3779B1 >>> 2);
        while (names.putIfAbsent(oid, name) != null) {
            oid++;
        }
        return oid;
    }

    private long schema(String name) {
        return schemas.computeIfAbsent(name, _ -> {
            long oid = name.equals("pg_catalog") ? 11 : newOid("schema", name);
            names.put(oid, Identifiers.quote(name));
            add("pg_namespace", "oid", oid, "nspname", name, "nspowner", OWNER);
            add("schemata", "catalog_name", database, "schema_name", name, "schema_owner", user);
            return oid;
        });
    }

    private void addType(SqlType element) {
        for (SqlType type : element.arrayOf().oid() == 0 ? List.of(element) : List.of(element, element.arrayOf())) {
            add(
                    "pg_type",
                    "oid",
                    type.oid(),
                    "typname",
                    typeName(type),
                    "typnamespace",
                    schema("pg_catalog"),
                    "typowner",
                    OWNER,
                    "typlen",
                    type.size(),
                    "typtype",
                    "b",
                    "typcategory",
                    String.valueOf(type.category()),
                    "typdelim",
                    ",",
                    "typelem",
                    type.array() ? element.oid() : 0,
                    "typarray",
                    type.array() ? 0 : element.arrayOf().oid(),
                    "typinput",
                    "pg_catalog." + (type.array() ? "array_" : typeName(type)) + "in",
                    "typtypmod",
                    -1);
        }
    }

    private static String typeName(SqlType type) {
        return (type.array() ? "_" : "") + type.kind().typeName();
    }

    private long addClass(RelationName name, String kind, int columns, boolean indexed) {
        boolean onSearchPath = name.schema().equals(RelationName.DEFAULT_SCHEMA)
                || name.schema().equals("pg_catalog");
        long oid = newOid(
                "class", (onSearchPath ? "" : Identifiers.quote(name.schema()) + ".") + Identifiers.quote(name.name()));
        classes.putIfAbsent(name, oid);
        add(
                "pg_class",
                "oid",
                oid,
                "relname",
                name.name(),
                "relnamespace",
                schema(name.schema()),
                "relowner",
                OWNER,
                "relam",
                kind.equals("v") ? 0 : kind.equals("i") ? BTREE : HEAP,
                "reltuples",
                -1f,
                "relhasindex",
                indexed,
                "relpersistence",
                "p",
                "relkind",
                kind,
                "relnatts",
                columns,
                "relispopulated",
                true,
                "relreplident",
                kind.equals("v") ? "n" : "d");
        return oid;
    }

    private void addRelation(Relation relation) {
        String schema = relation.name().schema();
        String name = relation.name().name();
        List<Column> columns = relation.visibleColumns();
        List<Long> key = Exprs.map(
                relation.primaryKey(),
                column -> Exprs.map(columns, Column::name).indexOf(column) + 1L);
        boolean indexed = !key.isEmpty() && !key.contains(0L);
        String kind = switch (relation.kind()) {
            case VIEW -> "v";
            case MATERIALIZED_VIEW -> "m";
            default -> "r";
        };
        long oid = addClass(relation.name(), kind, columns.size(), indexed);
        definitions.put(oid, relation.definition() == null ? null : Secrets.mask(relation.definition()));
        add(
                Map.of("v", "pg_views", "m", "pg_matviews", "r", "pg_tables").get(kind),
                "schemaname",
                schema,
                "tablename",
                name,
                "viewname",
                name,
                "matviewname",
                name,
                "tableowner",
                user,
                "viewowner",
                user,
                "matviewowner",
                user,
                "hasindexes",
                indexed,
                "ispopulated",
                true,
                "definition",
                definition(oid));
        // Unlike PostgreSQL, this lists materialized views, so that query builders offer them.
        addStandard("tables", relation, "table_type", kind.equals("r") ? "BASE TABLE" : "VIEW");
        if (!kind.equals("r")) {
            addStandard("views", relation, "view_definition", definition(oid));
        }
        for (int i = 0; i < columns.size(); i++) {
            addColumn(relation, oid, i + 1, columns.get(i));
        }
        if (indexed) {
            addPrimaryKey(relation, oid, key);
        }
    }

    /** Adds a row about a relation to a table of the information schema. */
    private void addStandard(String table, Relation relation, Object... namesAndValues) {
        List<Object> common = List.of(
                "table_catalog",
                database,
                "table_schema",
                relation.name().schema(),
                "constraint_schema",
                relation.name().schema(),
                "table_name",
                relation.name().name());
        add(table, Exprs.concat(common, Arrays.asList(namesAndValues)).toArray());
    }

    private void addColumn(Relation relation, long table, int number, Column column) {
        SqlType type = column.type();
        add(
                "pg_attribute",
                "attrelid",
                table,
                "attname",
                column.name(),
                "atttypid",
                type.oid(),
                "attstattarget",
                -1,
                "attlen",
                type.size(),
                "attnum",
                number,
                "attndims",
                type.array() ? 1 : 0,
                "atttypmod",
                type.modifier(),
                "attstorage",
                type.size() < 0 ? "x" : "p",
                "attnotnull",
                !column.nullable(),
                "atthasdef",
                column.defaultValue() != null,
                "attislocal",
                true);
        if (column.defaultValue() != null) {
            add(
                    "pg_attrdef",
                    "oid",
                    newOid("default", table + "." + number),
                    "adrelid",
                    table,
                    "adnum",
                    number,
                    "adbin",
                    column.defaultValue());
        }
        boolean limited = type.precision() >= 0;
        Integer precision = type.isInteger()
                ? Integer.valueOf(8 * type.size())
                : type.is(Kind.NUMERIC) && limited ? Integer.valueOf(type.precision()) : null;
        addStandard(
                "columns",
                relation,
                "column_name",
                column.name(),
                "ordinal_position",
                number,
                "column_default",
                column.defaultValue(),
                "is_nullable",
                column.nullable() ? "YES" : "NO",
                "data_type",
                type.array() ? "ARRAY" : type.unconstrained().sqlName(),
                "character_maximum_length",
                type.is(Kind.VARCHAR) && limited ? type.precision() : null,
                "numeric_precision",
                precision,
                "numeric_scale",
                precision == null ? null : type.scale(),
                "udt_name",
                typeName(type));
    }

    private void addPrimaryKey(Relation relation, long table, List<Long> key) {
        String name = relation.name().name() + "_pkey";
        String columns = "(" + String.join(", ", Exprs.map(relation.primaryKey(), Identifiers::quote)) + ")";
        long index = addClass(new RelationName(relation.name().schema(), name), "i", key.size(), false);
        long constraint = newOid("constraint", names.get(index));
        definitions.put(
                index,
                "CREATE UNIQUE INDEX " + Identifiers.quote(name) + " ON " + names.get(table) + " USING btree "
                        + columns);
        definitions.put(constraint, "PRIMARY KEY " + columns);
        add(
                "pg_index",
                "indexrelid",
                index,
                "indrelid",
                table,
                "indnatts",
                key.size(),
                "indnkeyatts",
                key.size(),
                "indisunique",
                true,
                "indisprimary",
                true,
                "indisvalid",
                true,
                "indkey",
                key,
                "indoption",
                Collections.nCopies(key.size(), 0L));
        add(
                "pg_constraint",
                "oid",
                constraint,
                "conname",
                name,
                "connamespace",
                schema(relation.name().schema()),
                "contype",
                "p",
                "convalidated",
                true,
                "conrelid",
                table,
                "conindid",
                index,
                "conkey",
                key);
        addStandard("table_constraints", relation, "constraint_name", name, "constraint_type", "PRIMARY KEY");
        for (int i = 0; i < key.size(); i++) {
            addStandard(
                    "key_column_usage",
                    relation,
                    "constraint_name",
                    name,
                    "column_name",
                    relation.primaryKey().get(i),
                    "ordinal_position",
                    i + 1);
        }
    }
}
