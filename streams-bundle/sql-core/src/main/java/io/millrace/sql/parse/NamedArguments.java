package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Puts arguments such as {@code days => 3} in their places, for the functions whose parameters have names in PostgreSQL. */
final class NamedArguments {

    /** @param name null if it is given by its position */
    record Argument(String name, Expression value) {}

    private NamedArguments() {}

    private static List<String> parameters(String function) {
        return switch (function) {
            case "make_interval" -> List.of("years", "months", "weeks", "days", "hours", "mins", "secs");
            case "make_date" -> List.of("year", "month", "day");
            case "make_time" -> List.of("hour", "min", "sec");
            case "make_timestamp", "make_timestamptz" ->
                List.of("year", "month", "mday", "hour", "min", "sec", "timezone");
            case "jsonb_set" -> List.of("jsonb_in", "path", "replacement", "create_if_missing");
            default -> function.startsWith("jsonb_path_") ? List.of("target", "path", "vars") : List.of();
        };
    }

    static List<Expression> place(String function, List<Argument> arguments, int position) {
        List<String> parameters = parameters(function);
        List<Expression> placed =
                new ArrayList<>(Collections.nCopies(Math.max(parameters.size(), arguments.size()), null));
        boolean named = false;
        for (int i = 0; i < arguments.size(); i++) {
            Argument argument = arguments.get(i);
            int at = argument.value.position();
            if (named && argument.name == null) {
                throw SqlState.SYNTAX_ERROR.error("positional argument cannot follow named argument", at);
            }
            named = argument.name != null;
            if (named && parameters.isEmpty()) {
                throw SqlException.unsupported("a named argument of " + function)
                        .at(at);
            }
            int index = named ? parameters.indexOf(argument.name) : i;
            if (index < 0) {
                throw SqlState.UNDEFINED_FUNCTION.error(
                        "function " + function + " has no parameter \"" + argument.name + "\""
                                + NearestName.hint(argument.name, parameters),
                        at);
            }
            if (placed.set(index, argument.value) != null) {
                throw SqlState.SYNTAX_ERROR.error("argument \"" + argument.name + "\" is given more than once", at);
            }
        }
        if (function.equals("make_interval")) {
            placed.replaceAll(value -> Objects.requireNonNullElse(value, new Expression.NumberConstant("0", position)));
        }
        while (!placed.isEmpty() && placed.getLast() == null) {
            placed.removeLast();
        }
        if (placed.contains(null)) {
            throw SqlState.UNDEFINED_FUNCTION.error(
                    "function " + function + " needs the argument \"" + parameters.get(placed.indexOf(null)) + "\"",
                    position);
        }
        return placed;
    }
}
