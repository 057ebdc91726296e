package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Expression.Invocation;
import io.millrace.sql.ast.Expression.Operation;
import io.millrace.sql.ast.Query;
import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.grammar.SqlParser.ArgumentContext;
import io.millrace.sql.grammar.SqlParser.ArgumentsContext;
import io.millrace.sql.grammar.SqlParser.ArithmeticContext;
import io.millrace.sql.grammar.SqlParser.ArrayContext;
import io.millrace.sql.grammar.SqlParser.AtTimeZoneContext;
import io.millrace.sql.grammar.SqlParser.CaseContext;
import io.millrace.sql.grammar.SqlParser.CastContext;
import io.millrace.sql.grammar.SqlParser.CollateContext;
import io.millrace.sql.grammar.SqlParser.ColumnReferenceContext;
import io.millrace.sql.grammar.SqlParser.ComparisonContext;
import io.millrace.sql.grammar.SqlParser.ConjunctionContext;
import io.millrace.sql.grammar.SqlParser.ExpressionContext;
import io.millrace.sql.grammar.SqlParser.ExpressionsContext;
import io.millrace.sql.grammar.SqlParser.ExtractContext;
import io.millrace.sql.grammar.SqlParser.FunctionCallContext;
import io.millrace.sql.grammar.SqlParser.InfixContext;
import io.millrace.sql.grammar.SqlParser.IntervalConstantContext;
import io.millrace.sql.grammar.SqlParser.KeywordConstantContext;
import io.millrace.sql.grammar.SqlParser.NegationContext;
import io.millrace.sql.grammar.SqlParser.NumberContext;
import io.millrace.sql.grammar.SqlParser.OverlayContext;
import io.millrace.sql.grammar.SqlParser.ParameterContext;
import io.millrace.sql.grammar.SqlParser.ParenthesizedContext;
import io.millrace.sql.grammar.SqlParser.PositionContext;
import io.millrace.sql.grammar.SqlParser.PredicateContext;
import io.millrace.sql.grammar.SqlParser.PrefixContext;
import io.millrace.sql.grammar.SqlParser.PrimaryContext;
import io.millrace.sql.grammar.SqlParser.PrimaryValueContext;
import io.millrace.sql.grammar.SqlParser.QuantifiedContext;
import io.millrace.sql.grammar.SqlParser.RowContext;
import io.millrace.sql.grammar.SqlParser.ScalarQueryContext;
import io.millrace.sql.grammar.SqlParser.SessionValueContext;
import io.millrace.sql.grammar.SqlParser.SignContext;
import io.millrace.sql.grammar.SqlParser.SliceContext;
import io.millrace.sql.grammar.SqlParser.StringConstantContext;
import io.millrace.sql.grammar.SqlParser.StringContext;
import io.millrace.sql.grammar.SqlParser.SubscriptContext;
import io.millrace.sql.grammar.SqlParser.SubstringContext;
import io.millrace.sql.grammar.SqlParser.TestContext;
import io.millrace.sql.grammar.SqlParser.TestedQueryContext;
import io.millrace.sql.grammar.SqlParser.TrimContext;
import io.millrace.sql.grammar.SqlParser.TypeCastContext;
import io.millrace.sql.grammar.SqlParser.TypedConstantContext;
import io.millrace.sql.grammar.SqlParser.ValueContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.antlr.v4.runtime.Token;

/** Builds expressions from their parse trees. Special syntax becomes operators and function calls, as in PostgreSQL. */
final class ExpressionBuilder {

    private static final Set<String> COLLATIONS = Set.of("C", "POSIX", "default", "ucs_basic");

    private final QueryBuilder queries;

    ExpressionBuilder(QueryBuilder queries) {
        this.queries = queries;
    }

    Expression optional(ExpressionContext context) {
        return context == null ? null : build(context);
    }

    /** Returns no expressions for null. */
    List<Expression> list(ExpressionsContext context) {
        return context == null ? List.of() : all(context.expression());
    }

    /** Returns no arguments for null. */
    List<Expression> arguments(String function, ArgumentsContext context, int position) {
        List<NamedArguments.Argument> arguments = new ArrayList<>();
        for (ArgumentContext argument : context == null ? List.<ArgumentContext>of() : context.argument()) {
            arguments.add(new NamedArguments.Argument(Tokens.name(argument.name()), build(argument.expression())));
        }
        return NamedArguments.place(function, arguments, position);
    }

