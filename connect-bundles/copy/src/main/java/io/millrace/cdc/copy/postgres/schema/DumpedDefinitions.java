package io.millrace.cdc.copy.postgres.schema;

import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The statements that create a source's objects. It runs pg_dump at most once, and only if an object needs it. */
final class DumpedDefinitions {

    /** pg_dump locks each table that it dumps, which takes the privilege to read it. */
    private static final String UNREADABLE = """
        SELECT nspname, CASE WHEN has_schema_privilege(n.oid, 'USAGE') THEN relname END
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'p') AND c.oid >= 16384 AND NOT (has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'))
        GROUP BY 1, 2
        """;

    private final PgDump program;
    private final Sql source;
    private final Inventory inventory;
    private final boolean withRelations;
    private Map<String, String> statements;
    private String failure = "pg_dump does not list it";

    /** @param withRelations false to lock no table of the source */
    DumpedDefinitions(PgDump program, Sql source, Inventory inventory, boolean withRelations) {
        this.program = program;
        this.source = source;
        this.inventory = inventory;
        this.withRelations = withRelations;
    }

    /** @return null for the reason that {@link #failure} gives */
    String of(CatalogObject object) throws SQLException {
        if (object.statement() != null) {
            return object.statement();
        } else if (statements == null) {
            dump();
        }
        return statements.get(object.id());
    }

    String failure() {
        return failure;
    }

    private void dump() throws SQLException {
        statements = new HashMap<>();
        List<String> excluded = !withRelations
                ? List.of("*.*")
                : source.list(
                        UNREADABLE,
                        row -> Engine.POSTGRESQL.quote(row.getString(1)) + "."
                                + (row.getString(2) == null ? "*" : Engine.POSTGRESQL.quote(row.getString(2))));
        try {
            for (DumpArchive.Item item : program.run(DdlSession.majorVersion(source), excluded)) {
                CatalogObject object = inventory.containing(item.id());
                // A base type's input function creates its shell.
                if (object != null && !object.implicit() && !item.kind().equals("SHELL TYPE")) {
                    statements.merge(object.id(), ColumnVersions.remove(item), String::concat);
                }
            }
        } catch (IOException e) {
            failure = e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("the copy is stopping", "08003", e);
        }
    }
}
