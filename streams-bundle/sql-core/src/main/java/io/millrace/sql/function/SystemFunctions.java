package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlState;
import java.util.List;

/** Functions about the session. */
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
        routines.strict(
                "session_current_schema(session) name",
                in -> in.session().currentSchemas().stream().findFirst().orElse(null));
        routines.strict("session_current_schemas(bool,session) name[]", SystemFunctions::currentSchemas);
        // A materialized view has the default search path.
        routines.strict("current_schema() name", _ -> RelationName.DEFAULT_SCHEMA);
        routines.unary(
                "current_schemas(bool) name[]",
                (Boolean implicit) -> implicit ? List.of("pg_catalog", "public") : List.of("public"));
        routines.strict(
                "version(session) text", in -> "PostgreSQL " + in.session().setting("server_version"));
        routines.strict(
                "pg_backend_pid(session) int4", in -> (long) in.session().processId());
        routines.strict(
                "pg_cancel_backend(int4,session) bool", in -> in.session().stopSession(in.integer(0), false));
        routines.strict(
                "pg_terminate_backend(int4,session) bool", in -> in.session().stopSession(in.integer(0), true));
        routines.strict("pg_is_in_recovery() bool", _ -> false);
        routines.strict("current_setting(text,session) text", in -> setting(in, false));
        routines.strict("current_setting(text,bool,session) text", in -> setting(in, (Boolean) in.get(1)));
        routines.lenient("set_config(text,text,bool,session) text", in -> {
            in.session().set(String.valueOf(in.get(0)), (String) in.get(1), Boolean.TRUE.equals(in.get(2)));
            return setting(in, false);
        });
        CatalogFunctions.declare(routines);
    }

    private static List<String> currentSchemas(Arguments in) {
        List<String> schemas = in.session().currentSchemas();
        return (Boolean) in.get(0) && !schemas.contains(SearchPath.CATALOG)
                ? Exprs.concat(List.of(SearchPath.CATALOG), schemas)
                : schemas;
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
}
