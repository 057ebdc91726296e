package io.millrace.cdc.copy.postgres.schema;

/**
 * The catalog queries of the comparison. They are deliberately separate from those that copy, so that a mistake in one
 * shows up as a difference.
 */
final class FactQuery {

    /** Each object: address, type, identity, relation, and its kind and name as a part of that relation. */
    static final String OBJECTS = """
        WITH addresses(classid, objid) AS (SELECT classid, objid FROM pg_depend WHERE objid >= 16384
            AND classid NOT IN ('pg_attrdef'::regclass, 'pg_amop'::regclass, 'pg_amproc'::regclass, 'pg_user_mapping'::regclass)
          UNION SELECT tableoid, oid FROM pg_namespace UNION SELECT tableoid, oid FROM pg_publication UNION SELECT tableoid, oid FROM pg_default_acl
          UNION SELECT * FROM (SELECT tableoid, oid FROM pg_extension UNION SELECT tableoid, oid FROM pg_cast UNION SELECT tableoid, oid FROM pg_am
            UNION SELECT tableoid, oid FROM pg_foreign_data_wrapper) free WHERE oid >= 16384
          EXCEPT SELECT classid, objid FROM pg_depend WHERE deptype = 'e' OR deptype = 'i' AND classid <> 'pg_class'::regclass
          EXCEPT SELECT tableoid, oid FROM pg_constraint WHERE contype = 'n' OR contypid > 0 OR contype = 'f' AND conparentid > 0
          EXCEPT SELECT tableoid, oid FROM pg_type WHERE NOT typisdefined
          EXCEPT SELECT t.tableoid, t.oid FROM pg_trigger t JOIN pg_trigger p ON p.oid = t.tgparentid AND p.tgenabled = t.tgenabled),
        parts(classid, objid, relation, kind, name, indexed) AS (
          SELECT tableoid, oid, oid, NULL::text, NULL::name, false FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f')
          UNION ALL SELECT c.tableoid, oid, indrelid, 'index', relname, true FROM pg_index JOIN pg_class c ON oid = indexrelid
          UNION ALL SELECT tableoid, oid, conrelid, CASE contype WHEN 'f' THEN 'foreign key' ELSE 'constraint' END, conname, contype IN ('p', 'u', 'x') FROM pg_constraint
          UNION ALL SELECT classid, objid, attrelid, 'identity of', attname, false FROM pg_depend JOIN pg_sequence ON classid = 1259 AND seqrelid = objid
            JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid) WHERE deptype = 'i'
          UNION ALL SELECT tableoid, oid, tgrelid, NULL, NULL, false FROM pg_trigger UNION ALL SELECT tableoid, oid, ev_class, NULL, NULL, false FROM pg_rewrite
          UNION ALL SELECT tableoid, oid, polrelid, NULL, NULL, false FROM pg_policy UNION ALL SELECT tableoid, oid, stxrelid, NULL, NULL, false FROM pg_statistic_ext)
        SELECT classid || ':' || objid AS address, i.type, i.identity, nspname, relname, relkind IN ('r', 'p') AS in_table, kind, p.name, indexed,
          coalesce((SELECT refclassid || ':' || refobjid FROM pg_depend d WHERE (d.classid, d.objid) = (a.classid, a.objid)
            AND (deptype = 'i' AND i.type = 'index' OR deptype = 'P' AND i.type = 'trigger') LIMIT 1), '1259:' || nullif(relation, objid)) AS parent
        FROM addresses a LEFT JOIN parts p USING (classid, objid) LEFT JOIN pg_class c ON c.oid = relation LEFT JOIN pg_namespace n ON n.oid = relnamespace,
          pg_identify_object(classid, objid, 0) i
        WHERE i.type <> 'composite type' AND i.identity !~ '(^|[ .])millrace_copy_' AND (relation IS NULL OR relation IN (SELECT objid FROM addresses WHERE classid = 1259))
          AND coalesce(nspname, i.schema, CASE i.type WHEN 'schema' THEN i.identity END, '') !~ '^"?pg_|^(information_schema|millrace_copy|millrace_dropped)$'
        """;

