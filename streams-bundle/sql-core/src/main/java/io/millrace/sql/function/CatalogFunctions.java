package io.millrace.sql.function;

import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The functions that clients use to read the system catalogs. */
final class CatalogFunctions {

    private CatalogFunctions() {}

    static void declare(Routines routines) {
        names(routines);
        definitions(routines);
        privileges(routines);
        arrays(routines);
        // Millrace has no comments, sequences, triggers, rules, extended statistics or partitioned tables.
        for (String signature : List.of(
                "obj_description(oid)",
                "obj_description,shobj_description(oid,name)",
                "col_description(oid,int4)",
                "pg_get_serial_sequence(text,text)",
                "pg_get_triggerdef,pg_get_ruledef(oid,bool)",
                "pg_get_statisticsobjdef_columns,pg_get_partkeydef,pg_get_triggerdef,pg_get_ruledef,"
                        + "pg_get_function_sqlbody,pg_tablespace_location(oid)")) {
            routines.strict(signature + " text", _ -> null);
        }
        routines.unary("pg_relation_is_publishable(regclass) bool", _ -> false);
        routines.strict("pg_partition_ancestors(regclass) setof regclass", _ -> List.of());
        routines.strict("pg_my_temp_schema() oid", _ -> 0L);
        routines.unary("pg_is_other_temp_schema(oid) bool", _ -> false);
        // Connection pools call this before they reuse a session, which cannot hold such locks here.
        routines.strict("pg_advisory_unlock_all() text", _ -> "");
        // The size of a topic is not known here.
        routines.strict(
                "pg_table_size,pg_relation_size,pg_total_relation_size,pg_indexes_size(regclass) int8", _ -> null);
        routines.strict("pg_database_size(name) int8", _ -> null);
        routines.strict("pg_database_size(oid) int8", _ -> null);
        routines.unary("pg_size_pretty(int8) text", CatalogFunctions::prettySize);
    }

    private static CatalogInfo catalog(Arguments in) {
        return in.session().catalog();
    }

