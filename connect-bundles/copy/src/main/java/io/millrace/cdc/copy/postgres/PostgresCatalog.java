package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.plan.Dependency;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.SourceTable.Constraint;
import io.millrace.cdc.copy.postgres.schema.Keywords;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads table definitions with a fixed number of queries, however many tables there are. */
final class PostgresCatalog {

    static final String USER_SCHEMAS =
            "n.nspname !~ '^pg_' AND n.nspname NOT IN ('information_schema', 'millrace_copy', 'millrace_dropped')";
    static final String SEQUENCE_OPTIONS =
            "' INCREMENT BY ' || s.seqincrement || ' MINVALUE ' || s.seqmin || ' MAXVALUE ' || s.seqmax || ' START"
                    + " WITH ' || s.seqstart || ' CACHE ' || s.seqcache || CASE WHEN s.seqcycle THEN ' CYCLE' ELSE '' END";

    private static final String COPIED = "c.relkind IN ('r', 'p') AND " + USER_SCHEMAS
            + " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')";
    private static final String STORAGE = """
        SELECT c.oid, c.relfilenode, pg_get_expr(c.relpartbound, c.oid), CASE WHEN c.relkind = 'p' THEN pg_get_partkeydef(c.oid) END,
          (SELECT r.oid::bigint | (%s << 32) FROM pg_publication_rel r JOIN pg_publication p ON p.oid = r.prpubid WHERE r.prrelid = c.oid AND p.pubname = ?)
        FROM pg_class c WHERE %s\
        """;
    private static final String IDENTITIES = """
        SELECT c.oid, p.refobjsubid, %s FROM pg_class c JOIN pg_depend p ON p.refobjid = c.oid JOIN pg_sequence s ON s.seqrelid = p.objid
        WHERE %s AND p.refclassid = 'pg_class'::regclass AND p.deptype = 'i' AND NOT c.relispartition\
        """;
    private static final String SEQUENCES = """
        SELECT c.oid, n.nspname, s.seqrelid::regclass::text, ' AS ' || format_type(s.seqtypid, NULL) || %s
        FROM pg_class c JOIN pg_attrdef a ON a.adrelid = c.oid JOIN pg_depend d ON d.classid = 'pg_attrdef'::regclass AND d.objid = a.oid
          JOIN pg_sequence s ON d.refclassid = 'pg_class'::regclass AND s.seqrelid = d.refobjid JOIN pg_class q ON q.oid = s.seqrelid
          JOIN pg_namespace n ON n.oid = q.relnamespace
        WHERE %s ORDER BY 3\
        """;
    private static final String CONSTRAINTS = """
        SELECT c.oid, k.conname, k.contype, pg_get_constraintdef(k.oid),
          ARRAY(SELECT a.attname::text FROM unnest(k.conkey) WITH ORDINALITY u(number, place)
            JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = u.number ORDER BY u.place),
          n.nspname, r.relname,
          ARRAY(SELECT a.attname::text FROM unnest(k.confkey) WITH ORDINALITY u(number, place)
            JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum = u.number ORDER BY u.place)
        FROM pg_class c JOIN pg_constraint k ON k.conrelid = c.oid LEFT JOIN pg_class r ON r.oid = k.confrelid LEFT JOIN pg_namespace n ON n.oid = r.relnamespace
        WHERE %s AND (k.contype = 'c' OR k.contype = 'f' AND k.conparentid = 0
          OR k.contype = 'n' AND (NOT k.convalidated OR k.connoinherit OR k.coninhcount > 0 OR c.relkind = 'p' OR c.oid IN (SELECT inhparent FROM pg_inherits))) ORDER BY 2\
        """;
    private static final Pattern FOREIGN_KEY_OPTIONS =
            Pattern.compile("\\) ((?:MATCH|ON UPDATE|ON DELETE|DEFERRABLE|NOT VALID|NOT ENFORCED)\\b.*)$");

    /** What a copy needs of a table beyond {@link PostgresTable}. */
    private static final class Draft {
        final List<Constraint> constraints = new ArrayList<>();
        final List<SourceTable.ForeignKey> foreignKeys = new ArrayList<>();
        final List<Dependency> sequences = new ArrayList<>();
        final Map<Integer, String> identityOptions = new HashMap<>();
        final Map<String, Long> versions = new HashMap<>();
        String bound;
        String partitionKey;
        long file;
        long publication;
    }

    private final Sql sql;
    private final String filter;
    private final Map<String, Draft> drafts = new HashMap<>();