    private List<Expression> all(List<ExpressionContext> contexts) {
        List<Expression> expressions = new ArrayList<>();
        for (ExpressionContext context : contexts) {
            expressions.add(build(context));
        }
        return expressions;
    }

    Expression build(ExpressionContext context) {
        List<Expression> alternatives = new ArrayList<>();
        for (ConjunctionContext conjunction : context.conjunction()) {
            List<Expression> conditions = new ArrayList<>();
            for (NegationContext negation : conjunction.negation()) {
                conditions.add(queries.nested(negation.getChildCount() - 1, negation, () -> negation(negation)));
            }
            alternatives.add(connect(Operation.AND, conditions));
        }
        return connect(Operation.OR, alternatives);
    }

    private static Expression connect(String operator, List<Expression> operands) {
        return operands.size() == 1
                ? operands.getFirst()
                : new Operation(operator, operands, operands.getFirst().position());
    }

    private static Expression not(boolean negated, Expression operand) {
        return negated ? new Operation(Operation.NOT, operand.position(), operand) : operand;
    }

    private Expression negation(NegationContext context) {
        Expression result = comparison(context.comparison());
        for (TestContext test : context.test()) {
            result = test(result, test);
        }
        for (int i = context.NOT().size(); i > 0; i--) {
            result = not(true, result);
        }
        return result;
    }

    private Expression test(Expression operand, TestContext test) {
        int position = Tokens.position(test);
        boolean negated = test.NOT() != null || test.NOTNULL() != null;
        if (test.DISTINCT() != null) {
            return not(negated, new Operation(Operation.IS_DISTINCT, position, operand, comparison(test.comparison())));
        }
        return switch (test.getStop().getType()) {
            case SqlLexer.TRUE -> not(negated, new Operation(Operation.IS_TRUE, position, operand));
            case SqlLexer.FALSE -> not(negated, new Operation(Operation.IS_FALSE, position, operand));
            case SqlLexer.UNKNOWN -> not(negated, new Operation(Operation.IS_UNKNOWN, position, operand));
            default -> new Operation(negated ? Operation.IS_NOT_NULL : Operation.IS_NULL, position, operand);
        };
    }

    private Expression comparison(ComparisonContext context) {
        Expression left = predicate(context.predicate(0));
        if (context.op == null) {
            return left;
        }
        String operator = context.op.getText().replace("!=", "<>");
        int position = Tokens.position(context.op);
        return context.quantified() != null
                ? quantified(left, operator, context.quantified(), position)
                : new Operation(
                        operator,
                        position,
                        left,
                        CatalogLetter.comparedWith(left, context.predicate(1))
                                .orElseGet(() -> predicate(context.predicate(1))));
    }

    private Expression quantified(Expression left, String operator, QuantifiedContext context, int position) {
        return queries.nested(
                1,
                context,
                () -> new Expression.Quantified(
                        left,
                        operator,
                        context.ALL() != null,
                        context.query() == null ? null : queries.build(context.query()),
                        optional(context.expression()),
                        position));
    }

    private Expression predicate(PredicateContext context) {
        Expression operand = value(context.value(0));
        if (context.getChildCount() == 1) {
            return operand;
        }
        int position = Tokens.position((Token) context.getChild(1).getPayload());
        boolean negated = context.NOT() != null;
        if (context.OVERLAPS() != null) {
            return overlaps(operand, value(context.value(1)), position);
        }
        if (context.BETWEEN() != null) {
            Expression low = value(context.value(1));
            Expression high = value(context.value(2));
            Expression between = between(operand, low, high, position);
            return not(
                    negated,
                    context.SYMMETRIC() == null
                            ? between
                            : new Operation(Operation.OR, position, between, between(operand, high, low, position)));
        }
        if (context.query() != null) {
            return not(
                    negated,
                    new Expression.Quantified(operand, "=", false, queries.build(context.query()), null, position));
        }
        if (context.IN() != null) {
            List<Expression> operands = new ArrayList<>(List.of(operand));
            operands.addAll(queries.nested(1, context, () -> list(context.expressions())));
            return not(negated, new Operation(Operation.IN, operands, position));
        }
        String operator =
                (negated ? "!" : "") + (context.SIMILAR() != null ? "~" : "~~") + (context.ILIKE() != null ? "*" : "");
        if (context.quantified() != null) {
            if (context.SIMILAR() != null) {
                throw SqlState.SYNTAX_ERROR.error("SIMILAR TO does not take ANY or ALL", position);
            }
            return quantified(operand, operator, context.quantified(), position);
        }
        List<Expression> pattern =
                context.value().stream().skip(1).map(this::value).toList();
        boolean plain = context.SIMILAR() == null && context.ESCAPE() == null;
        return new Operation(
                operator,
                position,
                operand,
                plain
                        ? pattern.getFirst()
                        : new Invocation(
                                context.SIMILAR() != null ? "similar_to_escape" : "like_escape", pattern, position));
    }