    private static void names(Routines routines) {
        for (Kind kind : List.of(Kind.REGCLASS, Kind.REGTYPE, Kind.REGNAMESPACE)) {
            String type = kind.typeName();
            routines.strict(type + "(text,session) " + type, in -> required(in, kind, in.text(0)));
            routines.strict(type + "(oid,session) " + type, in -> catalog(in).lookUp(kind, in.integer(0)));
            routines.strict(
                    "to_" + type + "(text,session) " + type, in -> catalog(in).find(kind, in.text(0)));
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
        routines.strict(
                "pg_table_is_visible(oid,session) bool", in -> catalog(in).isVisible(in.integer(0)));
        routines.unary("pg_type_is_visible,pg_function_is_visible,pg_collation_is_visible(oid) bool", _ -> true);
        routines.strict("pg_get_userbyid(oid,session) name", in -> in.session().user());
        routines.unary("pg_encoding_to_char(int4) name", _ -> "UTF8");
        routines.strict("pg_get_keywords() setof text", _ -> Identifiers.keywords());
    }

    private static NamedOid required(Arguments in, Kind kind, String name) {
        NamedOid found = catalog(in).find(kind, name);
        if (found != null) {
            return found;
        }
        throw switch (kind) {
            case REGCLASS -> SqlState.UNDEFINED_TABLE.error("relation \"" + name + "\" does not exist");
            case REGTYPE -> SqlState.UNDEFINED_OBJECT.error("type \"" + name + "\" does not exist");
            default -> SqlState.INVALID_SCHEMA_NAME.error("schema \"" + name + "\" does not exist");
        };
    }

    private static void definitions(Routines routines) {
        routines.strict("pg_get_expr(text,oid) text", in -> in.get(0));
        routines.strict("pg_get_expr(text,oid,bool) text", in -> in.get(0));
        for (String pretty : List.of("", "bool,")) {
            routines.strict(
                    "pg_get_constraintdef,pg_get_indexdef,pg_get_viewdef(oid," + pretty + "session) text",
                    in -> catalog(in).definition(in.integer(0)));
            routines.strict(
                    "pg_get_viewdef(text," + pretty + "session) text",
                    in -> catalog(in)
                            .definition(required(in, Kind.REGCLASS, in.text(0)).oid()));
        }
        routines.strict("pg_get_indexdef(oid,int4,bool,session) text", in -> {
            List<String> keys = catalog(in).indexKeys(in.integer(0));
            long number = in.integer(1);
            if (number == 0 || keys.isEmpty()) {
                return catalog(in).definition(in.integer(0));
            }
            return number > 0 && number <= keys.size() ? keys.get((int) number - 1) : "";
        });
        aboutRoutine(
                routines,
                "pg_get_function_arguments,pg_get_function_identity_arguments",
                routine -> IntStream.range(0, routine.parameters().size())
                        .mapToObj(i ->
                                (routine.variadic() && i == routine.parameters().size() - 1 ? "VARIADIC " : "")
                                        + typeName(routine.parameter(i)))
                        .collect(Collectors.joining(", ")));
        aboutRoutine(
                routines,
                "pg_get_function_result",
                routine -> (routine.category() == Routine.Category.SET ? "SETOF " : "") + typeName(routine.result()));
    }

    private static void aboutRoutine(Routines routines, String names, Function<Routine, String> text) {
        routines.strict(names + "(oid,session) text", in -> {
            Routine routine = catalog(in).routine(in.integer(0));
            return routine == null ? null : text.apply(routine);
        });
    }

    private static String typeName(String declared) {
        return switch (declared) {
            case Routine.ANY -> "\"any\"";
            case Routine.ELEMENT, Routine.ARRAY -> "any" + declared;
            default -> SqlType.parse(declared).sqlName();
        };
    }

    /** Each takes an optional user, an object by name or id, for a column also that, and a list of privileges. */
    private static void privileges(Routines routines) {
        for (String user : List.of("", "name,")) {
            int at = user.isEmpty() ? 0 : 1;
            for (String object : List.of("text,", "oid,")) {
                String start = "(" + user + object;
                routines.strict(
                        "has_table_privilege,has_any_column_privilege" + start + "text,session) bool",
                        in -> hasPrivilege(in, at, Kind.REGCLASS, in.text(at + 1)));
                for (String column : List.of("text,", "int2,")) {
                    routines.strict(
                            "has_column_privilege" + start + column + "text,session) bool",
                            in -> hasPrivilege(in, at, Kind.REGCLASS, in.text(at + 2)));
                }
                routines.strict(
                        "has_schema_privilege" + start + "text,session) bool",
                        in -> hasPrivilege(in, at, Kind.REGNAMESPACE, in.text(at + 1)));
                routines.strict("has_database_privilege" + start + "text,session) bool", in -> {
                    checkUser(in, at);
                    return privileges(in.text(at + 1), "CONNECT|CREATE|TEMP(ORARY)?")
                            .contains("CONNECT");
                });
                // The user is the only role that the catalogs show.
                routines.strict("pg_has_role" + start + "text,session) bool", in -> {
                    checkUser(in, at);
                    return !(in.get(at) instanceof String role)
                            || role.equals(in.session().user());
                });
            }
        }
    }

    private static void checkUser(Arguments in, int objectIndex) {
        if (objectIndex > 0 && !in.text(0).equals(in.session().user())) {
            throw SqlState.INSUFFICIENT_PRIVILEGE.error(
                    "only the current user's privileges can be read here; list the ACLs for those of others");
        }
    }

    private static List<String> privileges(String list, String known) {
        List<String> privileges = List.of(Identifiers.upperCase(list).strip().split("\\s*+,\\s*+"));
        for (String privilege : privileges) {
            if (!privilege.matches("(" + known + ")( WITH GRANT OPTION)?")) {
                throw SqlState.INVALID_PARAMETER_VALUE.error("unrecognized privilege type: \"" + privilege + "\"");
            }
        }
        return privileges;
    }

    private static Boolean hasPrivilege(Arguments in, int objectIndex, Kind kind, String list) {
        checkUser(in, objectIndex);
        long oid = in.get(objectIndex) instanceof String name
                ? required(in, kind, kind == Kind.REGCLASS ? name : Identifiers.quote(name))
                        .oid()
                : in.integer(objectIndex);
        String known =
                kind == Kind.REGCLASS ? "SELECT|INSERT|UPDATE|DELETE|TRUNCATE|REFERENCES|TRIGGER" : "USAGE|CREATE";
        for (String privilege : privileges(list, known)) {
            Boolean held = catalog(in).hasPrivilege(oid, privilege);
            if (held == null || held) {
                return held;
            }
        }
        return false;
    }

    /** The vectors of the catalogs are arrays that start at index 0. */
    private static void arrays(Routines routines) {
        for (String vector : List.of("int2vector", "oidvector")) {
            routines.binary(
                    "generate_subscripts(" + vector + ",int4) setof int4",
                    (List<?> a, Long dimension) -> IntegerFunctions.series(0, dimension == 1 ? a.size() - 1 : -1, 1));
            routines.binary(
                    "array_lower(" + vector + ",int4) int4", (List<?> _, Long dimension) -> dimension == 1 ? 0L : null);
            routines.binary(
                    "array_upper(" + vector + ",int4) int4",
                    (List<?> a, Long dimension) -> dimension == 1 ? (Object) (a.size() - 1L) : null);
        }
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
}
