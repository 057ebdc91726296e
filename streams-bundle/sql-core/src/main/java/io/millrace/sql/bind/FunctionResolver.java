package io.millrace.sql.bind;

import io.millrace.sql.function.Casts;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses among the overloads of a function or operator, by the steps in the chapter "Type Conversion" of PostgreSQL's manual. */
final class FunctionResolver {

    private static final char POLYMORPHIC = 'P';

    /** These are bound by rules of their own, and are not routines. */
    private static final List<String> SPECIAL = List.of(
            "coalesce", "nullif", "row_to_json", "json_each", "jsonb_each", "json_each_text", "jsonb_each_text");

    /** An overload with its arguments converted, and followed by its context if it has one. */
    record Resolved(Routine routine, List<Expr> arguments, SqlType type) {
        Call call() {
            return new Call(routine.signature(), arguments, type);
        }
    }

    private final Binding binding;

    FunctionResolver(Binding binding) {
        this.binding = binding;
    }

    Call call(String name, List<Expr> arguments) {
        return resolve(name, arguments).call();
    }

    Resolved resolve(String name, List<Expr> arguments) {
        List<SqlType> types = Exprs.map(arguments, argument -> argument.type().unconstrained());
        boolean onPath = name.startsWith("current_schema") && binding.mode != Binding.Mode.STREAMING;
        Routine routine = choose(onPath ? "session_" + name : name, types);
        SqlType element = elementType(routine, types);
        List<Expr> converted = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            Expr argument = arguments.get(i);
            SqlType wanted = type(routine.parameter(i), element);
            if (wanted == null) {
                converted.add(name.equals("pg_typeof") ? argument : binding.typing.known(argument));
            } else {
                converted.add(types.get(i).equals(wanted) ? argument : binding.typing.cast(argument, wanted));
            }
        }
        switch (routine.context()) {
            case ZONE -> converted.add(binding.zone());
            case SESSION -> converted.add(new Literal(binding.session, SqlType.UNKNOWN));
            case NONE -> {}
        }
        Resolved resolved = new Resolved(routine, converted, type(routine.result(), element));
        if (routine.context() == Routine.Context.SESSION
                || resolved.type().isNamedOid()
                || (arguments.isEmpty() && Exprs.isVolatile(resolved.call()))) {
            binding.requireOneTime(name + "(), which does not depend on the row alone,");
        }
        return resolved;
    }

    /** Returns null for a parameter that takes any type. */
    private static SqlType type(String declared, SqlType element) {
        return switch (declared) {
            case Routine.ANY -> null;
            case Routine.ELEMENT -> element;
            case Routine.ARRAY -> element.arrayOf();
            default -> SqlType.parse(declared);
        };
    }

    private static Routine choose(String name, List<SqlType> types) {
        boolean operator = !Character.isLetter(name.charAt(0)) && name.charAt(0) != '_';
        List<Routine> candidates = Routines.named(name).stream()
                .filter(routine -> routine.accepts(types.size()) && fits(routine, types))
                .toList();
        if (candidates.isEmpty()) {
            throw SqlState.UNDEFINED_FUNCTION.error(
                    operator
                            ? "operator does not exist: " + describe(name, types, true)
                            : "function " + describe(name, types, false) + " does not exist" + hint(name));
        }
        List<SqlType> known =
                types.stream().filter(type -> !type.is(Kind.UNKNOWN)).distinct().toList();
        List<SqlType> assumed = known.size() == 1 ? Collections.nCopies(types.size(), known.getFirst()) : types;
        if (operator) {
            candidates = narrow(candidates, routine -> count(types, i -> isExact(routine, i, assumed)) == types.size());
        }
        candidates = best(candidates, routine -> count(types, i -> isExact(routine, i, types)));
        candidates = best(
                candidates,
                routine -> count(
                        types,
                        i -> isExact(routine, i, types)
                                || (isPreferred(routine, i)
                                        && category(routine, i) == types.get(i).category())));
        candidates = byUnknownArguments(candidates, types);
        candidates = narrow(candidates, routine -> fits(routine, assumed));
        if (candidates.size() > 1) {
            throw SqlState.AMBIGUOUS_FUNCTION.error((operator ? "operator " : "function ")
                    + describe(name, types, operator) + " is not unique; add a cast");
        }
        return candidates.getFirst();
    }

    /** Nothing is suggested if only the arguments are wrong. */
    private static String hint(String name) {
        return Routines.named(name).isEmpty()
                ? NearestName.hint(
                        name,
                        Stream.concat(Routines.names().stream(), SPECIAL.stream())
                                .toList())
                : "";
    }

    private static List<Routine> byUnknownArguments(List<Routine> candidates, List<SqlType> types) {
        Predicate<Routine> wanted = _ -> true;
        for (int index = 0; index < types.size() && candidates.size() > 1; index++) {
            int i = index;
            if (!types.get(i).is(Kind.UNKNOWN)) {
                continue;
            }
            Set<Character> categories =
                    candidates.stream().map(routine -> category(routine, i)).collect(Collectors.toSet());
            if (categories.size() > 1 && !categories.contains('S')) {
                return candidates;
            }
            char chosen = categories.contains('S') ? 'S' : categories.iterator().next();
            boolean preferred =
                    candidates.stream().anyMatch(routine -> category(routine, i) == chosen && isPreferred(routine, i));
            wanted = wanted.and(routine -> category(routine, i) == chosen && (!preferred || isPreferred(routine, i)));
        }
        return narrow(candidates, wanted);
    }

    /** Keeps the candidates that pass, or all if none does. */
    private static List<Routine> narrow(List<Routine> candidates, Predicate<Routine> test) {
        return best(candidates, routine -> test.test(routine) ? 1 : 0);
    }

    private static List<Routine> best(List<Routine> candidates, Function<Routine, Integer> score) {
        if (candidates.size() == 1) {
            return candidates;
        }
        List<Integer> scores = Exprs.map(candidates, score);
        int highest = Collections.max(scores);
        return IntStream.range(0, scores.size())
                .filter(i -> scores.get(i) == highest)
                .mapToObj(candidates::get)
                .toList();
    }

    private static int count(List<SqlType> types, IntPredicate test) {
        return (int) IntStream.range(0, types.size()).filter(test).count();
    }

    private static boolean isExact(Routine routine, int index, List<SqlType> types) {
        return routine.parameter(index).equals(types.get(index).toString());
    }

    private static boolean isPreferred(Routine routine, int index) {
        return category(routine, index) != POLYMORPHIC && Typing.isPreferred(SqlType.parse(routine.parameter(index)));
    }

    private static char category(Routine routine, int index) {
        return Routine.isPolymorphic(routine.parameter(index))
                ? POLYMORPHIC
                : SqlType.parse(routine.parameter(index)).category();
    }

    private static boolean fits(Routine routine, List<SqlType> types) {
        for (int i = 0; i < types.size(); i++) {
            String parameter = routine.parameter(i);
            if (!Routine.isPolymorphic(parameter) && !Casts.isImplicit(types.get(i), SqlType.parse(parameter))) {
                return false;
            }
        }
        return elementType(routine, types) != null;
    }

    /** Returns the type that {@code element} stands for; null if the arguments do not agree on one. */
    private static SqlType elementType(Routine routine, List<SqlType> types) {
        List<SqlType> elements = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            SqlType type = types.get(i);
            if (routine.parameter(i).equals(Routine.ELEMENT)) {
                elements.add(type);
            } else if (routine.parameter(i).equals(Routine.ARRAY)) {
                if (!type.array() && !type.is(Kind.UNKNOWN)) {
                    return null;
                }
                elements.add(type.element());
            }
        }
        if (elements.isEmpty()) {
            return SqlType.UNKNOWN;
        }
        SqlType element = Typing.commonType(elements);
        boolean takesArray = routine.parameters().contains(Routine.ARRAY);
        if (!Typing.allImplicit(elements, element)
                || (takesArray && elements.stream().allMatch(SqlType.UNKNOWN::equals))) {
            return null;
        }
        return element.array() && (takesArray || routine.result().equals(Routine.ARRAY)) ? null : element;
    }

    private static String describe(String name, List<SqlType> types, boolean operator) {
        List<String> names = Exprs.map(types, SqlType::sqlName);
        if (!operator) {
            return name + "(" + String.join(", ", names) + ")";
        }
        return (names.size() > 1 ? names.getFirst() + " " : "") + name + " " + names.getLast();
    }
}
