package io.millrace.sql.function;

import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A compiled SQL/JSON path in lax mode, without arithmetic. Items are the nodes of a {@link Jsonb}. A predicate yields one
 * item: true, false, or null for unknown.
 */
final class JsonPath {

    private static final int MAX_TOKENS = 500;
    private static final Pattern TOKEN = Pattern.compile(
            "\\s*+(\"[^\"\\\\]*+\"|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?!\\w)|\\$\\w*+|[A-Za-z_]\\w*+|[=!<>]=|<>|&&|\\|\\||\\S)");
    private static final List<String> COMPARISONS = List.of("==", "!=", "<>", "<", "<=", ">", ">=");

    /** @param current the item that the innermost filter tests */
    private record Context(Object root, Map<?, ?> variables, Object current) {}

    private interface Node {
        List<Object> items(Context context);
    }

    private interface Predicate extends Node {
        Boolean test(Context context);

        @Override
        default List<Object> items(Context context) {
            return Collections.singletonList(test(context));
        }
    }

    private final List<String> tokens = new ArrayList<>();
    private final Node path;
    private int next;
    private int filters;

    JsonPath(String text) {
        Matcher token = TOKEN.matcher(text);
        while (token.lookingAt()) {
            tokens.add(token.group(1));
            token.region(token.end(), text.length());
            if (tokens.size() > MAX_TOKENS) {
                throw SqlState.STATEMENT_TOO_COMPLEX.error("a JSON path has more than " + MAX_TOKENS + " tokens");
            }
        }
        accept("lax");
        path = disjunction();
        if (next < tokens.size()) {
            throw unexpected();
        }
    }

    List<Object> evaluate(Object root, Map<?, ?> variables) {
        return path.items(new Context(root, variables, null));
    }

    private String peek() {
        return next < tokens.size() ? tokens.get(next) : "";
    }

    private boolean accept(String token) {
        boolean found = peek().equals(token);
        next += found ? 1 : 0;
        return found;
    }

    private void expect(String token) {
        if (!accept(token)) {
            throw unexpected();
        }
    }

    private SqlException unexpected() {
        return peek().isEmpty()
                ? SqlState.SYNTAX_ERROR.error("syntax error at end of jsonpath input")
                : SqlException.unsupported("\"" + peek() + "\" at this place of a JSON path");
    }

    private Predicate predicate(Node node) {
        if (node instanceof Predicate predicate) {
            return predicate;
        }
        throw peek().matches("like_regex|[-+*/%].*")
                ? unexpected()
                : SqlState.SYNTAX_ERROR.error("syntax error in jsonpath input: expected a condition");
    }

    private Node disjunction() {
        Node left = conjunction();
        return accept("||") ? connect(predicate(left), predicate(disjunction()), true) : left;
    }

    private Node conjunction() {
        Node left = comparison();
        return accept("&&") ? connect(predicate(left), predicate(conjunction()), false) : left;
    }

    /** @param decisive the value that decides the result alone */
    private static Predicate connect(Predicate left, Predicate right, Boolean decisive) {
        return context -> {
            Boolean first = left.test(context);
            Boolean second = decisive.equals(first) ? decisive : right.test(context);
            return decisive.equals(second) || first != null ? second : null;
        };
    }

    private Node comparison() {
        if (accept("!")) {
            Predicate operand = predicate(primary());
            return (Predicate) context -> {
                Boolean value = operand.test(context);
                return value == null ? null : (Boolean) !value;
            };
        }
        Node left = accessors(primary());
        if (accept("starts")) {
            expect("with");
            return anyPair(
                    left,
                    primary(),
                    (a, b) -> a instanceof String text && b instanceof String start ? text.startsWith(start) : null);
        }
        String operator = peek();
        if (!COMPARISONS.contains(operator)) {
            return left;
        }
        next++;
        IntPredicate test = Evaluators.comparison(operator.replace("==", "=").replace("!=", "<>"));
        return anyPair(left, accessors(primary()), (a, b) -> compare(a, b, test));
    }

    /** JSON's null differs from every other value, but has no order. */
    private static Boolean compare(Object left, Object right, IntPredicate test) {
        if ((left == null) != (right == null)) {
            return test.test(-1) && test.test(1);
        }
        Jsonb first = new Jsonb(left);
        Jsonb second = new Jsonb(right);
        return left instanceof List || left instanceof Map || !first.typeName().equals(second.typeName())
                ? null
                : (Boolean) test.test(first.compareTo(second));
    }

