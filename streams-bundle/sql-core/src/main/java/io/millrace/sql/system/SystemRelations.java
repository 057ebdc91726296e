package io.millrace.sql.system;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The names and columns of the system catalogs. */
public final class SystemRelations {

    /**
     * A column has a name, a type, and optionally the value in rows that give none. Without one, that is false, zero or
     * an empty "char", and otherwise NULL.
     */
    private static final String FILLED = """
        pg_am: oid oid, amname name, amtype char
        pg_attrdef: oid oid, adrelid oid, adnum int2, adbin text
        pg_attribute: attrelid oid, attname name, atttypid oid, attstattarget int4 -1, attlen int2, attnum int2,
          attndims int4, atttypmod int4, attstorage char, attcompression char, attnotnull bool, atthasdef bool,
          atthasmissing bool, attidentity char, attgenerated char, attisdropped bool, attislocal bool true, attinhcount int4,
          attcollation oid, attacl text[], attoptions text[], attfdwoptions text[]
        pg_class: oid oid, relname name, relnamespace oid, reltype oid, reloftype oid, relowner oid 10, relam oid,
          relfilenode oid, reltablespace oid, relpages int4, reltuples float4 -1, reltoastrelid oid, relhasindex bool,
          relisshared bool, relpersistence char p, relkind char, relnatts int2, relchecks int2, relhasrules bool,
          relhastriggers bool, relhassubclass bool, relrowsecurity bool, relforcerowsecurity bool, relispopulated bool true,
          relreplident char, relispartition bool, relacl text[], reloptions text[], relpartbound text
        pg_constraint: oid oid, conname name, connamespace oid, contype char p, condeferrable bool, condeferred bool,
          convalidated bool true, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid,
          confupdtype char, confdeltype char, confmatchtype char, conislocal bool true, coninhcount int4,
          connoinherit bool true, conkey int2[], confkey int2[], conbin text
        pg_database: oid oid 5, datname name, datdba oid 10, encoding int4 6, datlocprovider char c, datistemplate bool,
          datallowconn bool true, datconnlimit int4 -1, dattablespace oid, datcollate text C, datctype text C,
          daticulocale text, datacl text[]
        pg_index: indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool,
          indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indimmediate bool true, indisclustered bool,
          indisvalid bool true, indisready bool true, indislive bool true, indisreplident bool, indkey int2vector,
          indcollation oidvector, indclass oidvector, indoption int2vector, indexprs text, indpred text
        pg_indexes: schemaname name, tablename name, indexname name, tablespace name, indexdef text
        pg_language: oid oid, lanname name, lanowner oid 10, lanispl bool, lanpltrusted bool
        pg_matviews: schemaname name, matviewname name, matviewowner name, tablespace name, hasindexes bool,
          ispopulated bool true, definition text
        pg_namespace: oid oid, nspname name, nspowner oid 10, nspacl text[]
        pg_opclass: oid oid, opcmethod oid, opcname name, opcnamespace oid 11, opcintype oid, opcdefault bool true
        pg_proc: oid oid, proname name, pronamespace oid 11, proowner oid 10, prolang oid 12, prokind char, prosecdef bool,
          proleakproof bool, proretset bool, provolatile char null, proparallel char null, pronargs int2, prorettype oid,
          proargtypes oidvector, proallargtypes oid[], proargmodes char[], proargnames text[], prosrc text, proacl text[]
        pg_roles: oid oid 10, rolname name, rolsuper bool, rolinherit bool true, rolcreaterole bool, rolcreatedb bool,
          rolcanlogin bool true, rolreplication bool, rolconnlimit int4 -1, rolvaliduntil timestamptz, rolbypassrls bool,
          rolconfig text[]
        pg_settings: name text, setting text, unit text
        pg_stat_activity: datid oid, datname name, pid int4, leader_pid int4, usesysid oid, usename name,
          application_name text, client_addr text, client_hostname text, client_port int4, backend_start timestamptz,
          xact_start timestamptz, query_start timestamptz, state_change timestamptz, wait_event_type text, wait_event text,
          state text, backend_xid int8, backend_xmin int8, query_id int8, query text, backend_type text, memory_bytes int8
        pg_stat_all_tables: relid oid, schemaname name, relname name, seq_scan int8 null, idx_scan int8 null,
          n_tup_ins int8 null, n_tup_upd int8 null, n_tup_del int8 null, n_live_tup int8 null, n_dead_tup int8 null,
          last_vacuum timestamptz, last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz
        pg_stat_user_tables: relid oid, schemaname name, relname name, seq_scan int8 null, idx_scan int8 null,
          n_tup_ins int8 null, n_tup_upd int8 null, n_tup_del int8 null, n_live_tup int8 null, n_dead_tup int8 null,
          last_vacuum timestamptz, last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz
        pg_tables: schemaname name, tablename name, tableowner name, tablespace name, hasindexes bool, hasrules bool,
          hastriggers bool, rowsecurity bool
        pg_type: oid oid, typname name, typnamespace oid 11, typowner oid 10, typlen int2, typbyval bool, typtype char,
          typcategory char, typisdefined bool true, typdelim char ',', typrelid oid, typelem oid, typarray oid, typinput name,
          typoutput name, typreceive name, typsend name, typnotnull bool, typbasetype oid, typtypmod int4 -1, typndims int4,
          typcollation oid, typdefault text, typacl text[]
        pg_user: usename name, usesysid oid 10, usecreatedb bool, usesuper bool, userepl bool, usebypassrls bool,
          valuntil timestamptz, useconfig text[]
        pg_views: schemaname name, viewname name, viewowner name, definition text
        bad_rows: name text, sqlstate text, error text, input_row text, copies int8
        columns: table_catalog name, table_schema name, table_name name, column_name name, ordinal_position int4,
          column_default text, is_nullable text, data_type text, character_maximum_length int4 null,
          character_octet_length int4 null, numeric_precision int4 null, numeric_precision_radix int4 null,
          numeric_scale int4 null, datetime_precision int4 null, interval_type text, character_set_name name,
          collation_name name, domain_catalog name, domain_schema name, domain_name name, udt_catalog name,
          udt_schema name pg_catalog, udt_name name, is_identity text NO, identity_generation text, is_generated text NEVER,
          generation_expression text, is_updatable text
        constraint_column_usage: table_catalog name, table_schema name, table_name name, column_name name,
          constraint_catalog name, constraint_schema name, constraint_name name
        key_column_usage: constraint_catalog name, constraint_schema name, constraint_name name, table_catalog name,
          table_schema name, table_name name, column_name name, ordinal_position int4, position_in_unique_constraint int4 null
        schemata: catalog_name name, schema_name name, schema_owner name
        table_constraints: constraint_catalog name, constraint_schema name, constraint_name name, table_catalog name,
          table_schema name, table_name name, constraint_type text 'PRIMARY KEY', is_deferrable text NO,
          initially_deferred text NO, enforced text YES
        tables: table_catalog name, table_schema name, table_name name, table_type text, is_insertable_into text,
          is_typed text NO
        views: table_catalog name, table_schema name, table_name name, view_definition text, check_option text NONE,
          is_updatable text, is_insertable_into text
        """;