    private PostgresCatalog(Sql sql, String tableId) {
        this.sql = sql;
        this.filter = tableId == null
                ? "c.relkind IN ('r', 'p') AND c.oid >= 16384 AND c.relpersistence <> 't'"
                : "c.oid = " + Long.parseLong(tableId);
    }

    /**
     * @param tableId null for all tables
     * @param assumeFull whether a table without a usable key is described as if it had REPLICA IDENTITY FULL
     */
    static List<SourceTable> read(Sql sql, String publication, String tableId, boolean assumeFull) throws SQLException {
        PostgresCatalog catalog = new PostgresCatalog(sql, tableId);
        PostgresTables found = PostgresTables.read(sql, true, COPIED + " AND " + catalog.filter);
        catalog.readStorage(publication);
        catalog.readConstraints();
        PostgresTypes types = new PostgresTypes(sql);
        List<SourceTable> tables = new ArrayList<>();
        for (PostgresTable table : found.all().values()) {
            tables.add(catalog.table(table, types, assumeFull));
        }
        return tables;
    }

    static List<TableName> ancestors(Sql sql, String tableId) throws SQLException {
        return PostgresTables.withOid(sql, Long.parseLong(tableId))
                .map(PostgresTable::ancestors)
                .orElse(List.of());
    }

    static List<Dependency> sequence(String schema, String name, String options) {
        return List.of(
                Dependency.schema(schema),
                new Dependency(
                        Dependency.Kind.SEQUENCE, name, "CREATE SEQUENCE IF NOT EXISTS " + name + options, List.of()));
    }

    private Draft draft(ResultSet row) throws SQLException {
        return drafts.computeIfAbsent(row.getString(1), _ -> new Draft());
    }

    private void readStorage(String publication) throws SQLException {
        Sql.Visitor storage = row -> {
            Draft draft = draft(row);
            draft.file = row.getLong(2);
            draft.bound = row.getString(3);
            draft.partitionKey = Keywords.quote(row.getString(4));
            draft.publication = row.getLong(5);
        };
        sql.each(STORAGE.formatted(CopyPublication.VERSION, filter), storage, publication);
        sql.each(
                IDENTITIES.formatted(SEQUENCE_OPTIONS, filter),
                row -> draft(row).identityOptions.put(row.getInt(2), row.getString(3)));
        sql.each(
                "SELECT c.oid, attnum, a.xmin::text::bigint FROM pg_class c JOIN pg_attribute a ON attrelid = c.oid WHERE attnum > 0 AND "
                        + filter,
                row -> draft(row).versions.put(row.getString(2), row.getLong(3)));
        sql.each(
                SEQUENCES.formatted(SEQUENCE_OPTIONS, filter),
                row -> draft(row).sequences.addAll(sequence(row.getString(2), row.getString(3), row.getString(4))));
    }

    private void readConstraints() throws SQLException {
        sql.each(CONSTRAINTS.formatted(filter), row -> {
            String definition = String.valueOf(row.getString(4));
            if (row.getString(3).equals("n")) {
                draft(row)
                        .constraints
                        .add(new Constraint(
                                row.getString(2), Constraint.Kind.NOT_NULL, Sql.array(row, 5), false, definition));
            } else if (row.getString(3).equals("c")) {
                draft(row)
                        .constraints
                        .add(new Constraint(
                                row.getString(2),
                                Constraint.Kind.OTHER_CONSTRAINT,
                                Sql.array(row, 5),
                                false,
                                Keywords.quote(row.getString(4))));
            } else {
                Matcher options = FOREIGN_KEY_OPTIONS.matcher(definition);
                boolean temporal = definition.replaceAll("\"[^\"]*\"", "").contains(", PERIOD ");
                draft(row)
                        .foreignKeys
                        .add(new SourceTable.ForeignKey(
                                row.getString(2),
                                Sql.array(row, 5),
                                new TableName(row.getString(6), row.getString(7)),
                                Sql.array(row, 8),
                                (temporal ? SourceTable.ForeignKey.PERIOD : "")
                                        + (options.find() ? options.group(1) : "")));
            }
        });
    }

