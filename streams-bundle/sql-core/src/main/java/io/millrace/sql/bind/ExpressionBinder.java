package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Expression.Operation;
import io.millrace.sql.ast.Query;
import io.millrace.sql.function.Casts;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/** Binds the expressions of one clause. */
final class ExpressionBinder {

    final Binding binding;
    final Scope scope;
    /** Null if the clause allows no aggregate, window or set-returning calls. */
    final Slots slots;

    final String clause;
    final QueryBinder queries;

    private final Typing typing;

    ExpressionBinder(QueryBinder queries, Scope scope, Slots slots, String clause) {
        this.binding = queries.binding;
        this.typing = binding.typing;
        this.queries = queries;
        this.scope = scope;
        this.slots = slots;
        this.clause = clause;
    }

    Expr condition(Expression expression, String subject) {
        return binding.step(expression.position(), () -> typing.condition(bind(expression), subject));
    }

    Expr bindAs(Expression expression, SqlType type, String subject) {
        return binding.step(expression.position(), () -> typing.assign(bind(expression), type, subject));
    }

    Expr key(Expression expression) {
        return binding.step(expression.position(), () -> typing.key(bind(expression)));
    }

    List<SortKey> order(List<Query.SortItem> items) {
        return Exprs.map(items, item -> new SortKey(key(item.expression()), item.descending(), item.nullsFirst()));
    }

    List<Expr> bindAll(List<Expression> expressions) {
        return Exprs.map(expressions, this::bind);
    }

    Expr bind(Expression expression) {
        return binding.step(expression.position(), () -> switch (expression) {
            case Expression.Name name -> scope.resolve(name.parts());
            case Expression.NumberConstant number -> number(number.text());
            case Expression.Constant constant ->
                new Literal(constant.value(), constant.value() instanceof Boolean ? SqlType.BOOL : SqlType.UNKNOWN);
            case Expression.Parameter parameter -> binding.parameters.get(parameter.number());
            case Operation operation -> operation(operation.operator(), operation.operands());
            case Expression.Invocation call -> new CallBinder(this, call).bind();
            case Expression.Cast cast -> cast(cast);
            case Expression.Case choice -> choice(choice);
            case Expression.Array array -> array(array, null);
            case Expression.FieldAccess access -> field(access);
            case Expression.Quantified quantified -> new PredicateBinder(this).quantified(quantified);
            case Expression.ScalarQuery query -> subquery(Expr.Subquery.Form.SCALAR, query.query());
            case Expression.Exists query -> subquery(Expr.Subquery.Form.EXISTS, query.query());
            case Expression.ArrayQuery query -> subquery(Expr.Subquery.Form.ARRAY, query.query());
            case Expression.Default _ -> throw SqlState.SYNTAX_ERROR.error("DEFAULT is not allowed in this context");
            case Expression.Row _, Expression.Star _ -> throw SqlException.unsupported("a row as a value");
        });
    }

    private static Expr number(String text) {
        BigDecimal value = Numbers.parseNumeric(text);
        boolean integer = text.chars().allMatch(c -> c == '-' || Character.isDigit(c));
        int bits = integer ? value.toBigInteger().bitLength() : Long.SIZE;
        return bits >= Long.SIZE
                ? new Literal(value, SqlType.NUMERIC)
                : new Literal(value.longValue(), bits < Integer.SIZE ? SqlType.INT4 : SqlType.INT8);
    }

    private Expr operation(String operator, List<Expression> operands) {
        Expression first = operands.getFirst();
        return switch (operator) {
            case Operation.AND -> Exprs.and(Exprs.map(operands, operand -> condition(operand, operator)));
            case Operation.OR -> Exprs.or(Exprs.map(operands, operand -> condition(operand, operator)));
            case Operation.NOT -> Exprs.not(condition(first, operator));
            case Operation.IS_TRUE -> Exprs.condition(Expr.COALESCE, condition(first, operator), Expr.FALSE);
            case Operation.IS_FALSE ->
                Exprs.condition(Expr.COALESCE, Exprs.not(condition(first, operator)), Expr.FALSE);
            case Operation.IS_UNKNOWN -> Exprs.condition(Expr.IS_NULL, condition(first, operator));
            case Operation.IS_NULL, Operation.IS_NOT_NULL ->
                new PredicateBinder(this).nullTest(first, operator.equals(Operation.IS_NULL));
            case Operation.IS_DISTINCT -> new PredicateBinder(this).compare(Expr.IS_DISTINCT, first, operands.get(1));
            case Operation.IN -> new PredicateBinder(this).in(first, operands.subList(1, operands.size()));
            case Operation.SUBSCRIPT, Operation.SLICE -> subscript(bind(first), operands.subList(1, operands.size()));
            case "||" ->
                operands.size() == 2
                        ? concat(bind(first), bind(operands.get(1)))
                        : binding.functions.call(operator, bindAll(operands));
            default ->
                Expr.COMPARISONS.contains(operator)
                        ? new PredicateBinder(this).compare(operator, first, operands.get(1))
                        : binding.functions.call(operator, bindAll(operands));
        };
    }

    /** A string can be concatenated with anything but an array. */
    private Expr concat(Expr left, Expr right) {
        List<Expr> operands = List.of(left, right);
        boolean arrays = left.type().array() || right.type().array();
        boolean ownOperator = operands.stream()
                .anyMatch(operand ->
                        operand.type().is(Kind.JSONB) || operand.type().is(Kind.BYTEA));
        boolean text = !arrays
                && operands.stream()
                        .anyMatch(operand -> operand.type().isString() || (Typing.isUnknown(operand) && !ownOperator));
        return binding.functions.call(
                "||", text ? Exprs.map(operands, operand -> typing.cast(operand, SqlType.TEXT)) : operands);
    }