    /** Millrace has no such objects, but clients join these catalogs. */
    private static final String EMPTY = """
        pg_auth_members: roleid oid, member oid, grantor oid, admin_option bool
        pg_collation: oid oid, collname name, collnamespace oid
        pg_default_acl: oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype char, defaclacl text[]
        pg_depend: classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4, deptype char
        pg_description: objoid oid, classoid oid, objsubid int4, description text
        pg_enum: oid oid, enumtypid oid, enumsortorder float4, enumlabel name
        pg_extension: oid oid, extname name, extowner oid, extnamespace oid, extversion text
        pg_foreign_server: oid oid, srvname name, srvowner oid, srvfdw oid, srvoptions text[]
        pg_foreign_table: ftrelid oid, ftserver oid, ftoptions text[]
        pg_inherits: inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool
        pg_partitioned_table: partrelid oid, partstrat char, partnatts int2, partattrs int2vector
        pg_policy: oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles oid[], polqual text,
          polwithcheck text
        pg_publication: oid oid, pubname name, puballtables bool
        pg_publication_namespace: oid oid, pnpubid oid, pnnspid oid
        pg_publication_rel: oid oid, prpubid oid, prrelid oid, prqual text, prattrs int2[]
        pg_range: rngtypid oid, rngsubtype oid, rngmultitypid oid
        pg_rewrite: oid oid, rulename name, ev_class oid, ev_type char, ev_enabled char
        pg_sequence: seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8, seqmin int8, seqcache int8,
          seqcycle bool
        pg_shdescription: objoid oid, classoid oid, description text
        pg_statistic_ext: oid oid, stxrelid oid, stxname name, stxnamespace oid, stxstattarget int4, stxkind char[]
        pg_tablespace: oid oid, spcname name, spcowner oid, spcacl text[], spcoptions text[]
        pg_trigger: oid oid, tgrelid oid, tgparentid oid, tgname name, tgfoid oid, tgtype int2, tgenabled char,
          tgisinternal bool, tgconstraint oid
        referential_constraints: constraint_catalog name, constraint_schema name, constraint_name name,
          unique_constraint_catalog name, unique_constraint_schema name, unique_constraint_name name, match_option text,
          update_rule text, delete_rule text
        sequences: sequence_catalog name, sequence_schema name, sequence_name name, data_type text
        """;

    private static final Map<String, Map<String, Object>> DEFAULTS = new HashMap<>();

    /** By name without the schema, which is unique. */
    static final Map<String, Relation> ALL = (FILLED + EMPTY)
            .replace("\n  ", " ")
            .lines()
            .map(SystemRelations::parse)
            .collect(Collectors.toUnmodifiableMap(relation -> relation.name().name(), relation -> relation));

    /** The only one whose rows come from the backend. */
    public static final Relation BAD_ROWS = ALL.get("bad_rows");

    private SystemRelations() {}

    public static Optional<Relation> find(RelationName name) {
        return Optional.ofNullable(ALL.get(name.name()))
                .filter(relation -> relation.name().equals(name));
    }

    static Map<String, Object> defaults(String name) {
        return DEFAULTS.get(name);
    }

    private static Object unset(SqlType type) {
        if (type.isInteger() || type.is(SqlType.Kind.OID)) {
            return 0L;
        }
        return type.is(SqlType.Kind.BOOL) ? (Object) false : type.is(SqlType.Kind.CHAR) ? "" : null;
    }

    private static Object value(SqlType type, String text) {
        return text.equals("null") ? null : TextFormat.parse(type, text.replace("'", ""), ZoneOffset.UTC);
    }

    private static Relation parse(String line) {
        String[] parts = line.split(": ");
        List<Column> columns = new ArrayList<>();
        Map<String, Object> defaults = DEFAULTS.computeIfAbsent(parts[0], _ -> new HashMap<>());
        for (String column : parts[1].split(", ")) {
            String[] words = column.split(" ", 3);
            SqlType type = SqlType.parse(words[1]);
            columns.add(new Column(words[0], type));
            defaults.put(words[0], words.length < 3 ? unset(type) : value(type, words[2]));
        }
        return new Relation(
                new RelationName(parts[0].startsWith("pg_") ? "pg_catalog" : "information_schema", parts[0]),
                Relation.Kind.TABLE,
                List.copyOf(columns),
                List.of(),
                null);
    }
}
