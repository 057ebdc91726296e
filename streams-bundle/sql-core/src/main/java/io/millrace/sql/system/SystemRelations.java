package io.millrace.sql.system;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The names and columns of the system catalogs. Most exist only so that clients' queries can join them, and are empty. */
public final class SystemRelations {

    private static final String DEFINITIONS = """
        pg_am: oid oid, amname name, amtype char
        pg_attrdef: oid oid, adrelid oid, adnum int2, adbin text
        pg_attribute: attrelid oid, attname name, atttypid oid, attstattarget int4, attlen int2, attnum int2,
          attndims int4, atttypmod int4, attstorage char, attcompression char, attnotnull bool, atthasdef bool,
          attidentity char, attgenerated char, attisdropped bool, attislocal bool, attinhcount int4, attcollation oid,
          attacl text[], attoptions text[], attfdwoptions text[]
        pg_class: oid oid, relname name, relnamespace oid, reltype oid, reloftype oid, relowner oid, relam oid,
          reltablespace oid, relpages int4, reltuples float4, reltoastrelid oid, relhasindex bool, relisshared bool,
          relpersistence char, relkind char, relnatts int2, relchecks int2, relhasrules bool, relhastriggers bool,
          relhassubclass bool, relrowsecurity bool, relforcerowsecurity bool, relispopulated bool, relreplident char,
          relispartition bool, relacl text[], reloptions text[], relpartbound text
        pg_collation: oid oid, collname name, collnamespace oid
        pg_constraint: oid oid, conname name, connamespace oid, contype char, condeferrable bool, condeferred bool,
          convalidated bool, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid,
          confupdtype char, confdeltype char, conkey int2[], confkey int2[]
        pg_database: oid oid, datname name, datdba oid, encoding int4, datlocprovider char, datistemplate bool,
          datallowconn bool, datconnlimit int4, dattablespace oid, datcollate text, datctype text, daticulocale text,
          datacl text[]
        pg_depend: classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4, deptype char
        pg_description: objoid oid, classoid oid, objsubid int4, description text
        pg_enum: oid oid, enumtypid oid, enumsortorder float4, enumlabel name
        pg_extension: oid oid, extname name, extowner oid, extnamespace oid, extversion text
        pg_index: indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool,
          indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indisclustered bool, indisvalid bool,
          indisreplident bool, indkey int2[], indoption int2[], indexprs text, indpred text
        pg_inherits: inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool
        pg_matviews: schemaname name, matviewname name, matviewowner name, ispopulated bool, definition text
        pg_namespace: oid oid, nspname name, nspowner oid, nspacl text[]
        pg_policy: oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles oid[], polqual text,
          polwithcheck text
        pg_proc: oid oid, proname name, pronamespace oid, prokind char, prorettype oid
        pg_publication: oid oid, pubname name, puballtables bool
        pg_publication_namespace: oid oid, pnpubid oid, pnnspid oid
        pg_publication_rel: oid oid, prpubid oid, prrelid oid, prqual text, prattrs int2[]
        pg_range: rngtypid oid, rngsubtype oid
        pg_roles: oid oid, rolname name, rolsuper bool, rolcanlogin bool
        pg_settings: name text, setting text
        pg_statistic_ext: oid oid, stxrelid oid, stxname name, stxnamespace oid, stxstattarget int4, stxkind char[]
        pg_tables: schemaname name, tablename name, tableowner name, hasindexes bool
        pg_tablespace: oid oid, spcname name
        pg_type: oid oid, typname name, typnamespace oid, typowner oid, typlen int2, typtype char, typcategory char,
          typdelim char, typrelid oid, typelem oid, typarray oid, typinput name, typnotnull bool, typbasetype oid,
          typtypmod int4, typndims int4, typcollation oid, typdefault text
        pg_views: schemaname name, viewname name, viewowner name, definition text
        bad_rows: name text, sqlstate text, error text, input_row text, copies int8
        columns: table_catalog name, table_schema name, table_name name, column_name name, ordinal_position int4,
          column_default text, is_nullable text, data_type text, character_maximum_length int4,
          numeric_precision int4, numeric_scale int4, udt_name name
        key_column_usage: constraint_schema name, constraint_name name, table_catalog name, table_schema name,
          table_name name, column_name name, ordinal_position int4
        schemata: catalog_name name, schema_name name, schema_owner name
        table_constraints: constraint_schema name, constraint_name name, table_catalog name, table_schema name,
          table_name name, constraint_type text
        tables: table_catalog name, table_schema name, table_name name, table_type text
        views: table_catalog name, table_schema name, table_name name, view_definition text
        """;

    /** By name without the schema, which is unique. */
    static final Map<String, Relation> ALL = DEFINITIONS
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

    private static Relation parse(String line) {
        String[] parts = line.split(": ");
        List<Column> columns = Arrays.stream(parts[1].split(", "))
                .map(column -> column.split(" "))
                .map(words -> new Column(words[0], SqlType.parse(words[1])))
                .toList();
        return new Relation(
                new RelationName(parts[0].startsWith("pg_") ? "pg_catalog" : "information_schema", parts[0]),
                Relation.Kind.TABLE,
                columns,
                List.of(),
                null);
    }
}
