package io.millrace.sql.bind;

import io.millrace.sql.function.SessionInfo;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlState;
import java.util.List;

/** Supplies the schema where a statement names an object without one. */
record ObjectNames(SessionInfo session) {

    /** A name that starts with pg_ could be hidden by a system catalog. */
    RelationName toCreate(RelationName written) {
        RelationName name = written.schema() != null ? written : new RelationName(currentSchema(), written.name());
        if (name.isSystem() || name.name().startsWith("pg_") || name.name().equals("information_schema")) {
            throw SqlState.RESERVED_NAME.error("the name \"" + name + "\" is reserved for system catalogs");
        }
        return name;
    }

    /** A source from a database is a schema itself, so the search path does not place it in one. */
    RelationName toCreateAsSchema(RelationName written) {
        return toCreate(written.schema() != null ? written : RelationName.of(written.name()));
    }

    private String currentSchema() {
        return session.currentSchemas().stream()
                .filter(schema -> !schema.equals(SearchPath.CATALOG))
                .findFirst()
                .orElseThrow(() -> SqlState.INVALID_SCHEMA_NAME.error("no schema has been selected to create in; write"
                        + " the name as schema.name, which also creates the schema"));
    }

    /** If there is no such object, returns a name on the path for the backend to report. */
    RelationName existing(RelationName written) {
        if (written.schema() != null) {
            return written;
        }
        List<RelationName> candidates = session.searchPath()
                .candidates(written.name())
                .filter(name -> !name.isSystem())
                .toList();
        return candidates.stream()
                .filter(name -> candidates.size() == 1 || session.hasObject(name))
                .findFirst()
                .orElse(
                        candidates.isEmpty()
                                ? new RelationName(SearchPath.CATALOG, written.name())
                                : candidates.getFirst());
    }
}
