package io.millrace.sql.function;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** Functions about the session, and those that clients use to read the system catalogs. */
final class SystemFunctions {

    private SystemFunctions() {}

    static void declare(Routines routines) {
        routines.strict(
                "now,current_timestamp,transaction_timestamp(session) timestamptz",
                in -> in.session().transactionTime());
        routines.strict(
                "statement_timestamp(session) timestamptz", in -> in.session().statementTime());
        routines.strict(
                "clock_timestamp(session) timestamptz", in -> in.session().clockTime());
        routines.strict("localtimestamp(session) timestamp", SystemFunctions::localTime);
        routines.strict("localtime(session) time", in -> Math.floorMod(localTime(in), DateTimes.DAY));
        routines.strict("current_date(session) date", in -> Math.floorDiv(localTime(in), DateTimes.DAY));
        routines.strict(
                "current_user,current_role,session_user,user(session) name",
                in -> in.session().user());
        routines.strict(
                "current_database,current_catalog(session) name",
                in -> in.session().database());
        routines.strict("current_schema() name", _ -> RelationName.DEFAULT_SCHEMA);
        routines.unary(
                "current_schemas(bool) name[]",
                (Boolean implicit) -> implicit ? List.of("pg_catalog", "public") : List.of("public"));
        routines.strict(
                "version(session) text", in -> "PostgreSQL " + in.session().setting("server_version"));
        routines.strict(
                "pg_backend_pid(session) int4", in -> (long) in.session().processId());
        routines.strict("pg_is_in_recovery() bool", _ -> false);
        routines.strict("current_setting(text,session) text", in -> setting(in, false));
        routines.strict("current_setting(text,bool,session) text", in -> setting(in, (Boolean) in.get(1)));
        for (Kind kind : List.of(Kind.REGCLASS, Kind.REGTYPE, Kind.REGNAMESPACE)) {
            String type = kind.typeName();
            routines.strict(type + "(text,session) " + type, in -> in.session().lookUp(kind, in.text(0)));
            routines.strict(type + "(oid,session) " + type, in -> in.session().lookUp(kind, in.integer(0)));
        }
        routines.lenient(
                "pg_typeof(any) regtype",
                in -> new NamedOid(in.type(0).oid(), in.type(0).unconstrained().sqlName()));
        routines.lenient(
                "format_type(oid,int4) text",
                in -> in.get(0) == null
                        ? null
                        : SqlType.ofOid(in.integer(0))
                                .map(type -> type.withModifier(in.get(1) == null ? -1 : (int) in.integer(1))
                                        .sqlName())
                                .orElse("???"));
        // A regclass is shown with its schema exactly if that is not on the search path.
        routines.strict(
                "pg_table_is_visible(oid,session) bool",
                in -> !in.session()
                        .lookUp(Kind.REGCLASS, in.integer(0))
                        .name()
                        .replaceAll("\"[^\"]*\"", "")
                        .contains("."));
        routines.unary("pg_type_is_visible,pg_function_is_visible(oid) bool", _ -> true);
        routines.strict("pg_get_userbyid(oid,session) name", in -> in.session().user());
        routines.unary("pg_encoding_to_char(int4) name", _ -> "UTF8");
        routines.unary("pg_relation_is_publishable(regclass) bool", _ -> false);
        routines.strict("pg_get_expr(text,oid) text", in -> in.get(0));
        routines.strict("pg_get_expr(text,oid,bool) text", in -> in.get(0));
        routines.strict(
                "pg_get_constraintdef,pg_get_indexdef,pg_get_viewdef(oid,session) text",
                in -> in.session().definition(in.integer(0)));
        routines.strict(
                "pg_get_constraintdef,pg_get_viewdef(oid,bool,session) text",
                in -> in.session().definition(in.integer(0)));
        routines.strict(
                "pg_get_indexdef(oid,int4,bool,session) text",
                in -> indexColumn(in.session().definition(in.integer(0)), (int) in.integer(1)));
        // Millrace has no comments, extended statistics or partitioned tables.
        for (String signature : List.of(
                "obj_description(oid)",
                "obj_description,shobj_description(oid,name)",
                "col_description(oid,int4)",
                "pg_get_statisticsobjdef_columns,pg_get_partkeydef(oid)")) {
            routines.strict(signature + " text", _ -> null);
        }
        // The size of a topic is not known here. psql asks for it in its verbose listings.
        routines.strict("pg_table_size(regclass) int8", _ -> null);
        routines.unary("pg_size_pretty(int8) text", SystemFunctions::prettySize);
        routines.strict("pg_partition_ancestors(regclass) setof regclass", _ -> List.of());
        routines.unary(
                "_pg_expandarray(int2[]) setof record",
                (List<?> a) -> IntStream.range(0, a.size())
                        .mapToObj(i -> Arrays.asList(a.get(i), i + 1L))
                        .toList());
        routines.binary("record_field(record,int4) int4", (List<?> a, Long index) -> a.get(Math.clamp(index, 0, 1)));
    }

    private static String prettySize(Long bytes) {
        if (bytes > -10_240 && bytes < 10_240) {
            return bytes + " bytes";
        }
        // Counting in half units keeps one bit for rounding.
        long halves = bytes / 512;
        Iterator<String> units = List.of("kB", "MB", "GB", "TB", "PB").iterator();
        String unit = units.next();
        for (; Math.abs(halves) >= 20_479 && units.hasNext(); unit = units.next()) {
            halves /= 1024;
        }
        return (halves + Long.signum(halves)) / 2 + " " + unit;
    }

    private static long localTime(Arguments in) {
        return DateTimes.toLocal(in.session().transactionTime(), in.session().zone());
    }

    private static String setting(Arguments in, boolean optional) {
        String value = in.session().setting(in.text(0));
        if (value == null && !optional) {
            throw SqlState.UNDEFINED_OBJECT.error("unrecognized configuration parameter \"" + in.text(0) + "\"");
        }
        return value;
    }

    /** @param number the column to return, counted from 1; 0 for the whole definition */
    private static String indexColumn(String definition, int number) {
        if (definition == null || number == 0 || !definition.contains("btree (")) {
            return definition;
        }
        String[] columns = definition
                .substring(definition.indexOf("btree (") + 7, definition.length() - 1)
                .split(", ");
        return number > 0 && number <= columns.length ? columns[number - 1] : "";
    }
}
