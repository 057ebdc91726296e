package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.SchemaCopy.Difference;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The properties of a PostgreSQL database that change an application's results, and that a schema dump lacks. */
public record DatabaseSettings(Sql sql) {
    /** A name with a dot belongs to an extension or to the application. */
    private static final String CHANGES_RESULTS =
            "search_path|role|timezone|datestyle|intervalstyle|lc_(monetary|numeric|time)|bytea_output|default_text_search_config|default_transaction_isolation|standard_conforming_strings|transform_null_equals|.*[.].*";

    private static final String SETTINGS = """
        SELECT lower(option_name) || coalesce(' of role ' || nullif(setrole, 0)::regrole, ''), option_value
        FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase, pg_options_to_table(setconfig)
        WHERE (datname = current_database() OR setdatabase = 0 AND (setrole = 0 OR pg_get_userbyid(setrole) = ANY (?::name[])))
          AND option_name ~* ('^(' || ? || ')$') ORDER BY setdatabase
        """;

    /** The columns for other providers than libc differ between versions. The encoding does not change the order. */
    private static final String COLLATION = """
        SELECT replace(replace(split_part(coalesce(j ->> 'datlocale', j ->> 'daticulocale', datcollate), '.', 1), 'POSIX', 'C'), '-', '_')
          || CASE WHEN j ->> 'datlocprovider' = 'i' THEN ' (ICU)' ELSE '' END
        FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()
        """;

    private static final String GRANTS = """
        SELECT rolname, privilege_type FROM pg_database, aclexplode(datacl) JOIN pg_roles r ON r.oid = grantee
        WHERE datname = current_database() AND grantee <> datdba AND rolname <> current_user ORDER BY 1, 2
        """;

    private static final String TIME_ZONE = "timezone";

    /**
     * Returns the time zone of a session that sets none. The driver always sets one, which hides the server's. If the
     * user may not read the configuration, that of the log stands in for it: initdb gives both the same value.
     */
    public String timeZone() throws SQLException {
        String zone = settings().get(TIME_ZONE);
        if (zone == null && sql.isTrue("SELECT has_function_privilege('pg_show_all_file_settings()', 'EXECUTE')")) {
            zone = sql.text(
                    "SELECT setting FROM pg_show_all_file_settings() WHERE lower(name) = 'timezone' ORDER BY seqno DESC");
        }
        return zone == null ? sql.text("SHOW log_timezone") : zone;
    }

    /** @param roles those whose settings for all databases count too */
    Map<String, String> settings(String... roles) throws SQLException {
        Map<String, String> settings = new TreeMap<>();
        sql.each(SETTINGS, row -> settings.put(row.getString(1), row.getString(2)), roles, CHANGES_RESULTS);
        return settings;
    }

    /** Returns those of this source that the target lacks. */
    List<Difference> missingIn(DatabaseSettings target) throws SQLException {
        List<Difference> missing = new ArrayList<>();
        String collation = sql.text(COLLATION);
        String otherCollation = target.sql.text(COLLATION);
        if (!collation.equals(otherCollation)) {
            missing.add(notCopied(
                    "the default collation " + collation,
                    "the target sorts text by " + otherCollation
                            + "; create the target database with the source's locale"));
        }
        String zone = timeZone();
        if (!rules(zone).equals(rules(target.timeZone()))) {
            missing.add(notCopied(
                    "the time zone",
                    "in the target, run ALTER DATABASE " + target.name() + " SET timezone = "
                            + Engine.POSTGRESQL.literal(zone)));
        }
        String[] roles = rolesSharedWith(target);
        Map<String, String> present = target.settings(roles);
        settings(roles).forEach((name, value) -> {
            if (!name.equals(TIME_ZONE) && !value.equals(present.get(name))) {
                // The value may be a secret.
                missing.add(notCopied(
                        "the setting " + name,
                        "give it the source's value with ALTER DATABASE or ALTER ROLE; psql's \\drds lists it"));
            }
        });
        return missing;
    }

    List<Difference> privilegesMissingIn(DatabaseSettings target) throws SQLException {
        List<String> fixes = new ArrayList<>();
        String open = "SELECT has_database_privilege('public', current_database(), 'CONNECT')";
        if (!sql.isTrue(open) && target.sql.isTrue(open)) {
            fixes.add("REVOKE CONNECT ON DATABASE " + target.name() + " FROM PUBLIC");
        }
        sql.each(GRANTS, row -> {
            if (target.sql.isTrue(
                    "SELECT NOT has_database_privilege(oid, current_database(), ?) FROM pg_roles WHERE rolname = ?",
                    row.getString(2),
                    row.getString(1))) {
                fixes.add("GRANT " + row.getString(2) + " ON DATABASE " + target.name() + " TO "
                        + Engine.POSTGRESQL.quote(row.getString(1)));
            }
        });
        return fixes.stream()
                .map(fix -> notCopied("a privilege on the database", "in the target, run " + fix))
                .toList();
    }

    String[] rolesSharedWith(DatabaseSettings other) throws SQLException {
        String query = "SELECT rolname FROM pg_roles WHERE oid >= 16384";
        return sql.texts(query).stream()
                .filter(Set.copyOf(other.sql.texts(query))::contains)
                .toArray(String[]::new);
    }

    private String name() throws SQLException {
        return sql.text("SELECT quote_ident(current_database())");
    }

    /** Returns equal values for two names of one zone, such as GMT and Etc/UTC. */
    private static Object rules(String zone) {
        return ZoneId.getAvailableZoneIds().stream()
                .filter(zone::equalsIgnoreCase)
                .findFirst()
                .<Object>map(id -> ZoneId.of(id).getRules())
                .orElse(zone);
    }

    static Difference notCopied(String object, String fix) {
        return new Difference(Difference.Kind.NOT_COPIED, object, fix, null);
    }
}