    private SourceTable table(PostgresTable table, PostgresTypes types, boolean assumeFull) throws SQLException {
        Draft draft = drafts.getOrDefault(Long.toString(table.oid()), new Draft());
        List<SourceTable.Column> columns = new ArrayList<>();
        Set<Dependency> dependencies = new LinkedHashSet<>();
        long columnsVersion = 0;
        for (PostgresTable.Column column : table.columns()) {
            boolean notNull = column.notNull()
                    && draft.constraints.stream()
                            .noneMatch(constraint -> constraint.allowsSomeNulls()
                                    && constraint.columns().contains(column.name()));
            columns.add(column(column, notNull, draft.identityOptions.get(column.number())));
            dependencies.addAll(types.dependencies(column.type().oid()));
            columnsVersion += column.version();
        }
        dependencies.addAll(draft.sequences);
        Stream<Constraint> indexes =
                table.indexes().stream().filter(PostgresTable.Index::valid).map(PostgresCatalog::index);
        List<String> key = key(table);
        boolean full = table.hasFullIdentity() || (assumeFull && key.isEmpty());
        return new SourceTable(
                Long.toString(table.oid()),
                table.name(),
                columns,
                key,
                table.columnNames(column -> column.generated().isEmpty() && (full || key.contains(column.name()))),
                Stream.concat(indexes, draft.constraints.stream()).toList(),
                draft.foreignKeys,
                List.copyOf(dependencies),
                new SourceTable.Lineage(table.parents(), table.ancestors(), draft.bound, draft.partitionKey),
                new SourceTable.Storage(draft.file, columnsVersion, draft.publication, draft.versions),
                table.partitioned() ? null : problem(table, full));
    }

    /** A copy carries no generated values, so they cannot identify a row. */
    static List<String> key(PostgresTable table) {
        List<String> key = table.identityKey();
        return table.columnNames(column -> column.generated().isEmpty()).containsAll(key) ? key : List.of();
    }

    private static SourceTable.Column column(PostgresTable.Column column, boolean notNull, String identityOptions) {
        PostgresTable.Type type = column.type();
        boolean generated = !column.generated().isEmpty();
        String storage = column.generated().equals("s") ? "STORED" : "VIRTUAL";
        String when = column.identity().equals("a") ? "ALWAYS" : "BY DEFAULT";
        return new SourceTable.Column(
                Integer.toString(column.number()),
                column.name(),
                type.sql(),
                type.builtIn() ? type.name() : "",
                generated ? null : type.oid() + ":" + type.modifier(),
                column.collation(),
                notNull,
                generated ? null : column.expression(),
                generated ? "GENERATED ALWAYS AS (" + Keywords.quote(column.expression()) + ") " + storage : null,
                identityOptions == null ? null : "GENERATED " + when + " AS IDENTITY (" + identityOptions + ")");
    }

    private static Constraint index(PostgresTable.Index index) {
        Constraint.Kind kind = switch (index.constraint()) {
            case "p" -> Constraint.Kind.PRIMARY_KEY;
            case "u" -> Constraint.Kind.UNIQUE;
            case "x" -> Constraint.Kind.OTHER_CONSTRAINT;
            default -> index.unique() ? Constraint.Kind.UNIQUE_INDEX : Constraint.Kind.INDEX;
        };
        boolean plain = index.simple() && index.btree() && kind != Constraint.Kind.OTHER_CONSTRAINT;
        List<String> columns = plain
                ? index.columns()
                : Stream.concat(index.columns().stream(), index.mentioned().stream())
                        .distinct()
                        .toList();
        return new Constraint(
                index.name(), kind, columns, plain && index.immediate(), Keywords.quote(index.definition()));
    }

    private static String problem(PostgresTable table, boolean full) {
        String quoted = Engine.POSTGRESQL.quote(table.name());
        if (!table.logged()) {
            return "it is unlogged; run ALTER TABLE " + quoted + " SET LOGGED, or exclude it";
        } else if ((full || key(table).isEmpty()) && table.fullIdentityProblem().isPresent()) {
            return table.fullIdentityProblem().get() + ", or exclude the table";
        } else if (!full && key(table).isEmpty()) {
            return (table.hasDeferrableKey()
                            ? "its primary key is deferrable"
                            : "it has no primary key or replica identity")
                    + ", so the WAL does not identify changed rows; run ALTER TABLE " + quoted
                    + " REPLICA IDENTITY FULL, use --set-replica-identity, or exclude it";
        } else if (!table.access().readable() || !table.access().reachable()) {
            return "the user may not read it; grant SELECT on it and USAGE on its schema";
        } else if (!table.access().owned()) {
            return "only its owner can publish it; grant the owner's role to the user";
        }
        return table.access().filtered()
                ? "row-level security hides rows from the user; give the user BYPASSRLS, or exclude the table"
                : null;
    }
}
