package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Binds one call of a function, an aggregate or a window function. */
final class CallBinder {

    static final String GROUPING = "grouping";
    private static final Set<String> ORDERED_SET = Set.of("percentile_cont", "percentile_disc", "mode");
    private static final Set<String> PICKS_BY_ORDER =
            Set.of("min", "max", "greatest", "least", "mode", "percentile_disc");
    private static final Set<String> PICKS_FIRST_ARGUMENT =
            Set.of("nullif", "any_value", "lag", "lead", "first_value", "last_value", "nth_value");
    private static final Pattern TAKES_ROWS =
            Pattern.compile("(row_|array_)?to_jsonb?|jsonb?_(build_array|build_object|agg|object_agg)");
    private static final Set<String> COMPARES = Set.of(
            "greatest", "least", "array_position", "array_positions", "array_remove", "array_replace", "min", "max");

    private final ExpressionBinder expressions;
    private final Binding binding;
    private final Expression.Invocation call;
    private final String name;
    private final RowBinder rows;

    /** Whether rows are taken as JSON. */
    private final boolean takesRows;

    CallBinder(ExpressionBinder expressions, Expression.Invocation call) {
        this(expressions, call, TAKES_ROWS.matcher(call.name()).matches());
    }

    private CallBinder(ExpressionBinder expressions, Expression.Invocation call, boolean takesRows) {
        this.rows = new RowBinder(expressions);
        this.takesRows = takesRows;
        this.expressions = expressions;
        this.binding = expressions.binding;
        this.call = call;
        this.name = call.name();
    }

    Expr bind() {
        if (name.equals("count") && takesOneRow()) {
            Routine count = binding.functions.resolve(name, List.of(Expr.TRUE)).routine();
            List<Expr> fields = rows.counted(call.arguments().getFirst(), call.distinct());
            return aggregate(
                    new FunctionResolver.Resolved(count, fields, SqlType.INT8), expressions.order(call.order()));
        }
        List<Expr> arguments = completed(Exprs.map(call.arguments(), this::argument));
        if (COMPARES.contains(name)) {
            arguments.stream().filter(argument -> !Typing.isUnknown(argument)).forEach(binding.typing::key);
        }
        List<SortKey> order = expressions.order(call.order());
        SqlType labelled = EnumOrder.commonType(call.withinGroup() ? Exprs.map(order, SortKey::expr) : arguments);
        if (labelled != null && PICKS_BY_ORDER.contains(name)) {
            List<Expr> positions = call.withinGroup()
                    ? arguments
                    : Exprs.map(arguments, argument -> binding.enums.position(argument, labelled));
            return binding.enums.label(bind(positions, binding.enums.sortKeys(order)), labelled);
        }
        Expr bound = bind(arguments, order);
        return PICKS_FIRST_ARGUMENT.contains(name)
                        && arguments.getFirst().type().isEnum()
                ? binding.typing.cast(bound, arguments.getFirst().type())
                : bound;
    }

    private boolean takesOneRow() {
        return call.arguments().size() == 1 && rows.isRow(call.arguments().getFirst());
    }

    private Expr argument(Expression argument) {
        if (takesRows
                && argument instanceof Expression.Invocation inner
                && inner.name().equals("array_agg")) {
            return binding.step(inner.position(), new CallBinder(expressions, inner, true)::bind);
        }
        return takesRows ? binding.step(argument.position(), () -> rows.json(argument)) : expressions.bind(argument);
    }