    private Expr subscript(Expr container, List<Expression> indexes) {
        if (container.type().is(Kind.JSONB) && indexes.size() == 1) {
            Expr step = bind(indexes.getFirst());
            if (!step.type().isString() && !Casts.isImplicit(step.type(), SqlType.INT4)) {
                throw SqlState.DATATYPE_MISMATCH.error("a jsonb subscript must be an integer or text");
            }
            return binding.functions.call("jsonb_extract_path", List.of(container, typing.cast(step, SqlType.TEXT)));
        }
        if (!container.type().array()) {
            throw SqlState.DATATYPE_MISMATCH.error("cannot subscript type " + Typing.name(container.type()));
        }
        List<Expr> arguments = Exprs.concat(List.of(container), Exprs.map(indexes, index -> {
            Expr bound = bindAs(index, SqlType.INT4, "an array subscript");
            return container.type().isVector()
                    ? binding.functions.call("+", List.of(bound, new Literal(1L, SqlType.INT4)))
                    : bound;
        }));
        return binding.functions.call(indexes.size() == 1 ? "array_element" : "array_slice", arguments);
    }

    private Expr cast(Expression.Cast cast) {
        boolean typedArray =
                cast.operand() instanceof Expression.Array && cast.type().array();
        return typing.cast(
                typedArray
                        ? array((Expression.Array) cast.operand(), cast.type().element())
                        : bind(cast.operand()),
                cast.type());
    }

    /** @param type the element type that a cast demands; null if there is none */
    private Expr array(Expression.Array array, SqlType type) {
        List<Expr> elements = bindAll(array.elements());
        if (elements.stream().anyMatch(element -> element.type().array())) {
            throw SqlException.unsupported("an array with more than one dimension");
        }
        if (elements.isEmpty() && type == null) {
            throw SqlState.INDETERMINATE_DATATYPE.error(
                    "cannot determine type of empty array; add a cast, as in ARRAY[]::integer[]");
        }
        if (elements.isEmpty()) {
            return new Literal(List.of(), type.arrayOf());
        }
        return binding.functions.call(
                "array_of",
                type == null
                        ? typing.unify(elements, "ARRAY")
                        : Exprs.map(elements, element -> typing.cast(element, type)));
    }

    private Expr field(Expression.FieldAccess access) {
        Expr record = bind(access.operand());
        int index = List.of("x", "n").indexOf(access.field());
        if (!record.type().is(Kind.RECORD) || index < 0) {
            throw SqlState.WRONG_OBJECT_TYPE.error(
                    "column notation ." + access.field() + " applied to type " + Typing.name(record.type()));
        }
        return binding.functions.call("record_field", List.of(record, new Literal((long) index, SqlType.INT4)));
    }

    private Expr choice(Expression.Case choice) {
        List<Expr> conditions = Exprs.map(
                choice.conditions(),
                when -> choice.operand() == null
                        ? condition(when, "CASE/WHEN")
                        : typing.compare("=", typing.known(bind(choice.operand())), bind(when)));
        // The ELSE result comes first, because PostgreSQL prefers its type.
        Expr otherwise = choice.otherwise() == null ? Exprs.nullOf(SqlType.UNKNOWN) : bind(choice.otherwise());
        List<Expr> results = typing.unify(Exprs.concat(List.of(otherwise), bindAll(choice.results())), "CASE");
        boolean simple = choice.operand() != null
                && conditions.stream()
                                .map(when -> ((Call) when).argument(0))
                                .distinct()
                                .count()
                        == 1;
        if (choice.operand() != null && !simple && Exprs.isVolatile(conditions.getFirst())) {
            throw SqlException.unsupported("a volatile CASE operand with WHEN values of different types");
        }
        List<Expr> arguments =
                new ArrayList<>(simple ? List.of(((Call) conditions.getFirst()).argument(0)) : List.of());
        for (int i = 0; i < conditions.size(); i++) {
            arguments.add(simple ? ((Call) conditions.get(i)).argument(1) : conditions.get(i));
            arguments.add(results.get(i + 1));
        }
        arguments.add(results.getFirst());
        return withoutSets(
                new Call(
                        simple ? Expr.SIMPLE_CASE : Expr.CASE,
                        arguments,
                        results.getFirst().type()),
                "CASE");
    }

    static Expr withoutSets(Expr expr, String construct) {
        if (Slots.uses(expr, Slots.SETS)) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("set-returning functions are not allowed in " + construct);
        }
        return expr;
    }

    private Expr subquery(Expr.Subquery.Form form, Query query) {
        Scope.Correlation correlation = new Scope.Correlation(scope);
        Plan plan = queries.within(correlation).bind(query).plan();
        if (form != Expr.Subquery.Form.EXISTS && plan.width() != 1) {
            throw SqlState.SYNTAX_ERROR.error("subquery must return only one column");
        }
        if (form == Expr.Subquery.Form.ARRAY && plan.types().getFirst().array()) {
            throw SqlException.unsupported("an array with more than one dimension");
        }
        SqlType type = switch (form) {
            case SCALAR -> plan.types().getFirst();
            case ARRAY -> plan.types().getFirst().arrayOf();
            default -> SqlType.BOOL;
        };
        return new Expr.Subquery(form, plan, correlation.arguments, List.of(), null, type, query.position());
    }
}
