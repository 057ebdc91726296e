package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.SchemaCopy.Difference;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Finds what no copy carries, unless the user has put it into the target. */
final class UncopiedObjects {
    private static final String LARGE_OBJECTS =
            "SELECT count(*) || ':' || sum(oid::bigint) FROM pg_largeobject_metadata HAVING count(*) > 0";
    private static final String USER_MAPPINGS =
            "SELECT 'user mapping for ' || usename || ' on server ' || srvname FROM pg_user_mappings ORDER BY 1";

    /** The statements that have changed the privileges which initdb gave to built-in objects. */
    private static final String BUILT_IN_PRIVILEGES = """
        SELECT format(CASE WHEN sum(change) > 0 THEN 'GRANT %s ON %s TO %s' ELSE 'REVOKE %s ON %s FROM %s' END,
          privilege_type, name, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
        FROM (SELECT tableoid, oid, pronamespace, 'FUNCTION ' || oid::regprocedure, proacl, acldefault('f', proowner) FROM pg_proc WHERE proacl IS NOT NULL
            UNION ALL SELECT tableoid, oid, relnamespace, oid::regclass::text, relacl, acldefault('r', relowner) FROM pg_class WHERE relacl IS NOT NULL
          ) o(catalog, id, namespace, name, acl, usual) LEFT JOIN pg_init_privs ON (classoid, objoid, objsubid) = (catalog, id, 0),
          LATERAL (SELECT 1 AS change, * FROM aclexplode(nullif(acl, '{}')) UNION ALL SELECT -1, * FROM aclexplode(coalesce(initprivs, usual))) e
        WHERE namespace = 'pg_catalog'::regnamespace AND id < 16384 AND (grantee = 0 OR pg_get_userbyid(grantee) = ANY (?::name[]))
        GROUP BY name, grantee, privilege_type HAVING sum(change) <> 0 ORDER BY 1
        """;

    private static final String ROUTINES =
            "SELECT oid::regprocedure::text, lower(prosrc) FROM pg_proc WHERE oid >= 16384 AND prosrc ~* 'system_user' ORDER BY 1";

    private final Sql source;
    private final Sql target;
    private final List<Difference> found = new ArrayList<>();

    private UncopiedObjects(Sql source, Sql target) {
        this.source = source;
        this.target = target;
    }

    static List<Difference> find(Sql source, Sql target, Rules rules) throws SQLException {
        return DdlSession.read(
                target,
                () -> new UncopiedObjects(source, target).find(rules.tables().isEmpty()));
    }

    private List<Difference> find(boolean wholeDatabase) throws SQLException {
        DatabaseSettings settings = new DatabaseSettings(source);
        DatabaseSettings others = new DatabaseSettings(target);
        found.addAll(settings.missingIn(others));
        if (!onlyInSource(LARGE_OBJECTS).isEmpty()) {
            add(
                    "the data of large objects",
                    "copy it with pg_dump --data-only --blobs --exclude-schema='*' when the writers have stopped");
        }
        if (wholeDatabase) {
            found.addAll(settings.privilegesMissingIn(others));
            onlyInSource(USER_MAPPINGS)
                    .forEach(mapping -> add(mapping, "it may hold a password; create it in the target"));
            onlyInSource(BUILT_IN_PRIVILEGES, (Object) settings.rolesSharedWith(others))
                    .forEach(statement -> add("a privilege on a built-in object", "in the target, run " + statement));
        }
        if (DdlSession.majorVersion(source) < 16 && DdlSession.majorVersion(target) >= 16) {
            source.each(ROUTINES, row -> {
                if (!Keywords.quote(row.getString(2)).equals(row.getString(2))) {
                    add(
                            "the meaning of routine " + row.getString(1),
                            "system_user is a keyword in the target; put it in double quotes in the source's routine");
                }
            });
        }
        return found;
    }

    private List<String> onlyInSource(String query, Object... parameters) throws SQLException {
        List<String> values = source.texts(query, parameters);
        if (!values.isEmpty()) {
            values.removeAll(target.texts(query, parameters));
        }
        return values;
    }

    private void add(String object, String fix) {
        found.add(DatabaseSettings.notCopied(object, fix));
    }
}
