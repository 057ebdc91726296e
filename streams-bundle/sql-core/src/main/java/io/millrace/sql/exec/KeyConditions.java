package io.millrace.sql.exec;

import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.function.ExpressionCompiler;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The conditions on a scan that select ranges of one index.
 *
 * @param alternatives a row must meet one of them
 */
record KeyConditions(Index index, List<Conjunction> alternatives) {

    /**
     * A comparison of a column with values that do not depend on the scanned row.
     *
     * @param comparison {@link Expr#IS_NULL}, {@link Expr#ANY} for an array, {@link Expr#IN}, or one of {@link Expr#COMPARISONS}
     * @param joined whether the operand reads the row of the other side of a join
     */
    record Term(String column, String comparison, List<Expr> operands, boolean joined) {

        boolean isSingle() {
            return comparison.equals("=") || comparison.equals(Expr.IS_NULL);
        }

        boolean isList() {
            return comparison.equals(Expr.IN) || comparison.equals(Expr.ANY);
        }
    }

    /** @param lower of the key after the prefix; null for none, like {@code upper} */
    record Conjunction(List<Term> prefix, Term lower, Term upper) {

        int selectivity() {
            return 3 * prefix.size() + (lower == null ? 0 : 1) + (upper == null ? 0 : 1);
        }
    }

    /** @param conditions over the columns; they may also read others */
    static KeyConditions of(Index index, List<Column> columns, List<Expr> conditions, List<Term> joins) {
        List<Term> terms = Exprs.concat(joins, terms(columns, conditions));
        KeyConditions best = new KeyConditions(index, List.of(conjunction(index, terms)));
        for (Expr condition : joins.isEmpty() ? conditions : List.<Expr>of()) {
            if (Exprs.isCall(condition, Expr.OR)) {
                KeyConditions split = new KeyConditions(
                        index,
                        Exprs.map(
                                ((Expr.Call) condition).arguments(),
                                part -> conjunction(
                                        index, Exprs.concat(terms(columns, Exprs.conjuncts(part)), terms))));
                best = split.selectivity() > best.selectivity() ? split : best;
            }
        }
        return best;
    }

    private static List<Term> terms(List<Column> columns, List<Expr> conditions) {
        List<Term> terms = new ArrayList<>();
        for (Expr condition : conditions) {
            if (!(condition instanceof Expr.Call(String function, List<Expr> arguments, SqlType _))) {
                continue;
            }
            if (function.equals(Expr.IS_NULL) || function.equals(Expr.IN)) {
                add(terms, columns, function, arguments);
            } else if (function.equals(Expr.ANY) && arguments.getFirst().equals(Exprs.text("="))) {
                add(terms, columns, function, arguments.subList(1, 3));
            } else if (Expr.COMPARISONS.contains(function) && !function.equals("<>")) {
                add(terms, columns, function, arguments);
                add(terms, columns, Exprs.mirror(function), arguments.reversed());
            }
        }
        return terms;
    }

    private static void add(List<Term> terms, List<Column> columns, String comparison, List<Expr> arguments) {
        List<Expr> operands = arguments.subList(1, arguments.size());
        if (arguments.getFirst() instanceof Expr.Column(int column, SqlType _)
                && column < columns.size()
                && operands.stream().allMatch(operand -> Exprs.columns(operand).isEmpty() && isRepeatable(operand))) {
            terms.add(new Term(columns.get(column).name(), comparison, operands, false));
        }
    }

    /** An operand is evaluated once for the index and again for each row. */
    static boolean isRepeatable(Expr operand) {
        return !Exprs.isVolatile(operand) && !Exprs.hasSubquery(operand);
    }

    /** The prefix has at most one list, because the ranges of several would multiply. */
    private static Conjunction conjunction(Index index, List<Term> terms) {
        List<Term> prefix = new ArrayList<>();
        for (Index.Key key : index.keys()) {
            Term equal = first(terms, key, Term::isSingle);
            if (equal == null && prefix.stream().noneMatch(Term::isList)) {
                equal = first(terms, key, Term::isList);
            }
            if (equal == null) {
                return new Conjunction(
                        prefix,
                        first(terms, key, term -> term.comparison.startsWith(">")),
                        first(terms, key, term -> term.comparison.startsWith("<")));
            }
            prefix.add(equal);
        }
        return new Conjunction(prefix, null, null);
    }

    private static Term first(List<Term> terms, Index.Key key, Predicate<Term> wanted) {
        for (Term term : terms) {
            if (term.column.equals(key.column()) && wanted.test(term)) {
                return term;
            }
        }
        return null;
    }

    /** Ranks the indexes, for lack of statistics. It is 0 if the whole index must be read. */
    int selectivity() {
        int least = Integer.MAX_VALUE;
        for (Conjunction alternative : alternatives) {
            least = Math.min(least, alternative.selectivity());
        }
        return least;
    }

    boolean usesJoin() {
        return alternatives.getFirst().prefix.stream().anyMatch(Term::joined);
    }

    /** Whether the rows come in this order. A key with one value orders nothing. */
    boolean isSortedBy(List<Index.Key> order) {
        Predicate<Index.Key> varies = key -> {
            Term fixed = first(alternatives.getFirst().prefix, key, Term::isSingle);
            return fixed == null || !alternatives.stream().allMatch(alternative -> alternative.prefix.contains(fixed));
        };
        List<Index.Key> wanted = order.stream().filter(varies).toList();
        return wanted.equals(
                index.keys().stream().filter(varies).limit(wanted.size()).toList());
    }

    /** Returns a function from the row of the other side of a join, if there is one, to the ranges. */
    Function<Object[], List<KeyRange>> compile(ExpressionCompiler compiler) {
        Map<Term, UnaryOperator<Object[]>> operands = new IdentityHashMap<>();
        return row -> {
            Function<Term, Object[]> values =
                    term -> operands.computeIfAbsent(term, _ -> compiler.projection(term.operands))
                            .apply(row);
            List<KeyRange> ranges = new ArrayList<>();
            try {
                alternatives.forEach(alternative -> addRanges(alternative, values, ranges));
                return ranges;
            } catch (SqlException _) {
                // Another condition may guard the operand. If not, the filter raises the error.
                return List.of(KeyRange.ALL);
            }
        };
    }

    private static void addRanges(Conjunction terms, Function<Term, Object[]> operands, List<KeyRange> ranges) {
        KeyRange.Bound lower = bound(terms.lower, operands);
        KeyRange.Bound upper = bound(terms.upper, operands);
        if ((lower != null && lower.value() == null) || (upper != null && upper.value() == null)) {
            return;
        }
        List<List<?>> values = Exprs.map(terms.prefix, term -> values(term, operands.apply(term)));
        int count = values.stream().mapToInt(List::size).reduce(1, Math::multiplyExact);
        for (int i = 0; i < count; i++) {
            List<Object> prefix = new ArrayList<>();
            for (List<?> candidates : values) {
                prefix.add(candidates.get(i % candidates.size()));
            }
            ranges.add(new KeyRange(prefix, lower, upper));
        }
    }

    private static KeyRange.Bound bound(Term term, Function<Term, Object[]> operands) {
        return term == null ? null : new KeyRange.Bound(operands.apply(term)[0], term.comparison.endsWith("="));
    }

    private static List<?> values(Term term, Object[] operands) {
        if (term.comparison.equals(Expr.IS_NULL)) {
            return Collections.singletonList(null);
        }
        List<?> given = term.comparison.equals(Expr.ANY) && operands[0] instanceof List<?> array
                ? array
                : Arrays.asList(operands);
        return given.stream().filter(Objects::nonNull).toList();
    }
}
