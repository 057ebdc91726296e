package io.millrace.sql.plan;

import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Builds, inspects and rewrites expressions. Nothing here descends into the plan of a subquery. */
public final class Exprs {

    private static final Set<String> VOLATILE = Set.of("random()", "gen_random_uuid()", "clock_timestamp(session)");

    private Exprs() {}

    static String functionName(String signature) {
        int open = signature.indexOf('(');
        return open < 0 ? signature : signature.substring(0, open);
    }

    public static Expr nullOf(SqlType type) {
        return new Literal(null, type);
    }

    public static Expr text(String value) {
        return new Literal(value, SqlType.TEXT);
    }

    public static Expr int8(long value) {
        return new Literal(value, SqlType.INT8);
    }

    public static Expr condition(String function, Expr... arguments) {
        return new Call(function, SqlType.BOOL, arguments);
    }

    public static Expr not(Expr operand) {
        return condition(Expr.NOT, operand);
    }

    /** Returns a reference to each column of a row of these types. */
    public static List<Expr> identity(List<SqlType> types) {
        return IntStream.range(0, types.size())
                .<Expr>mapToObj(i -> new Expr.Column(i, types.get(i)))
                .toList();
    }

    public static List<SqlType> types(List<? extends Expr> expressions) {
        return expressions.stream().map(Expr::type).toList();
    }

    public static boolean isCall(Expr expr, String function) {
        return expr instanceof Call call && call.function().equals(function);
    }

    /** Splits a condition at its ANDs. TRUE has no conjuncts. */
    public static List<Expr> conjuncts(Expr condition) {
        List<Expr> conjuncts = new ArrayList<>();
        if (isCall(condition, Expr.AND)) {
            ((Call) condition).arguments().forEach(argument -> conjuncts.addAll(conjuncts(argument)));
        } else if (!condition.equals(Expr.TRUE)) {
            conjuncts.add(condition);
        }
        return conjuncts;
    }

    public static Expr and(List<Expr> conditions) {
        return connect(Expr.AND, conditions, Expr.TRUE);
    }

    public static Expr or(List<Expr> conditions) {
        return connect(Expr.OR, conditions, Expr.FALSE);
    }

    private static Expr connect(String function, List<Expr> conditions, Expr none) {
        if (conditions.isEmpty()) {
            return none;
        }
        return conditions.size() == 1 ? conditions.getFirst() : new Call(function, conditions, SqlType.BOOL);
    }

    /** Returns the comparison that gives the same result for swapped operands. */
    public static String mirror(String comparison) {
        return switch (comparison) {
            case "<" -> ">";
            case "<=" -> ">=";
            case ">" -> "<";
            case ">=" -> "<=";
            default -> comparison;
        };
    }

    public static List<Expr> children(Expr expr) {
        return switch (expr) {
            case Call call -> call.arguments();
            case Expr.Subquery subquery -> concat(subquery.arguments(), subquery.operands());
            default -> List.of();
        };
    }

    public static Expr mapChildren(Expr expr, UnaryOperator<Expr> mapper) {
        return switch (expr) {
            case Call call -> new Call(call.function(), map(call.arguments(), mapper), call.type());
            case Expr.Subquery query ->
                new Expr.Subquery(
                        query.form(),
                        query.plan(),
                        map(query.arguments(), mapper),
                        map(query.operands(), mapper),
                        query.comparison(),
                        query.type(),
                        query.position());
            default -> expr;
        };
    }

    /** Replaces the outermost nodes for which the function does not return null. */
    public static Expr replace(Expr expr, UnaryOperator<Expr> replacement) {
        Expr replaced = replacement.apply(expr);
        return replaced != null ? replaced : mapChildren(expr, child -> replace(child, replacement));
    }

    /** Replaces each column by the expression at its index. */
    public static Expr substitute(Expr expr, List<Expr> columns) {
        return replace(expr, node -> node instanceof Expr.Column column ? columns.get(column.index()) : null);
    }

    public static Expr renumber(Expr expr, IntUnaryOperator indexes) {
        return replace(
                expr,
                node -> node instanceof Expr.Column column
                        ? new Expr.Column(indexes.applyAsInt(column.index()), column.type())
                        : null);
    }

    public static Expr shift(Expr expr, int distance) {
        return distance == 0 ? expr : renumber(expr, index -> index + distance);
    }

    public static boolean contains(Expr expr, Predicate<Expr> test) {
        if (test.test(expr)) {
            return true;
        }
        for (Expr child : children(expr)) {
            if (contains(child, test)) {
                return true;
            }
        }
        return false;
    }

    public static void visit(Expr expr, Consumer<Expr> visitor) {
        visitor.accept(expr);
        for (Expr child : children(expr)) {
            visit(child, visitor);
        }
    }

    /** Returns the indexes of the columns that the expression reads. */
    public static BitSet columns(Expr expr) {
        BitSet columns = new BitSet();
        visit(expr, node -> {
            if (node instanceof Expr.Column column) {
                columns.set(column.index());
            }
        });
        return columns;
    }

    public static boolean readsClock(Expr expr) {
        return contains(expr, Expr.NOW::equals);
    }

    public static boolean hasOuter(Expr expr) {
        return contains(expr, Expr.Outer.class::isInstance);
    }

    public static boolean hasSubquery(Expr expr) {
        return contains(expr, Expr.Subquery.class::isInstance);
    }

    /** Whether two evaluations on the same row may differ. */
    public static boolean isVolatile(Expr expr) {
        return contains(
                expr,
                node -> (node instanceof Call call && VOLATILE.contains(call.function()))
                        || (node instanceof Expr.Subquery query && Plans.contains(query.plan(), Exprs::isVolatile)));
    }

    public static <T, R> List<R> map(List<T> list, Function<? super T, ? extends R> mapper) {
        List<R> mapped = new ArrayList<>(list.size());
        for (T element : list) {
            mapped.add(mapper.apply(element));
        }
        return mapped;
    }

    public static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
        List<T> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }
}