    /** Supplies the arguments and types that a shorter form of a call leaves out. */
    private List<Expr> completed(List<Expr> arguments) {
        Expr first = arguments.isEmpty() ? null : arguments.getFirst();
        if (name.equals("age") && arguments.size() == 1) {
            Expr today = expressions.bind(new Expression.Invocation("current_date", List.of(), call.position()));
            return List.of(today, first);
        }
        for (int end = 1; name.equals("overlaps") && end < arguments.size(); end += 2) {
            if (arguments.get(end).type().is(Kind.INTERVAL)) {
                arguments.set(end, binding.functions.call("+", List.copyOf(arguments.subList(end - 1, end + 1))));
            }
        }
        if (first != null && Typing.isUnknown(first) && (name.equals("to_char") || name.startsWith("percentile_"))) {
            boolean array = first instanceof Literal(String text, SqlType _) && text.startsWith("{");
            SqlType fraction = array ? SqlType.FLOAT8.arrayOf() : SqlType.FLOAT8;
            arguments.set(0, binding.typing.cast(first, name.equals("to_char") ? SqlType.TIMESTAMPTZ : fraction));
        }
        return arguments;
    }

    private Expr bind(List<Expr> given, List<SortKey> order) {
        List<Expr> arguments = given;
        Expr special = call.hasClauses() || arguments.isEmpty() ? null : special(arguments);
        if (special != null) {
            return special;
        }
        if (call.withinGroup() != ORDERED_SET.contains(name)) {
            throw SqlState.WRONG_OBJECT_TYPE.error(
                    "WITHIN GROUP is " + (call.withinGroup() ? "not allowed" : "required") + " for " + name);
        }
        if (call.withinGroup()) {
            arguments.forEach(argument ->
                    binding.constant(argument instanceof Literal ? Expr.TRUE : argument, "the fraction of " + name));
            arguments = Exprs.concat(arguments, Exprs.map(order, SortKey::expr));
        }
        Expr clock = arguments.isEmpty() && !call.hasClauses() ? clock() : null;
        if (clock != null) {
            return clock;
        }
        FunctionResolver.Resolved resolved =
                binding.functions.resolve(name.equals("json_agg") && takesOneRow() ? "json_rows_agg" : name, arguments);
        return switch (resolved.routine().category()) {
            case AGGREGATE, WINDOW -> aggregate(resolved, order);
            case SCALAR, SET -> function(resolved);
        };
    }

    /** Returns what a function of the current time stands for, which in a materialized view is its clock; or null. */
    private Expr clock() {
        if (binding.mode != Binding.Mode.STREAMING) {
            return name.equals("proctime") ? binding.functions.call("now", List.of()) : null;
        }
        return switch (name) {
            case "now", "current_timestamp", "transaction_timestamp", "statement_timestamp", "proctime" -> Expr.NOW;
            case "localtimestamp" -> binding.typing.cast(Expr.NOW, SqlType.TIMESTAMP);
            case "current_date" -> binding.typing.cast(Expr.NOW, SqlType.DATE);
            default -> null;
        };
    }

    /** Binds what looks like a function but has rules of its own; returns null for everything else. */
    private Expr special(List<Expr> arguments) {
        return switch (name) {
            case "coalesce" -> {
                List<Expr> unified = binding.typing.unify(arguments, "COALESCE");
                yield ExpressionBinder.withoutSets(
                        new Call(Expr.COALESCE, unified, unified.getFirst().type()), "COALESCE");
            }
            case "greatest", "least" ->
                binding.functions.call(name, binding.typing.unify(arguments, Identifiers.upperCase(name)));
            case "nullif" -> arguments.size() == 2 ? nullIf(arguments.getFirst(), arguments.getLast()) : null;
            case "row_to_json" -> takesOneRow() ? arguments.getFirst() : null;
            case GROUPING ->
                slots("grouping operations")
                        .add(new AggregateCall(GROUPING, arguments, false, Expr.TRUE, List.of(), SqlType.INT4));
            default ->
                arguments.size() == 1 && Routines.named(name).isEmpty()
                        ? SqlType.named(name)
                                .filter(type -> !type.is(Kind.UNKNOWN))
                                .map(type -> binding.typing.cast(arguments.getFirst(), type))
                                .orElse(null)
                        : null;
        };
    }

