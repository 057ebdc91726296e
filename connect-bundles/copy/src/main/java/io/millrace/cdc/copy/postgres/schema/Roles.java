package io.millrace.cdc.copy.postgres.schema;

import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** The roles of the target. A copy creates none, because they belong to the whole server. */
final class Roles {

    /** Whether the target's user has the privileges of each role. */
    private final Map<String, Boolean> usable = new HashMap<>();

    private final String user;
    private final boolean superuser;

    Roles(Sql target) throws SQLException {
        target.each(
                "SELECT rolname, pg_has_role(oid, 'USAGE') FROM pg_roles",
                row -> usable.put(row.getString(1), row.getBoolean(2)));
        user = target.text("SELECT quote_ident(current_user)");
        superuser = target.text("SHOW is_superuser").equals("on");
    }

    boolean isSuperuser() {
        return superuser;
    }

    static boolean isSuperuser(Sql sql, String role) throws SQLException {
        return sql.text("SELECT 1 FROM pg_roles WHERE rolname = ? AND rolsuper", role) != null;
    }

    /** Before PostgreSQL 15, initdb gave the schema public to the superuser, which no application relies on. */
    static boolean isStockOwner(Sql source, Property property) throws SQLException {
        return property.set().startsWith("ALTER SCHEMA \"public\" OWNER TO ") && isSuperuser(source, property.role());
    }

    /** Returns why the property cannot be set, with the fix; null if its role is no obstacle. */
    String obstacle(Property property) {
        if (property.role() == null) {
            return null;
        }
        String role = Engine.POSTGRESQL.quote(property.role());
        if (!usable.containsKey(property.role())) {
            return "the target has no role " + role + "; run CREATE ROLE " + role + " there";
        }
        // Otherwise the copy would lose its access to the object.
        return property.name().equals("owner") && !usable.get(property.role())
                ? "the target's user is no member of the role " + role + "; run GRANT " + role + " TO " + user
                        + " there"
                : null;
    }
}
