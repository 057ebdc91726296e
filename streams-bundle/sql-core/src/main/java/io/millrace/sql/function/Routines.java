package io.millrace.sql.function;

import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The built-in functions and operators. A declaration is a signature and a result type, as in
 * {@code left(text,int4) text}. {@code setof}, {@code aggregate} or {@code window} may precede the result type, and
 * {@code zone} or {@code session} may follow the parameters. Names separated by commas are synonyms.
 */
public final class Routines {

    private static final Routines ALL = new Routines();

    private final Map<String, Routine> bySignature = new HashMap<>();
    private final Map<String, List<Routine>> byName = new HashMap<>();

    private Routines() {
        IntegerFunctions.declare(this);
        NumericFunctions.declare(this);
        FloatFunctions.declare(this);
        TextFunctions.declare(this);
        PatternFunctions.declare(this);
        BinaryFunctions.declare(this);
        DateTimeFunctions.declare(this);
        ArrayFunctions.declare(this);
        JsonFunctions.declare(this);
        JsonConstructors.declare(this);
        JsonPathFunctions.declare(this);
        NumberTemplate.declare(this);
        Periods.declare(this);
        SystemFunctions.declare(this);
        Aggregates.declare(this);
    }

    /** Returns the overloads with this name; none if it is unknown. */
    public static List<Routine> named(String name) {
        return ALL.byName.getOrDefault(name, List.of());
    }

    public static Set<String> names() {
        return Collections.unmodifiableSet(ALL.byName.keySet());
    }

    static Routine get(String signature) {
        Routine routine = ALL.bySignature.get(signature);
        if (routine == null) {
            throw SqlState.UNDEFINED_FUNCTION.error("this release has no function " + signature + "; upgrade the node");
        }
        return routine;
    }

    void add(String declaration, Routine.Body body) {
        int open = declaration.indexOf('(');
        int close = declaration.indexOf(')');
        String list = declaration.substring(open + 1, close);
        List<String> parameters = new ArrayList<>(
                list.isEmpty() ? List.of() : List.of(list.replace("...", "").split(",")));
        Routine.Context context = Routine.Context.NONE;
        if (list.endsWith("zone") || list.endsWith("session")) {
            context = Routine.Context.valueOf(parameters.removeLast().toUpperCase(Locale.ROOT));
        }
        String[] result = declaration.substring(close + 2).split(" ");
        Routine.Category category = switch (result[0]) {
            case "setof" -> Routine.Category.SET;
            case "aggregate" -> Routine.Category.AGGREGATE;
            case "window" -> Routine.Category.WINDOW;
            default -> Routine.Category.SCALAR;
        };
        String[] names = declaration.substring(0, open).split(",");
        String signature = names[0] + "(" + list + ")";
        Routine routine = new Routine(
                signature,
                names[0],
                List.copyOf(parameters),
                list.contains("..."),
                context,
                result[result.length - 1],
                category,
                body);
        if (bySignature.put(signature, routine) != null) {
            throw new IllegalStateException("declared twice: " + signature);
        }
        for (String name : names) {
            byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(routine);
        }
    }

    /** Declares a function that returns NULL if its argument is NULL. */
    @SuppressWarnings("unchecked") // The binder has checked the argument's type.
    <A> void unary(String declaration, Function<A, Object> function) {
        add(declaration, (_, arguments) -> {
            Evaluator argument = arguments[0];
            return row -> {
                Object value = argument.evaluate(row);
                return value == null ? null : function.apply((A) value);
            };
        });
    }

    /** Declares a function that returns NULL if either argument is NULL. */
    @SuppressWarnings("unchecked") // The binder has checked the arguments' types.
    <A, B> void binary(String declaration, BiFunction<A, B, Object> function) {
        add(declaration, (_, arguments) -> {
            Evaluator first = arguments[0];
            Evaluator second = arguments[1];
            return row -> {
                Object left = first.evaluate(row);
                Object right = second.evaluate(row);
                return left == null || right == null ? null : function.apply((A) left, (B) right);
            };
        });
    }

    /** Declares a function that returns NULL if any argument is NULL. */
    void strict(String declaration, Function<Arguments, Object> function) {
        lenient(declaration, arguments -> arguments.hasNull() ? null : function.apply(arguments));
    }

    /** Declares a function that also receives NULLs. */
    void lenient(String declaration, Function<Arguments, Object> function) {
        add(declaration, (call, evaluators) -> {
            Arguments arguments = new Arguments(call, evaluators);
            return row -> {
                Object result = function.apply(arguments.load(row));
                arguments.clear();
                return result;
            };
        });
    }
}
