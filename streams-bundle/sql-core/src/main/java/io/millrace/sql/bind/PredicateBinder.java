package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Binds comparisons, whose operands may be rows, lists, arrays or subqueries. */
final class PredicateBinder {

    private static final Map<String, String> NEGATIONS =
            Map.of("=", "<>", "<>", "=", "<", ">=", ">=", "<", ">", "<=", "<=", ">");

    private final ExpressionBinder expressions;
    private final Typing typing;

    PredicateBinder(ExpressionBinder expressions) {
        this.expressions = expressions;
        this.typing = expressions.binding.typing;
    }

    private static List<Expression> fields(Expression expression) {
        return expression instanceof Expression.Row row ? row.fields() : List.of(expression);
    }

    Expr nullTest(Expression operand, boolean wantsNull) {
        return Exprs.and(Exprs.map(fields(operand), field -> {
            Expr isNull = Exprs.condition(Expr.IS_NULL, typing.known(expressions.bind(field)));
            return wantsNull ? isNull : Exprs.not(isNull);
        }));
    }

    Expr compare(String function, Expression left, Expression right) {
        if (!(left instanceof Expression.Row first && right instanceof Expression.Row second)) {
            return typing.compare(function, expressions.bind(left), expressions.bind(right));
        }
        if (first.fields().size() != second.fields().size()) {
            throw SqlState.SYNTAX_ERROR.error("unequal number of entries in row expressions");
        }
        int count = first.fields().size();
        BiFunction<String, Integer, Expr> pair = (name, i) -> typing.compare(
                name,
                expressions.bind(first.fields().get(i)),
                expressions.bind(second.fields().get(i)));
        List<Expr> terms = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (function.equals("=") || function.equals("<>") || function.equals(Expr.IS_DISTINCT)) {
                terms.add(pair.apply(function, i));
            } else {
                // Rows are ordered by their first fields that differ.
                List<Expr> equalBefore = IntStream.range(0, i)
                        .mapToObj(before -> pair.apply("=", before))
                        .toList();
                terms.add(Exprs.and(Exprs.concat(
                        equalBefore, List.of(pair.apply(i == count - 1 ? function : function.substring(0, 1), i)))));
            }
        }
        return function.equals("=") ? Exprs.and(terms) : Exprs.or(terms);
    }

    /** As in PostgreSQL, two or more constants get one common type with the operand; the other items are compared one by one. */
    Expr in(Expression operand, List<Expression> items) {
        if (operand instanceof Expression.Row) {
            return Exprs.or(Exprs.map(items, item -> compare("=", operand, item)));
        }
        Expr left = expressions.bind(operand);
        List<Expr> values = expressions.bindAll(items);
        List<Expr> constants =
                values.stream().filter(PredicateBinder::readsNoColumn).toList();
        List<SqlType> types = Exprs.types(Exprs.concat(List.of(left), constants));
        SqlType common = Typing.commonType(types);
        List<Expr> terms = new ArrayList<>();
        if (constants.size() > 1 && Typing.allImplicit(types, common) && !common.array()) {
            expressions.binding.enums.warnOfUnknownLabels(Exprs.concat(List.of(left), constants));
            SqlType type = Typing.comparisonType("=", left.type(), common);
            terms.add(new Call(
                    Expr.IN,
                    Exprs.concat(
                            List.of(typing.operand(left, type)),
                            Exprs.map(
                                    constants,
                                    value -> typing.operand(typing.operand(value, common.unconstrained()), type))),
                    SqlType.BOOL));
            values = values.stream().filter(value -> !readsNoColumn(value)).toList();
        }
        for (Expr value : values) {
            terms.add(typing.compare("=", terms.isEmpty() ? left : expressions.bind(operand), value));
        }
        return Exprs.or(terms);
    }

    private static boolean readsNoColumn(Expr expr) {
        return !Slots.uses(expr, 0);
    }

    /** ALL is the negation of ANY with the opposite operator. */
    Expr quantified(Expression.Quantified quantified) {
        String operator = quantified.operator();
        if (quantified.all()) {
            operator =
                    NEGATIONS.getOrDefault(operator, operator.startsWith("!") ? operator.substring(1) : "!" + operator);
        }
        Expr any = quantified.query() != null ? anyRow(quantified, operator) : anyElement(quantified, operator);
        return quantified.all() ? Exprs.not(any) : any;
    }

    private Expr anyElement(Expression.Quantified quantified, String operator) {
        Expr left = expressions.bind(quantified.operand());
        Expr array = expressions.bind(quantified.array());
        if (!array.type().array() && !Typing.isUnknown(array)) {
            throw SqlState.WRONG_OBJECT_TYPE.error("op ANY/ALL (array) requires array on right side");
        }
        SqlType type = Typing.comparisonType(
                quantified.operator(), left.type(), array.type().element());
        if (type.array()) {
            throw SqlException.unsupported("an array with more than one dimension");
        }
        if (left.type().isEnum() && operator.matches("[<>]=?")) {
            throw SqlException.unsupported("comparing the order of an enum with an array's elements");
        }
        if (!Expr.COMPARISONS.contains(operator)) {
            return expressions.binding.functions.call("like_any", List.of(left, array, Exprs.text(operator)));
        }
        return Exprs.condition(
                Expr.ANY, Exprs.text(operator), typing.operand(left, type), typing.operand(array, type.arrayOf()));
    }

    private Expr anyRow(Expression.Quantified quantified, String operator) {
        List<Expr> operands = expressions.bindAll(fields(quantified.operand()));
        Scope.Correlation correlation = new Scope.Correlation(expressions.scope);
        Plan plan =
                expressions.queries.within(correlation).bind(quantified.query()).plan();
        if (plan.width() != operands.size()) {
            throw SqlState.SYNTAX_ERROR.error(
                    "subquery has too " + (plan.width() > operands.size() ? "many" : "few") + " columns");
        }
        if (!Expr.COMPARISONS.contains(operator) || (operands.size() > 1 && !operator.equals("="))) {
            throw SqlException.unsupported("this operator with ANY or ALL of a subquery");
        }
        List<Expr> columns = Exprs.identity(plan.types());
        List<Call> pairs = IntStream.range(0, operands.size())
                .mapToObj(i -> typing.compare(operator, operands.get(i), columns.get(i)))
                .toList();
        Plan converted = Plans.project(plan, Exprs.map(pairs, pair -> pair.argument(1)));
        return new Expr.Subquery(
                Expr.Subquery.Form.ANY,
                converted,
                correlation.arguments,
                Exprs.map(pairs, pair -> pair.argument(0)),
                operator,
                SqlType.BOOL,
                quantified.position());
    }
}
