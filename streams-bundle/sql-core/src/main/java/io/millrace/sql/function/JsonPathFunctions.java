package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Map;

/** The functions and operators that take a {@link JsonPath}, as text. */
final class JsonPathFunctions {

    private JsonPathFunctions() {}

    static void declare(Routines routines) {
        for (String parameters : List.of("(jsonb,text) ", "(jsonb,text,jsonb) ")) {
            routines.strict("jsonb_path_query" + parameters + "setof jsonb", in -> Exprs.map(items(in), Jsonb::new));
            routines.strict(
                    "jsonb_path_query_array" + parameters + "jsonb", in -> Jsonb.of(ArrayFunctions.checked(items(in))));
            routines.strict("jsonb_path_query_first" + parameters + "jsonb", in -> {
                List<Object> items = items(in);
                return items.isEmpty() ? null : new Jsonb(items.getFirst());
            });
            routines.strict(
                    "jsonb_path_exists,@?" + parameters + "bool",
                    in -> !items(in).isEmpty());
            routines.strict("jsonb_path_match" + parameters + "bool", in -> match(items(in), false));
        }
        routines.strict("@@(jsonb,text) bool", in -> match(items(in), true));
    }

    private static List<Object> items(Arguments in) {
        JsonPath path = in.cached(JsonPath.class, List.of(in.text(1)), () -> new JsonPath(in.text(1)));
        if (!((in.count() > 2 ? in.json(2) : Map.of()) instanceof Map<?, ?> variables)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("\"vars\" argument is not an object");
        }
        return path.evaluate(in.json(0), variables);
    }

    private static Object match(List<Object> items, boolean silent) {
        if (items.size() == 1 && (items.getFirst() == null || items.getFirst() instanceof Boolean)) {
            return items.getFirst();
        }
        if (silent) {
            return null;
        }
        throw SqlState.DATA_EXCEPTION.error("single boolean result is expected");
    }
}
