package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Binds a table's whole row, or a row constructor, where it is converted to JSON or counted. Rows are not values. */
record RowBinder(ExpressionBinder expressions) {

    boolean isRow(Expression expression) {
        return expression instanceof Expression.Row || table(expression) != null;
    }

    /** Returns null if the expression names no table. */
    private List<String> table(Expression expression) {
        return switch (expression) {
            case Expression.Star star -> star.qualifier();
            case Expression.Name(List<String> parts, int _)
            when parts.size() == 1 && expressions.scope.find(parts) == null && expressions.scope.knows(parts) -> parts;
            default -> null;
        };
    }

    /** Binds any expression, and gives a row as json. */
    Expr json(Expression expression) {
        if (!isRow(expression)) {
            return expressions.bind(expression);
        }
        Expr object = expressions.binding.functions.call(
                "json_of_columns",
                fields(expression, this::json).stream()
                        .flatMap(field -> Stream.of(Exprs.text(field.name()), field.expr()))
                        .toList());
        return unlessPadded(expression, object);
    }

    /** Returns the arguments of {@code count}: one that is NULL if the row is, and for DISTINCT its fields. */
    List<Expr> counted(Expression row, boolean distinct) {
        List<Scope.Field> fields = fields(row, expressions::bind);
        return Exprs.concat(
                List.of(unlessPadded(row, Expr.TRUE)),
                distinct ? Exprs.map(fields, field -> expressions.binding.typing.key(field.expr())) : List.of());
    }

    private List<Scope.Field> fields(Expression row, Function<Expression, Expr> binder) {
        if (!(row instanceof Expression.Row(List<Expression> values, int _))) {
            List<Scope.Field> fields = expressions.scope.expand(table(row));
            expressions.binding.spend(fields.size());
            return fields;
        }
        if (values.stream().anyMatch(Expression.Star.class::isInstance)) {
            throw SqlException.unsupported("* in a row constructor");
        }
        return Scope.fields(
                IntStream.rangeClosed(1, values.size()).mapToObj(i -> "f" + i).toList(), Exprs.map(values, binder));
    }

    /** A row with which an outer join pads is NULL as a whole. */
    private Expr unlessPadded(Expression row, Expr value) {
        Expr witness = row instanceof Expression.Row ? null : expressions.scope.witness(table(row));
        SqlType type = value.type();
        return witness == null
                ? value
                : new Expr.Call(Expr.CASE, type, Exprs.condition(Expr.IS_NULL, witness), Exprs.nullOf(type), value);
    }
}