    private static Expression overlaps(Expression left, Expression right, int position) {
        if (left instanceof Expression.Row(List<Expression> first, int _)
                && right instanceof Expression.Row(List<Expression> second, int _)
                && first.size() == 2
                && second.size() == 2) {
            return new Invocation(
                    "overlaps", Stream.concat(first.stream(), second.stream()).toList(), position);
        }
        throw SqlState.SYNTAX_ERROR.error("OVERLAPS needs a start and an end in parentheses on either side", position);
    }

    private static Expression between(Expression operand, Expression low, Expression high, int position) {
        return new Operation(
                Operation.AND,
                position,
                new Operation(">=", position, operand, low),
                new Operation("<=", position, operand, high));
    }

    Expression value(ValueContext context) {
        return queries.nested(1, context, () -> operation(context));
    }

    private Expression operation(ValueContext context) {
        int position = Tokens.position(context);
        return switch (context) {
            case PrimaryValueContext c -> primary(c.primary());
            case ArithmeticContext c ->
                new Operation(c.op.getText(), Tokens.position(c.op), value(c.value(0)), value(c.value(1)));
            case InfixContext c ->
                new Operation(
                        (c.operator().op != null
                                        ? c.operator().op
                                        : c.operator().getStart())
                                .getText(),
                        Tokens.position(c.operator()),
                        value(c.value(0)),
                        value(c.value(1)));
            case TypeCastContext c -> new Expression.Cast(value(c.value()), Tokens.type(c.typeName()), position);
            case SignContext c -> sign(c.op.getText(), value(c.value()), position);
            case PrefixContext c -> new Operation(c.SYMBOL().getText(), position, value(c.value()));
            case SubscriptContext c -> subscript(Operation.SUBSCRIPT, c.value(), build(c.expression()));
            case SliceContext c ->
                subscript(
                        Operation.SLICE,
                        c.value(),
                        c.from == null ? number(1, position) : build(c.from),
                        c.to == null ? number(Integer.MAX_VALUE, position) : build(c.to));
            case AtTimeZoneContext c ->
                new Invocation("timezone", List.of(value(c.value(1)), value(c.value(0))), position);
            default -> collate((CollateContext) context);
        };
    }

    private Expression subscript(String operator, ValueContext array, Expression... indexes) {
        if (array instanceof SliceContext || (array instanceof SubscriptContext && indexes.length > 1)) {
            throw SqlException.unsupported("an array with more than one dimension")
                    .at(Tokens.position(array));
        }
        return new Operation(
                operator,
                Stream.concat(Stream.of(value(array)), Stream.of(indexes)).toList(),
                Tokens.position(array));
    }

    private Expression collate(CollateContext context) {
        if (!COLLATIONS.contains(Tokens.builtInName(context.qualifiedName()))) {
            throw SqlException.unsupported("a collation other than \"C\"").at(Tokens.position(context.qualifiedName()));
        }
        return value(context.value());
    }

    private static Expression number(int value, int position) {
        return new Expression.NumberConstant(Integer.toString(value), position);
    }

    /** The minus belongs to a number, so that -2147483648 is an integer. */
    private static Expression sign(String sign, Expression operand, int position) {
        if (sign.equals("-") && operand instanceof Expression.NumberConstant(String text, int _)) {
            return new Expression.NumberConstant(text.startsWith("-") ? text.substring(1) : "-" + text, position);
        }
        return new Operation(sign, position, operand);
    }

