package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.plan.Dependency;
import io.millrace.cdc.copy.postgres.schema.Keywords;
import io.millrace.cdc.copy.postgres.schema.TypeChange;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.List;

/** Creates the schemas, extensions, types and sequences that a target's tables need. */
final class PostgresDependencies {

    private final Sql sql;

    PostgresDependencies(Sql sql) {
        this.sql = sql;
    }

    void create(List<Dependency> dependencies) throws SQLException {
        for (Dependency dependency : dependencies) {
            // IF NOT EXISTS would need the privilege to create the object.
            String lookup = switch (dependency.kind()) {
                case SCHEMA -> "to_regnamespace";
                case TYPE, ENUM -> "to_regtype";
                case SEQUENCE -> "to_regclass";
                case EXTENSION -> null;
            };
            if (lookup == null || sql.text("SELECT " + lookup + "(?)", dependency.name()) == null) {
                sql.execute(Keywords.quote(dependency.create()));
            } else if (dependency.kind() == Dependency.Kind.ENUM) {
                TypeChange.addLabels(sql, dependency.name(), dependency.labels());
            } else if (dependency.kind() == Dependency.Kind.TYPE
                    && dependency.create().startsWith("CREATE TYPE")) {
                requireSameDefinition(dependency);
            }
        }
    }

    /** A composite value is a list without names, so other attributes would silently get the wrong values. */
    private void requireSameDefinition(Dependency type) throws SQLException {
        sql.execute("SET LOCAL search_path = ''");
        List<Dependency> present =
                new PostgresTypes(sql).dependencies(Long.parseLong(sql.text("SELECT to_regtype(?)::oid", type.name())));
        sql.execute("SET LOCAL search_path TO DEFAULT");
        if (present.stream().noneMatch(found -> Keywords.areEqual(found.create(), type.create()))) {
            throw new SQLException(
                    "the target's type " + type.name() + " differs from the source's; change it to match "
                            + type.create(),
                    "42804");
        }
    }
}