    /**
     * Each fact: address, column, aspect, value, SQL text with its {@link Reparser form}, and a table that it refers to.
     * Without an aspect it is the definition of the object or column.
     */
    static final String FACTS = """
        WITH c AS MATERIALIZED (SELECT * FROM pg_class WHERE oid >= 16384 AND relpersistence <> 't'),
        a AS MATERIALIZED (SELECT attrelid, attname, attnum, attnotnull, attidentity, attgenerated, attstattarget, attoptions, attfdwoptions, attacl, relkind, relispartition, relowner,
            nullif(attstorage, typstorage)::text AS storage, nullif({compression}::text, '') AS compression,
            concat(format_type(atttypid, atttypmod), ' COLLATE ' || nullif(attcollation, typcollation)::regcollation) AS type
          FROM c JOIN pg_attribute ON attrelid = c.oid JOIN pg_type t ON t.oid = atttypid WHERE attnum > 0 AND relkind IN ('r', 'p', 'f', 'v', 'm', 'c')),
        p AS MATERIALIZED (SELECT * FROM pg_proc p WHERE oid >= 16384 AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (1255, p.oid, 'e'))),
        secured(classid, objid, col, owner, acl, kind) AS (
          SELECT 1259::oid, oid, NULL::name, relowner, relacl, CASE relkind WHEN 'S' THEN 's' ELSE 'r' END FROM c WHERE relkind NOT IN ('i', 'I', 't')
          UNION ALL SELECT 1259, attrelid, attname, relowner, attacl, 'c' FROM a WHERE attacl IS NOT NULL
          UNION ALL SELECT 1255, oid, NULL, proowner, proacl, 'f' FROM p
          UNION ALL SELECT tableoid, oid, NULL, typowner, typacl, 'T' FROM pg_type WHERE oid >= 16384 AND typarray > 0
          UNION ALL SELECT tableoid, oid, NULL, nspowner, nspacl, 'n' FROM pg_namespace
          UNION ALL SELECT tableoid, oid, NULL, srvowner, srvacl, 'S' FROM pg_foreign_server
          UNION ALL SELECT tableoid, oid, NULL, fdwowner, fdwacl, 'F' FROM pg_foreign_data_wrapper),
        definitions(classid, objid, value, form, text) AS (
          SELECT 1259::oid, oid, ARRAY(SELECT unnest(reloptions) ORDER BY 1)::text, 'VIEW', pg_get_viewdef(oid) FROM c WHERE relkind IN ('v', 'm')
          UNION ALL SELECT 1259, oid, '', 'PARTITIONING', pg_get_partkeydef(oid) FROM c WHERE relkind = 'p'
          UNION ALL SELECT 1259, ftrelid, concat(srvname, ftoptions), NULL, NULL FROM pg_foreign_table JOIN pg_foreign_server s ON s.oid = ftserver
          UNION ALL SELECT 1259, oid, concat_ws(' ', CASE WHEN NOT indisvalid THEN 'INVALID' END, CASE WHEN indisunique THEN 'UNIQUE' END), 'INDEX',
            substring(pg_get_indexdef(oid) FROM '^CREATE (?:UNIQUE )?INDEX {name} ON (?:ONLY )?{name} (.*)') FROM c JOIN pg_index ON indexrelid = oid WHERE relnamespace <> 99
          UNION ALL SELECT tableoid, oid, concat(CASE WHEN NOT convalidated THEN 'not validated' END), 'CONSTRAINT', pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid >= 16384 AND contype IN ('c', 'p', 'u', 'x')
          UNION ALL SELECT tableoid, oid, regexp_replace(pg_get_constraintdef(oid), ' REFERENCES {name}', ' REFERENCES ')
            || CASE WHEN EXISTS (SELECT FROM pg_trigger WHERE tgconstraint = k.oid AND tgenabled <> 'O') THEN ' with disabled triggers' ELSE '' END, 'NAMES', NULL FROM pg_constraint k WHERE contype = 'f'
          UNION ALL SELECT tableoid, oid, '', 'TRIGGER', pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal AND tgparentid = 0
          UNION ALL SELECT tableoid, oid, '', 'RULE', pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384 AND ev_type <> '1'
          UNION ALL SELECT tableoid, oid, concat_ws(' ', polcmd, CASE WHEN NOT polpermissive THEN 'RESTRICTIVE' END, ARRAY(SELECT rolname FROM pg_roles WHERE oid = ANY (polroles) ORDER BY 1)), 'POLICY',
            concat('USING (' || pg_get_expr(polqual, polrelid) || ')', ' WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')') FROM pg_policy
          UNION ALL SELECT tableoid, oid, concat(pg_get_statisticsobjdef(oid), ' target ' || nullif(stxstattarget, -1)), 'NAMES', NULL FROM pg_statistic_ext
          UNION ALL SELECT 1255, oid, '', 'ROUTINE', pg_get_functiondef(oid) FROM p WHERE prokind <> 'a'
          UNION ALL SELECT 1255, aggfnoid, ROW(aggkind, aggtransfn, aggfinalfn, aggcombinefn, aggserialfn, aggdeserialfn, aggmtransfn, aggminvtransfn, aggmfinalfn,
            aggfinalextra, aggsortop::regoperator, aggtranstype::regtype, agginitval, aggminitval, proparallel)::text, NULL, NULL FROM pg_aggregate JOIN p ON oid = aggfnoid
          UNION ALL SELECT 1247, enumtypid, 'ENUM ' || array_agg(enumlabel ORDER BY enumsortorder)::text, NULL, NULL FROM pg_enum GROUP BY 2
          UNION ALL SELECT 1247, reltype, string_agg(attname || ' ' || type, ', ' ORDER BY attnum), NULL, NULL FROM c JOIN a ON attrelid = oid WHERE c.relkind = 'c' GROUP BY 2
          UNION ALL SELECT 1247, rngtypid, 'RANGE ' || ROW(rngsubtype::regtype, rngcollation::regcollation, opcname, rngcanonical, rngsubdiff)::text, NULL, NULL FROM pg_range JOIN pg_opclass o ON o.oid = rngsubopc
          UNION ALL SELECT 1247, oid, ROW(typinput, typoutput, typlen, typalign, typdefault)::text, NULL, NULL FROM pg_type WHERE typtype = 'b' AND typarray >= 16384
          UNION ALL SELECT 1247, oid, concat(CASE WHEN typnotnull THEN 'NOT NULL ' END, nullif(typcollation, 0)::regcollation,
              (SELECT ' not validated: ' || string_agg(conname, ', ' ORDER BY conname) FROM pg_constraint WHERE contypid = t.oid AND NOT convalidated)), 'DOMAIN',
            concat(format_type(typbasetype, typtypmod), ' DEFAULT ' || pg_get_expr(typdefaultbin, 0),
              (SELECT string_agg(format(' CONSTRAINT %I CHECK (%s)', conname, pg_get_expr(conbin, 0)), '' ORDER BY conname) FROM pg_constraint WHERE contypid = t.oid AND contype = 'c'))
            FROM pg_type t WHERE typtype = 'd'
          UNION ALL SELECT tableoid, oid, 'in ' || extnamespace::regnamespace, NULL, NULL FROM pg_extension
          UNION ALL SELECT tableoid, oid, concat_ws(' ', collprovider, collisdeterministic, coalesce(j ->> 'colllocale', j ->> 'colliculocale', collcollate), j ->> 'collicurules'), 'LOCALE', NULL
            FROM (SELECT tableoid, *, to_jsonb(l) AS j FROM pg_collation l WHERE oid >= 16384) l
          UNION ALL SELECT tableoid, oid, ROW(oprcode, oprcom::regoperator, oprnegate::regoperator, oprrest, oprjoin, oprcanhash, oprcanmerge)::text, NULL, NULL FROM pg_operator
          UNION ALL SELECT tableoid, oid, ROW(castfunc::regproc, castcontext, castmethod)::text, NULL, NULL FROM pg_cast
          UNION ALL SELECT tableoid, oid, ROW(opcintype::regtype, opcdefault, ARRAY(SELECT amopstrategy || ' ' || amopopr::regoperator FROM pg_amop WHERE amopfamily = opcfamily
            UNION SELECT amprocnum || ' ' || amproc FROM pg_amproc WHERE amprocfamily = opcfamily ORDER BY 1))::text, NULL, NULL FROM pg_opclass
          UNION ALL SELECT tableoid, oid, ARRAY(SELECT maptokentype || ':' || mapdict::regdictionary FROM pg_ts_config_map WHERE mapcfg = oid ORDER BY maptokentype, mapseqno)::text, NULL, NULL FROM pg_ts_config
          UNION ALL SELECT d.tableoid, d.oid, concat_ws(' ', tmplname, dictinitoption), 'NAMES', NULL FROM pg_ts_dict d JOIN pg_ts_template t ON t.oid = dicttemplate
          UNION ALL SELECT tableoid, oid, ROW(evtevent, evtfoid::regproc, evtenabled, evttags)::text, NULL, NULL FROM pg_event_trigger
          UNION ALL SELECT tableoid, oid, ROW(puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot)::text, NULL, NULL FROM pg_publication
          UNION ALL SELECT tableoid, oid, md5(ROW(srvtype, srvversion, ARRAY(SELECT unnest(srvoptions) ORDER BY 1))::text), NULL, NULL FROM pg_foreign_server
          UNION ALL SELECT tableoid, oid, ARRAY(SELECT concat_ws(' ', grantee::regrole, privilege_type, is_grantable) COLLATE "C" FROM aclexplode(nullif(defaclacl, '{}'))
            WHERE privilege_type <> 'MAINTAIN' ORDER BY 1)::text, NULL, NULL FROM pg_default_acl),
        aspects(classid, objid, col, aspect, value) AS (
          SELECT classid, objid, col, 'owner', pg_get_userbyid(owner)::text FROM secured WHERE col IS NULL
          UNION ALL SELECT classid, objid, col, privilege_type || ' privilege for ' || CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END,
            CASE WHEN bool_or(is_grantable) THEN 'with grant option' ELSE 'granted' END
            FROM secured, aclexplode(nullif(coalesce(acl, acldefault(kind::"char", owner)), '{}')) WHERE grantee <> owner GROUP BY 1, 2, 3, 4
          UNION ALL SELECT classid, objid, col, privilege_type || ' privilege for ' || pg_get_userbyid(owner), 'revoked' FROM secured, aclexplode(nullif(acldefault(kind::"char", owner), '{}'))
            WHERE acl IS NOT NULL AND grantee = owner AND privilege_type NOT IN (SELECT e.privilege_type FROM aclexplode(nullif(acl, '{}')) e WHERE e.grantee = owner)
          UNION ALL SELECT classoid, objoid, attname, 'comment', description FROM pg_description
            LEFT JOIN pg_attribute ON objsubid > 0 AND (attrelid, attnum) = (objoid, objsubid) WHERE objoid >= 16384 AND classoid <> 'pg_extension'::regclass
          UNION ALL SELECT 1259, oid, NULL, v.* FROM c, LATERAL (VALUES ('logging', CASE WHEN relpersistence = 'u' AND relkind IN ('r', 'S') THEN 'unlogged' END),
            ('row security', nullif(relrowsecurity, false)::text), ('forced row security', nullif(relforcerowsecurity, false)::text),
            ('replica identity', CASE WHEN relkind IN ('r', 'p') THEN CASE relreplident WHEN 'f' THEN 'full' WHEN 'n' THEN 'nothing' END END),
            ('tablespace', (SELECT spcname::text FROM pg_tablespace WHERE oid = reltablespace)), ('row type', nullif(reloftype, 0)::regtype::text),
            ('access method', (SELECT amname::text FROM pg_am WHERE oid = relam AND amtype = 't' AND amname <> 'heap')),
            ('contents', CASE WHEN relkind = 'm' THEN CASE WHEN relispopulated THEN 'populated' ELSE 'not populated' END END)) v
          UNION ALL SELECT 1259, c.oid, NULL, 'parameter ' || CASE WHEN r.oid = c.oid THEN '' ELSE 'toast.' END || option_name, option_value
            FROM c, unnest(ARRAY[c.oid, c.reltoastrelid]) id JOIN pg_class r ON r.oid = id, pg_options_to_table(r.reloptions) WHERE c.relkind = 'r'
          UNION ALL SELECT 1259, indexrelid, NULL, v.* FROM pg_index,
            LATERAL (VALUES ('clustering', nullif(indisclustered, false)::text), ('replica identity', nullif(indisreplident, false)::text)) v
          UNION ALL SELECT 1259, attrelid, attname, v.* FROM a, LATERAL (VALUES (NULL, concat(type, attfdwoptions)), ('position', attnum::text), ('NOT NULL', nullif(attnotnull, false)::text),
            ('identity', CASE WHEN NOT relispartition THEN CASE attidentity WHEN 'a' THEN 'always' WHEN 'd' THEN 'by default' END END),
            ('storage', storage), ('compression', compression), ('statistics target', nullif(attstattarget, -1)::text)
            UNION ALL SELECT 'parameter ' || option_name, option_value FROM pg_options_to_table(attoptions)
              WHERE option_name <> 'pg_attver' /* the server's own version of the column */) v WHERE relkind IN ('r', 'p', 'f')
          UNION ALL SELECT 1259, conrelid, attname, v.* FROM pg_constraint JOIN pg_attribute ON (attrelid, attnum) = (conrelid, conkey[1]),
            LATERAL (VALUES ('name of NOT NULL', conname::text), ('validity of NOT NULL', CASE WHEN NOT convalidated THEN 'not validated' END)) v WHERE contype = 'n' AND conrelid >= 16384
          UNION ALL SELECT 1259, seqrelid, NULL, 'definition', format('%s from %s to %s by %s, start %s, cache %s, cycle %s',
            seqtypid::regtype, seqmin, seqmax, seqincrement, seqstart, seqcache, seqcycle) FROM pg_sequence
          UNION ALL SELECT 1259, oid, NULL, 'name', relname FROM c WHERE relkind = 'S'
          UNION ALL SELECT classid, oid, NULL, 'state', CASE state WHEN 'O' THEN 'enabled' WHEN 'D' THEN 'disabled' WHEN 'A' THEN 'always enabled' ELSE 'enabled for replicas' END
            FROM (SELECT tableoid, oid, tgenabled FROM pg_trigger UNION ALL SELECT tableoid, oid, ev_enabled FROM pg_rewrite WHERE ev_type <> '1') t(classid, oid, state))
        SELECT classid || ':' || objid AS address, NULL::name AS col, NULL::text AS aspect, value COLLATE "C", form, text COLLATE "C", NULL::text AS other FROM definitions WHERE objid >= 16384
        UNION ALL SELECT classid || ':' || objid, col, aspect, value, NULL, NULL, NULL FROM aspects WHERE value IS NOT NULL
        UNION ALL SELECT '1259:' || attrelid, attname, 'default', CASE attgenerated WHEN 's' THEN 'stored' WHEN 'v' THEN 'virtual' ELSE '' END, 'EXPRESSION', pg_get_expr(adbin, adrelid), NULL
          FROM a JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        UNION ALL SELECT '1259:' || inhrelid, NULL, 'parent', coalesce(pg_get_expr(relpartbound, oid), ''), NULL, NULL, '1259:' || inhparent
          FROM pg_inherits JOIN c ON oid = inhrelid WHERE relkind IN ('r', 'p', 'f')
        UNION ALL SELECT tableoid || ':' || oid, NULL, 'referenced table', '', NULL, NULL, '1259:' || confrelid FROM pg_constraint WHERE contype = 'f'
        UNION ALL SELECT '1259:' || objid, NULL, 'owning column', attname, NULL, NULL, '1259:' || attrelid FROM pg_depend JOIN pg_sequence ON classid = 1259 AND seqrelid = objid
          JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid) WHERE deptype = 'a'
        """.replace("{name}", Reparser.NAME);

    /** Each readable sequence and configuration table: its object, the fact's name, and the query for its value. */
    static final String CONTENTS = """
        SELECT address, name, query FROM (
          SELECT seqrelid, '1259:' || seqrelid, NULL, format('SELECT last_value || '', '' || is_called FROM %s', seqrelid::regclass) FROM pg_sequence
          UNION ALL SELECT c.oid, e.tableoid || ':' || e.oid, 'rows of ' || nspname || '.' || relname,
            format('SELECT count(*) || '' rows with the checksum '' || coalesce(sum((''x'' || left(md5(r::text), 15))::bit(60)::bigint), 0) FROM (SELECT * FROM %s %s) r',
              c.oid::regclass, replace(extcondition[array_position(extconfig, c.oid)], chr(63), repeat(chr(63), 2)))
            FROM pg_extension e JOIN pg_class c ON c.oid = ANY (extconfig) JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind <> 'S'
        ) q(id, address, name, query) JOIN pg_class c ON c.oid = id
        WHERE has_table_privilege(id, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE') AND NOT row_security_active(id)
        """;

    private FactQuery() {}
}
