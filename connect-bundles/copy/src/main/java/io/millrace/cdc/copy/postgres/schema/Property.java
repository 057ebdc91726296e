package io.millrace.cdc.copy.postgres.schema;

import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.List;

/**
 * Something that can be altered about an existing object, such as its owner, a privilege or a storage parameter. A dump
 * cannot supply these: it has most of them inside CREATE TABLE, and no statement that takes one back.
 *
 * @param object the position of the object among those that were read
 * @param column null unless it is a property of a column
 * @param reset  restores the default; null if there is none
 * @param role   null unless the statement names one
 * @param effect how it would disturb the copy: {@code restricts} a user who is no superuser, {@code binds} the table's
 *     columns, or a value of {@code tgenabled}; null if it does not
 */
record Property(int object, String column, String name, String set, String reset, String role, String effect) {

    /** Lists only values other than the default, in an order in which they can be set. */
    private static final String QUERY = """
        WITH o AS MATERIALIZED (SELECT * FROM unnest(?::oid[], ?::oid[], ?::text[], ?::text[], ?::text[])
          WITH ORDINALITY given(classid, oid, ref, ident, tab, place) JOIN {rows} r USING (classid, oid)),
        c AS MATERIALIZED (SELECT place, ref, ident, tab, c.* FROM o JOIN pg_class c ON (c.tableoid, c.oid) = (o.classid, o.oid)),
        a AS MATERIALIZED (SELECT place, ident, relkind, relowner, relispartition, format('ALTER TABLE ONLY %s ALTER %I ', ident, attname) AS head,
            attrelid, attname, attnum, attacl, attoptions, attstattarget, attstorage, atttypid, attislocal, {compression}::text AS compression
          FROM c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped WHERE relkind <> 'S'),
        acls(place, col, member, target, owner, acl, initial, lists_public) AS (
          SELECT place, NULL::name, '', ' ON ' || CASE acl_kind WHEN 'r' THEN 'TABLE ' || ident WHEN 'f' THEN 'ROUTINE ' || ident WHEN 'S' THEN 'FOREIGN ' || ref ELSE ref END,
            owner, coalesce(acl, initial), initial || CASE WHEN explicit THEN ARRAY[makeaclitem(0, owner, 'USAGE', false), makeaclitem(0, owner, 'CREATE', false)] END,
            explicit OR EXISTS (SELECT FROM pg_proc p WHERE (p.tableoid, p.oid) = (o.classid, o.oid) AND prosecdef)
          FROM o, acldefault(acl_kind::"char", owner) initial, LATERAL (SELECT ref = 'SCHEMA "public"' AS explicit) e WHERE acl IS NOT NULL OR acl_kind = 'f'
          UNION ALL SELECT place, attname, '', format(' (%I) ON TABLE %s', attname, ident), relowner, attacl, NULL, false FROM a WHERE attacl IS NOT NULL
          UNION ALL SELECT place, NULL, ' on ' || i.identity, CASE m.acl_kind WHEN 'f' THEN ' ON ROUTINE ' WHEN 'n' THEN ' ON SCHEMA ' ELSE ' ON ' END || i.identity, m.owner, m.acl,
            coalesce((SELECT initprivs FROM pg_init_privs WHERE (classoid, objoid, objsubid) = (m.classid, m.oid, 0)), acldefault(m.acl_kind::"char", m.owner)), false
          FROM o JOIN pg_depend d ON (refclassid, refobjid, deptype) = (o.classid, o.oid, 'e') JOIN {rows} m ON (m.classid, m.oid) = (d.classid, d.objid),
            pg_identify_object(m.classid, m.oid, 0) i WHERE m.acl IS NOT NULL AND m.acl_kind IN ('r', 's', 'f', 'n'))
        SELECT * FROM (
        SELECT CASE acl_kind WHEN 'n' THEN 0 WHEN 's' THEN 2 ELSE 1 END::bigint, place, NULL::name, 'owner', format('ALTER %s OWNER TO %s', ref, owner::regrole), NULL::text,
          pg_get_userbyid(owner), NULL::text FROM o WHERE owner > 0 AND ref !~ '^INDEX'
        UNION ALL SELECT 3, place, NULL, 'definition', format('ALTER %s AS %s INCREMENT %s MINVALUE %s MAXVALUE %s START %s CACHE %s %s RESTART', ref, seqtypid::regtype,
          seqincrement, seqmin, seqmax, seqstart, seqcache, CASE WHEN seqcycle THEN 'CYCLE' ELSE 'NO CYCLE' END), NULL, NULL, NULL FROM c JOIN pg_sequence ON seqrelid = c.oid
        UNION ALL SELECT 3, place, NULL, 'logging', 'ALTER ' || ref || ' SET UNLOGGED', 'ALTER ' || ref || ' SET LOGGED', NULL, NULL FROM c WHERE relpersistence = 'u' AND relkind IN ('r', 'S')
        UNION ALL SELECT 3, c.place, NULL, 'owning column', format('ALTER %s OWNED BY %s.%I', ref, tab, attname), 'ALTER ' || ref || ' OWNED BY NONE', NULL, NULL
          FROM c JOIN pg_depend ON (classid, objid, deptype) = (1259, c.oid, 'a') JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid) WHERE relkind = 'S' AND tab IS NOT NULL
        UNION ALL SELECT 4, place, NULL, 'parameter ' || option_name, format('ALTER %s SET (%s = %L)', ref, option_name, option_value), format('ALTER %s RESET (%s)', ref, option_name), NULL, NULL
          FROM c, pg_options_to_table(reloptions || ARRAY(SELECT 'toast.' || unnest(reloptions) FROM pg_class WHERE oid = c.reltoastrelid)) WHERE relkind IN ('r', 'i')
        UNION ALL SELECT 3, place, NULL, name, 'ALTER TABLE ' || ident || ' ' || set, 'ALTER TABLE ' || ident || ' ' || reset, NULL, effect FROM c, LATERAL (VALUES
          ('row security', CASE WHEN relrowsecurity THEN 'ENABLE ROW LEVEL SECURITY' END, 'DISABLE ROW LEVEL SECURITY', NULL),
          ('forced row security', CASE WHEN relforcerowsecurity THEN 'FORCE ROW LEVEL SECURITY' END, 'NO FORCE ROW LEVEL SECURITY', 'restricts'),
          ('replica identity', 'REPLICA IDENTITY ' || CASE WHEN relkind NOT IN ('r', 'p') THEN NULL WHEN relreplident = 'f' THEN 'FULL' WHEN relreplident = 'n' THEN 'NOTHING' END, 'REPLICA IDENTITY DEFAULT', NULL),
          ('tablespace', (SELECT format('SET TABLESPACE %I', spcname) FROM pg_tablespace WHERE oid = reltablespace), NULL, NULL),
          ('access method', (SELECT format('SET ACCESS METHOD %I', amname) FROM pg_am WHERE oid = relam AND amtype = 't' AND amname <> 'heap'), 'SET ACCESS METHOD heap', NULL),
          ('row type', 'OF ' || nullif(reloftype, 0)::regtype, 'NOT OF', 'binds')) v(name, set, reset, effect) WHERE set IS NOT NULL
        UNION ALL SELECT 4, place, NULL, name, concat('ALTER TABLE ', tab, set, quote_ident((parse_ident(ident))[2])), 'ALTER TABLE ' || tab || reset, NULL, NULL
          FROM c JOIN pg_index ON indexrelid = c.oid, LATERAL (VALUES (indisclustered, 'clustering', ' CLUSTER ON ', ' SET WITHOUT CLUSTER'),
            (indisreplident, 'replica identity', ' REPLICA IDENTITY USING INDEX ', ' REPLICA IDENTITY DEFAULT')) v(used, name, set, reset) WHERE used
        UNION ALL SELECT 3, c.place, NULL, 'attachment', format('ALTER TABLE %s ATTACH PARTITION %s %s', inhparent::regclass, ident, pg_get_expr(relpartbound, oid)),
          format('ALTER TABLE %s DETACH PARTITION %s', inhparent::regclass, ident), NULL, 'binds' FROM c JOIN pg_inherits ON inhrelid = oid WHERE relkind = 'f' AND relispartition
        UNION ALL SELECT 3, place, attname, name, head || set, head || reset, NULL, NULL FROM a JOIN pg_type t ON t.oid = atttypid, LATERAL (VALUES
          ('statistics target', 'SET STATISTICS ' || nullif(attstattarget, -1), 'SET STATISTICS -1'),
          ('storage', 'SET STORAGE ' || ('{PLAIN,EXTERNAL,MAIN,EXTENDED}'::text[])[strpos('pemx', nullif(attstorage, typstorage)::text)],
            'SET STORAGE ' || ('{PLAIN,EXTERNAL,MAIN,EXTENDED}'::text[])[strpos('pemx', typstorage::text)]),
          ('compression', 'SET COMPRESSION ' || CASE compression WHEN 'p' THEN 'pglz' WHEN 'l' THEN 'lz4' END, 'SET COMPRESSION DEFAULT')
          UNION ALL SELECT 'parameter ' || option_name, format('SET (%s = %L)', option_name, option_value), format('RESET (%s)', option_name) FROM pg_options_to_table(attoptions)
            WHERE option_name <> 'pg_attver' /* the server's own version of the column */
          ) v(name, set, reset) WHERE set IS NOT NULL AND (relkind IN ('r', 'p') OR name = 'statistics target')
        UNION ALL SELECT 3, place, attname, 'inheritance', format('UPDATE pg_attribute SET attislocal = false WHERE attrelid = %L::regclass AND attname = %L AND attinhcount > 0', ident, attname),
          NULL, NULL, 'binds' FROM a WHERE NOT attislocal AND NOT relispartition
        UNION ALL SELECT 3, o.place, NULL, 'inheritance', format('UPDATE pg_constraint SET conislocal = false WHERE conrelid = %L::regclass AND conname = %L AND coninhcount > 0', o.tab, conname),
          NULL, NULL, 'binds' FROM o JOIN pg_constraint k ON (k.tableoid, k.oid) = (o.classid, o.oid) JOIN pg_class r ON r.oid = conrelid WHERE NOT conislocal AND NOT relispartition
        UNION ALL SELECT 3, place, NULL, 'state', format('ALTER TABLE ONLY %s %s %s', tab, ('{ENABLE,DISABLE,ENABLE REPLICA,ENABLE ALWAYS}'::text[])[strpos('ODRA', state)], part), NULL, NULL, state
          FROM o JOIN (SELECT tableoid, oid, format('TRIGGER %I', tgname), tgenabled::text FROM pg_trigger
            UNION ALL SELECT tableoid, oid, format('RULE %I', rulename), ev_enabled::text FROM pg_rewrite) t(classid, oid, part, state) USING (classid, oid) WHERE tab IS NOT NULL
        UNION ALL SELECT 3, place, col, name, format('COMMENT ON %s IS %L', target, description), format('COMMENT ON %s IS NULL', target), NULL, NULL
          FROM (SELECT place, NULL::name, 'comment', ref, classid, oid, 0 FROM o
            UNION ALL SELECT place, attname, 'comment', format('COLUMN %s.%I', ident, attname), 1259, attrelid, attnum FROM a
            UNION ALL SELECT place, attname, 'comment', format('COLUMN %s.%I', ident, attname), 1259, attrelid, attnum
              FROM o JOIN pg_type t ON (t.tableoid, t.oid) = (o.classid, o.oid) JOIN pg_attribute ON attrelid = typrelid
            UNION ALL SELECT place, NULL, 'comment of constraint ' || conname, format('CONSTRAINT %I ON DOMAIN %s', conname, ident), k.tableoid, k.oid, 0
              FROM o JOIN pg_constraint k ON acl_kind = 'T' AND contypid = o.oid) t(place, col, name, target, classoid, objoid, objsubid)
          JOIN pg_description USING (classoid, objoid, objsubid)
        UNION ALL SELECT 10 + coalesce(held, 0), place, col, privilege_type || ' privilege' || member || ' for ' || coalesce(role, 'PUBLIC'),
          CASE WHEN held IS NULL THEN take WHEN grantable THEN give || ' WITH GRANT OPTION' ELSE give || '; REVOKE GRANT OPTION FOR' || substr(take, 7) END,
          CASE WHEN usual THEN give ELSE take END, role, CASE WHEN grantee = owner THEN 'restricts' END
          FROM acls, LATERAL (SELECT grantee, privilege_type, min(ordinality) AS held, bool_or(is_grantable) AS grantable, bool_or(ordinality IS NULL) AS usual
              FROM (SELECT * FROM aclexplode(nullif(acl, '{}')) WITH ORDINALITY UNION ALL SELECT *, NULL FROM aclexplode(nullif(initial, '{}'))) e GROUP BY 1, 2) p,
            LATERAL (SELECT pg_get_userbyid(nullif(grantee, 0)) AS role) r,
            concat('GRANT ', privilege_type, target, ' TO ', coalesce(quote_ident(role), 'PUBLIC')) give,
            concat('REVOKE ', privilege_type, target, ' FROM ', coalesce(quote_ident(role), 'PUBLIC'), ' CASCADE') take
          WHERE held IS NULL OR NOT usual OR lists_public AND grantee = 0
        UNION ALL SELECT 1000000, place, NULL, 'name', format('ALTER %s RENAME TO %I', ref, relname), NULL, NULL, NULL
          FROM c JOIN pg_depend ON (classid, objid, deptype) = (1259, c.oid, 'i') WHERE relkind = 'S'
        UNION ALL SELECT 1000000, place, NULL, 'name', format('ALTER TABLE %s RENAME %s TO %I', tab, left(ref, -length(' on ' || tab)), conname), NULL, NULL, NULL
          FROM o JOIN pg_constraint k ON (k.tableoid, k.oid) = (o.classid, o.oid) WHERE contype = 'n'
        ) properties(rank) ORDER BY rank, row_number() OVER ()
        """;

    /**
     * Reads the properties of either database's objects, as statements for the target.
     *
     * @param inTarget the counterpart of each object
     * @param tables   the target's name of the table that each object belongs to, or null
     */
    static List<Property> read(Sql sql, List<CatalogObject> objects, List<CatalogObject> inTarget, String[] tables)
            throws SQLException {
        String query = QUERY.replace("{rows}", Inventory.rows(sql))
                .replace("{compression}", DdlSession.majorVersion(sql) >= 14 ? "attcompression" : "''");
        return DdlSession.read(sql, () -> {
            sql.execute("SET LOCAL quote_all_identifiers = on");
            return sql.list(
                    query,
                    row -> new Property(
                            row.getInt(2) - 1,
                            row.getString(3),
                            row.getString(4),
                            row.getString(5),
                            row.getString(6),
                            row.getString(7),
                            row.getString(8)),
                    objects.stream().mapToLong(CatalogObject::catalog).toArray(),
                    objects.stream().mapToLong(CatalogObject::oid).toArray(),
                    inTarget.stream().map(CatalogObject::reference).toArray(String[]::new),
                    inTarget.stream().map(CatalogObject::identity).toArray(String[]::new),
                    tables);
        });
    }
}