    private Expression primary(PrimaryContext context) {
        int position = Tokens.position(context);
        return switch (context) {
            case NumberContext c -> new Expression.NumberConstant(c.getText(), position);
            case StringConstantContext c -> string(c.string());
            case ColumnReferenceContext c ->
                c.star != null
                        ? new Expression.Star(Tokens.parts(c.qualifiedName()), position)
                        : new Expression.Name(Tokens.parts(c.qualifiedName()), position);
            case KeywordConstantContext c ->
                c.DEFAULT() != null
                        ? new Expression.Default(position)
                        : new Expression.Constant(c.NULL() != null ? null : (Object) (c.TRUE() != null), position);
            case ParameterContext c ->
                new Expression.Parameter(
                        c.getText().length() > 6
                                ? 0
                                : Integer.parseInt(c.getText().substring(1)),
                        position);
            case FunctionCallContext c -> invocation(c);
            case ParenthesizedContext c -> parenthesized(c);
            case RowContext c -> new Expression.Row(list(c.expressions()), position);
            case ArrayContext c -> new Expression.Array(list(c.expressions()), position);
            case CaseContext c ->
                new Expression.Case(optional(c.operand), all(c.when), all(c.then), optional(c.otherwise), position);
            case CastContext c -> new Expression.Cast(build(c.expression()), Tokens.type(c.typeName()), position);
            case TypedConstantContext c ->
                new Expression.Cast(string(c.string()), Tokens.type(c.constantType()), position);
            case IntervalConstantContext c -> interval(c);
            case ScalarQueryContext c -> new Expression.ScalarQuery(queries.build(c.query()), position);
            case TestedQueryContext c ->
                c.EXISTS() != null
                        ? new Expression.Exists(queries.build(c.query()), position)
                        : new Expression.ArrayQuery(queries.build(c.query()), position);
            case SessionValueContext c ->
                new Invocation(Identifiers.lowerCase(c.getStart().getText()), List.of(), position);
            case ExtractContext c ->
                new Invocation(
                        "extract",
                        List.of(
                                c.string() != null
                                        ? string(c.string())
                                        : new Expression.Constant(Tokens.name(c.label()), position),
                                build(c.expression())),
                        position);
            case PositionContext c ->
                new Invocation("position", List.of(value(c.value(1)), value(c.value(0))), position);
            case OverlayContext c -> new Invocation("overlay", all(c.expression()), position);
            case SubstringContext c ->
                new Invocation(
                        "substring",
                        c.length != null && c.from == null
                                ? List.of(
                                        build(c.expression(0)),
                                        number(1, position),
                                        new Expression.Cast(build(c.length), SqlType.INT4, position))
                                : all(c.expression()),
                        position);
            default -> trim((TrimContext) context);
        };
    }

    private static Expression string(StringContext context) {
        return new Expression.Constant(Tokens.string(context), Tokens.position(context));
    }

    private Expression parenthesized(ParenthesizedContext context) {
        List<Expression> items = list(context.expressions());
        Expression inner = items.size() == 1 ? items.getFirst() : new Expression.Row(items, Tokens.position(context));
        return context.label() == null
                ? inner
                : new Expression.FieldAccess(inner, Tokens.name(context.label()), Tokens.position(context));
    }

    private static Expression interval(IntervalConstantContext context) {
        String amount = Tokens.string(context.string()).strip();
        int position = Tokens.position(context);
        if (!amount.matches(context.SECOND() != null ? "[+-]?\\d+(\\.\\d+)?" : "[+-]?\\d+")) {
            throw SqlException.unsupported("a unit after an interval that is not a whole number")
                    .at(position);
        }
        return new Expression.Cast(
                new Expression.Constant(amount + " " + context.unit.getText(), position), SqlType.INTERVAL, position);
    }

    private Expression trim(TrimContext context) {
        List<Expression> arguments = new ArrayList<>(list(context.expressions()));
        if (context.characters != null) {
            arguments.add(context.FROM() != null ? arguments.size() : 0, build(context.characters));
        }
        return new Invocation(
                context.LEADING() != null ? "ltrim" : context.TRAILING() != null ? "rtrim" : "btrim",
                arguments,
                Tokens.position(context));
    }

    private Expression invocation(FunctionCallContext context) {
        String name = context.qualifiedName() != null
                ? Tokens.builtInName(context.qualifiedName())
                : Identifiers.lowerCase(context.getStart().getText());
        int position = Tokens.position(context);
        if (context.orderBy().size() > 1) {
            throw SqlState.SYNTAX_ERROR.error("cannot use multiple ORDER BY clauses with WITHIN GROUP", position);
        }
        Query.Window over = null;
        if (context.OVER() != null) {
            over = context.window() != null
                    ? queries.window(context.window())
                    : new Query.Window(Tokens.name(context.name()), List.of(), List.of(), null);
        }
        return new Invocation(
                name,
                arguments(name, context.arguments(), position),
                context.arguments() == null && context.getChild(2).getText().equals("*"),
                context.DISTINCT() != null,
                queries.order(context.orderBy(0)),
                context.within != null,
                optional(context.expression()),
                over,
                position);
    }
}