    /** The result has the type in which the first argument enters the comparison. */
    private Expr nullIf(Expr first, Expr second) {
        Call equal = binding.typing.compare("=", first, second);
        Expr compared = equal.argument(0);
        // PostgreSQL has operators that compare these types with wider ones directly.
        if (!compared.equals(first)
                && (first.type().is(Kind.FLOAT4)
                        || (first.type().category() == 'D' && compared.type().category() == 'D'))) {
            return new Call(
                    Expr.CASE,
                    first.type(),
                    equal,
                    Exprs.nullOf(first.type()),
                    expressions.bind(call.arguments().getFirst()));
        }
        return binding.functions.call(
                name,
                List.of(
                        compared.type().is(Kind.VARCHAR) ? binding.typing.cast(compared, SqlType.TEXT) : compared,
                        equal.argument(1)));
    }

    private Expr function(FunctionResolver.Resolved resolved) {
        if (call.hasClauses()) {
            throw SqlState.WRONG_OBJECT_TYPE.error(name + " is not an aggregate or window function");
        }
        if (resolved.routine().category() == Routine.Category.SCALAR) {
            return resolved.call();
        }
        if (expressions.slots == null) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "set-returning functions are not allowed in " + expressions.clause);
        }
        return expressions.slots.addSet(ExpressionBinder.withoutSets(resolved.call(), "the arguments of another"));
    }

    private Expr aggregate(FunctionResolver.Resolved resolved, List<SortKey> order) {
        boolean windowOnly = resolved.routine().category() == Routine.Category.WINDOW;
        if (!windowOnly && resolved.arguments().isEmpty() && !call.star()) {
            throw SqlState.WRONG_OBJECT_TYPE.error(
                    name + "(*) must be used to call a parameterless aggregate function");
        }
        Expr filter = call.filter() == null ? Expr.TRUE : expressions.condition(call.filter(), "FILTER");
        AggregateCall aggregate = new AggregateCall(
                resolved.routine().signature(),
                resolved.arguments(),
                call.distinct(),
                filter,
                binding.enums.sortKeys(order),
                resolved.type());
        List<Expr> inputs =
                Exprs.concat(Exprs.concat(resolved.arguments(), List.of(filter)), Exprs.map(order, SortKey::expr));
        inputs.forEach(input -> ExpressionBinder.withoutSets(input, "aggregate and window function calls"));
        if (call.over() != null) {
            if (call.distinct() || !order.isEmpty() || (windowOnly && call.filter() != null)) {
                throw SqlException.unsupported("DISTINCT, ORDER BY or FILTER in this window function");
            }
            if (expressions.slots == null) {
                throw SqlState.WINDOWING_ERROR.error("window functions are not allowed in " + expressions.clause);
            }
            return expressions.slots.add(new WindowBinder(expressions).bind(aggregate, call.over()));
        }
        if (windowOnly) {
            throw SqlState.WRONG_OBJECT_TYPE.error("window function " + name + " requires an OVER clause");
        }
        if (inputs.stream().anyMatch(input -> Slots.uses(input, Slots.AGGREGATES))) {
            throw SqlState.GROUPING_ERROR.error(
                    "aggregate function calls cannot be nested or contain window function calls");
        }
        if (inputs.stream().anyMatch(Exprs::hasOuter) && inputs.stream().noneMatch(input -> Slots.uses(input, 0))) {
            throw SqlException.unsupported("an aggregate of an outer query's columns in a subquery");
        }
        if (call.distinct()) {
            resolved.arguments().forEach(binding.typing::key);
            if (!order.stream()
                    .allMatch(key -> resolved.arguments().contains(key.expr())
                            || resolved.arguments()
                                    .contains(binding.typing.cast(
                                            key.expr(),
                                            key.expr().type().isString()
                                                    ? SqlType.TEXT
                                                    : key.expr().type())))) {
                throw SqlState.INVALID_COLUMN_REFERENCE.error(
                        "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list");
            }
        }
        return slots("aggregate functions").add(aggregate);
    }

    private Slots slots(String subject) {
        if (expressions.slots == null) {
            throw SqlState.GROUPING_ERROR.error(subject + " are not allowed in " + expressions.clause);
        }
        return expressions.slots;
    }
}
