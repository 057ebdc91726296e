package io.millrace.sql.system;

import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.List;
import java.util.Map;

/** The rows about what every node has: types, functions and access methods. */
final class BuiltInRows {

    static final long HEAP = 2;
    static final long BTREE = 403;
    /** Keys are compared in one way only. */
    static final long OPERATOR_CLASS = 10_000;

    private static final long FIRST_FUNCTION_OID = 12_000;
    private static final Map<String, Long> PSEUDO_TYPES =
            Map.of(Routine.ANY, 2276L, Routine.ARRAY, 2277L, Routine.ELEMENT, 2283L);

    private record Function(String name, Routine routine) {}

    /** Loaded when a client first asks for functions. */
    private static final class Functions {
        static final List<Function> ALL = Routines.names().stream()
                .filter(name -> Character.isLetter(name.charAt(0)))
                .sorted()
                .flatMap(name -> Routines.named(name).stream().map(routine -> new Function(name, routine)))
                .toList();
    }

    private BuiltInRows() {}

    static void addTo(Rows rows) {
        rows.row("oid amname amtype", HEAP, "heap", "t").addTo("pg_am");
        rows.row("oid amname amtype", BTREE, "btree", "i").addTo("pg_am");
        rows.row("oid opcmethod opcname", OPERATOR_CLASS, BTREE, "default_ops").addTo("pg_opclass");
        rows.row("oid lanname", 12, "internal").addTo("pg_language");
        if (rows.wants("pg_type")) {
            for (Kind kind : Kind.values()) {
                addType(rows, SqlType.of(kind));
                if (SqlType.of(kind).arrayOid() != 0) {
                    addType(rows, SqlType.of(kind).arrayOf());
                }
            }
            PSEUDO_TYPES.forEach((name, oid) -> rows.row("oid typlen typtype typcategory", oid, 4, "p", "P")
                    .set("typname", name.equals(Routine.ANY) ? name : "any" + name)
                    .addTo("pg_type"));
        }
        for (int i = 0; rows.wants("pg_proc") && i < Functions.ALL.size(); i++) {
            addFunction(rows, FIRST_FUNCTION_OID + i, Functions.ALL.get(i));
        }
    }

    /** Returns null if there is no such function. */
    static Routine routine(long oid) {
        long index = oid - FIRST_FUNCTION_OID;
        return index >= 0 && index < Functions.ALL.size() ? Functions.ALL.get((int) index).routine : null;
    }

    static String typeName(SqlType type) {
        return (type.array() && !type.isVector() ? "_" : "") + type.kind().typeName();
    }

    private static void addType(Rows rows, SqlType type) {
        String io = type.array() && !type.isVector() ? "array_" : typeName(type);
        rows.row(
                        "oid typname typlen typbyval",
                        type.oid(),
                        typeName(type),
                        type.size(),
                        type.size() > 0 && type.size() <= 8)
                .set("typtype typcategory", "PX".indexOf(type.category()) < 0 ? "b" : "p", "" + type.category())
                .set("typelem typarray", type.array() ? type.element().oid() : 0, type.arrayOid())
                .set("typinput typoutput", "pg_catalog." + io + "in", "pg_catalog." + io + "out")
                .set("typreceive typsend", io + "recv", io + "send")
                .addTo("pg_type");
    }

    private static void addFunction(Rows rows, long oid, Function function) {
        Routine routine = function.routine;
        String kind = switch (routine.category()) {
            case AGGREGATE -> "a";
            case WINDOW -> "w";
            case SCALAR, SET -> "f";
        };
        rows.row("oid proname prosrc prokind", oid, function.name, routine.signature(), kind)
                .set("prorettype proretset", typeOid(routine.result()), routine.category() == Routine.Category.SET)
                .set("pronargs", routine.parameters().size())
                .set("proargtypes", Exprs.map(routine.parameters(), BuiltInRows::typeOid))
                .addTo("pg_proc");
    }

    private static long typeOid(String declared) {
        return Routine.isPolymorphic(declared)
                ? PSEUDO_TYPES.get(declared)
                : SqlType.parse(declared).oid();
    }
}