    private static Predicate anyPair(Node left, Node right, BiFunction<Object, Object, Boolean> test) {
        return context -> {
            Boolean result = false;
            List<Object> seconds = each(right.items(context), JsonPath::elements);
            for (Object first : each(left.items(context), JsonPath::elements)) {
                Checkpoint.pass();
                for (Object second : seconds) {
                    Boolean holds = test.apply(first, second);
                    if (holds == null) {
                        result = null;
                    } else if (holds) {
                        return true;
                    }
                }
            }
            return result;
        };
    }

    private Node primary() {
        boolean exists = accept("exists");
        if (exists || peek().equals("(")) {
            expect("(");
            Node inner = disjunction();
            expect(")");
            return exists ? (Predicate) context -> !inner.items(context).isEmpty() : inner;
        }
        if (accept("$")) {
            return context -> Collections.singletonList(context.root);
        }
        if (filters > 0 && accept("@")) {
            return context -> Collections.singletonList(context.current);
        }
        String token = peek();
        if (!token.matches("\\$.+|\".*\"|-?\\d.*|true|false|null")) {
            throw unexpected();
        }
        next++;
        if (token.startsWith("$")) {
            return context -> Collections.singletonList(variable(context, token.substring(1)));
        }
        List<Object> constant = Collections.singletonList(Jsonb.parse(token).root());
        return _ -> constant;
    }

    private static Object variable(Context context, String name) {
        if (!context.variables.containsKey(name)) {
            throw SqlState.UNDEFINED_OBJECT.error("could not find jsonpath variable \"" + name + "\"");
        }
        return context.variables.get(name);
    }

    private Node accessors(Node input) {
        if (accept(".")) {
            Function<Object, List<?>> member = member();
            return accessors(context -> each(input.items(context), member));
        }
        if (accept("[")) {
            Function<List<?>, List<?>> subscripts = accept("*") ? array -> array : subscripts();
            expect("]");
            return accessors(context -> each(input.items(context), item -> subscripts.apply(elements(item))));
        }
        if (!accept("?")) {
            return input;
        }
        expect("(");
        filters++;
        Predicate filter = predicate(disjunction());
        filters--;
        expect(")");
        return accessors(context -> each(
                each(input.items(context), JsonPath::elements),
                item -> Boolean.TRUE.equals(filter.test(new Context(context.root, context.variables, item)))
                        ? Collections.singletonList(item)
                        : List.of()));
    }

    private Function<Object, List<?>> member() {
        String token = peek();
        boolean method = next + 1 < tokens.size() && tokens.get(next + 1).equals("(");
        if (!token.matches(method ? "size|type" : "\\*|\".*\"|[A-Za-z_]\\w*")) {
            throw unexpected();
        }
        next += method ? 2 : 1;
        if (method) {
            expect(")");
            return item -> List.of(
                    token.equals("type")
                            ? new Jsonb(item).typeName()
                            : BigDecimal.valueOf(elements(item).size()));
        }
        String key = token.replace("\"", "");
        return item -> each(elements(item), element -> switch (element) {
            case Map<?, ?> object when token.equals("*") -> new ArrayList<>(object.values());
            case Map<?, ?> object when object.containsKey(key) -> Collections.singletonList(object.get(key));
            case null, default -> List.of();
        });
    }

    private Function<List<?>, List<?>> subscripts() {
        Function<List<?>, Long> from = index();
        Function<List<?>, Long> to = accept("to") ? index() : from;
        Function<List<?>, List<?>> rest = accept(",") ? subscripts() : _ -> List.of();
        return array -> {
            int start = Math.clamp(from.apply(array), 0, array.size());
            List<Object> items =
                    new ArrayList<>(array.subList(start, Math.clamp(to.apply(array) + 1, start, array.size())));
            items.addAll(rest.apply(array));
            ArrayFunctions.checkSize(items.size());
            return items;
        };
    }

    private Function<List<?>, Long> index() {
        if (accept("last")) {
            return array -> array.size() - 1L;
        }
        if (!peek().matches("-?\\d{1,9}")) {
            throw unexpected();
        }
        long index = Long.parseLong(tokens.get(next++));
        return _ -> index;
    }

    /** In lax mode, any other item stands for an array of itself. */
    private static List<?> elements(Object item) {
        return item instanceof List<?> array ? array : Collections.singletonList(item);
    }

    private static List<Object> each(List<?> items, Function<Object, List<?>> step) {
        List<Object> results = new ArrayList<>();
        for (Object item : items) {
            Checkpoint.pass();
            results.addAll(step.apply(item));
            ArrayFunctions.checkSize(results.size());
        }
        return results;
    }
}
