package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.function.Routine;
import io.millrace.sql.function.Routines;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Binds a function in a FROM clause: a time window, a set-returning function, or a scalar one. */
final class TableFunctionBinder {

    private static final Pattern RECORD = Pattern.compile("(jsonb?)_to_record(set)?");
    private static final Pattern EACH = Pattern.compile("(jsonb?)_each(_text)?");

    private final QueryBinder queries;
    private final Binding binding;
    private final From.TableFunction function;
    private final String name;
    private final List<Expression> arguments;

    TableFunctionBinder(QueryBinder queries, From.TableFunction function) {
        this.queries = queries;
        this.binding = queries.binding;
        this.function = function;
        this.name = function.call().name();
        this.arguments = function.call().arguments();
    }

    static boolean isTimeWindow(From.TableFunction function) {
        return Set.of("tumble", "hop", "session").contains(function.call().name());
    }

    FromBinder.Bound bind() {
        Matcher record = RECORD.matcher(name);
        if (record.matches() == function.types().isEmpty()) {
            throw SqlState.SYNTAX_ERROR.error("a column definition list, as in AS t(id integer), is "
                    + (record.matches() ? "required" : "not allowed") + " for " + name);
        }
        if (record.matches()) {
            return records(record.group(1), record.group(2) != null);
        }
        return isTimeWindow(function) ? timeWindow() : rows();
    }

    /** The plan returns the JSON objects, and each column is an expression that reads a member. */
    private FromBinder.Bound records(String type, boolean set) {
        if (arguments.size() != 1 || function.ordinality()) {
            throw SqlState.UNDEFINED_FUNCTION.error(name + " takes one argument, and no WITH ORDINALITY");
        }
        Expr json = queries.clause(Scope.empty(queries.outer), "functions in FROM")
                .bindAs(arguments.getFirst(), SqlType.parse(type), "the argument of " + name);
        Expr objects = set
                ? binding.functions.call(type + "_array_elements", List.of(json))
                : binding.functions.call("unnest", List.of(binding.functions.call("array_of", List.of(json))));
        List<Scope.Field> fields = new ArrayList<>();
        for (SqlType wanted : function.types()) {
            String column = function.alias().columns().get(fields.size());
            Expr member = binding.functions.call(
                    "json_record_field",
                    List.of(
                            Exprs.nullOf(wanted.unconstrained()),
                            new Expr.Column(0, objects.type()),
                            Exprs.text(column)));
            fields.add(new Scope.Field(column, binding.typing.assign(member, wanted, column), false));
        }
        return new FromBinder.Bound(
                new Plan.Expand(Plan.SINGLE_ROW, List.of(objects), false, false),
                Scope.of(new Scope.Range(null, function.alias().name(), fields, List.of(), false), queries.outer));
    }

    private FromBinder.Bound rows() {
        ExpressionBinder binder = queries.clause(Scope.empty(queries.outer), "functions in FROM");
        Matcher each = EACH.matcher(name);
        List<String> names = List.of(function.alias() != null ? function.alias().name() : name);
        List<Expr> calls;
        if (Routines.named(name).stream().noneMatch(routine -> routine.category() == Routine.Category.SET)
                && !each.matches()) {
            List<Expr> values = List.of(binder.bind(function.call()));
            return result(
                    new Plan.Project(
                            Plan.SINGLE_ROW,
                            function.ordinality() ? Exprs.concat(values, List.of(Exprs.int8(1))) : values),
                    names);
        }
        List<Expr> values = binder.bindAll(arguments);
        if (each.matches()) {
            calls = List.of(
                    binding.functions.call(each.group(1) + "_object_keys", values),
                    binding.functions.call(name + "_value", values));
            names = List.of("key", "value");
        } else if (name.equals("unnest") && values.size() > 1) {
            calls = Exprs.map(values, array -> binding.functions.call(name, List.of(array)));
            names = Collections.nCopies(values.size(), name);
        } else {
            calls = List.of(binding.functions.call(name, values));
        }
        Plan plan = new Plan.Expand(Plan.SINGLE_ROW, calls, function.ordinality(), false);
        if (!name.contains("_array_elements")) {
            return result(plan, name.equals("pg_get_keywords") ? List.of("word") : names);
        }
        // The column is called value, and the table's name stands for it as well.
        FromBinder.Bound bound = result(plan, List.of("value"));
        Scope.Range range = bound.scope().ranges().getFirst();
        if (function.ordinality() || range.fields().getFirst().name().equals(range.name())) {
            return bound;
        }
        return new FromBinder.Bound(
                plan,
                new Scope(
                        List.of(range),
                        Exprs.concat(
                                range.fields(),
                                List.of(new Scope.Field(
                                        range.name(), range.fields().getFirst().expr(), true))),
                        queries.outer));
    }

    private FromBinder.Bound result(Plan plan, List<String> names) {
        return new FromBinder(queries)
                .query(
                        new BoundQuery(
                                plan, function.ordinality() ? Exprs.concat(names, List.of("ordinality")) : names),
                        name,
                        function.alias());
    }

    private FromBinder.Bound timeWindow() {
        Plan.WindowKind kind = Plan.WindowKind.valueOf(Identifiers.upperCase(name));
        int required = kind == Plan.WindowKind.HOP ? 4 : 3;
        String zone = kind != Plan.WindowKind.SESSION && arguments.size() > required ? zone(arguments.getLast()) : null;
        int count = arguments.size() - (zone == null ? 0 : 1);
        boolean fits = count >= required
                && (kind == Plan.WindowKind.SESSION || count <= required + 1)
                && !function.ordinality();
        if (!fits
                || !(arguments.getFirst() instanceof Expression.Name table)
                || table.parts().size() > 2) {
            throw SqlState.UNDEFINED_FUNCTION.error(
                    "expected tumble(table, column, size [, offset] [, zone]), hop(table, column, slide, size [, offset]"
                            + " [, zone]) or session(table, column, gap [, key ...])");
        }
        FromBinder from = new FromBinder(queries);
        FromBinder.Bound input = from.bind(new From.Table(
                table.parts().size() == 2 ? table.parts().getFirst() : null,
                table.parts().getLast(),
                null,
                null,
                table.position()));
        ExpressionBinder binder = queries.clause(input.scope(), name);
        if (!(binder.bind(arguments.get(1)) instanceof Expr.Column time)
                || !(time.type().is(Kind.TIMESTAMP) || time.type().is(Kind.TIMESTAMPTZ))) {
            throw SqlState.DATATYPE_MISMATCH.error(
                    "the second argument of " + name + " must be a timestamp column",
                    arguments.get(1).position());
        }
        long slide = micros(binder, arguments.get(2), 1);
        long size = micros(binder, arguments.get(required - 1), 1);
        if (size / slide > 10_000) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                    "a row would be in more than 10000 windows; use a longer slide");
        }
        if (zone != null && (!time.type().is(Kind.TIMESTAMPTZ) || size % DateTimes.DAY + slide % DateTimes.DAY != 0)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "windows in a time zone need a timestamptz column and whole days; shift others with an offset",
                    arguments.getLast().position());
        }
        List<Expression> rest = arguments.subList(required, count);
        long offset =
                kind == Plan.WindowKind.SESSION || rest.isEmpty() ? 0 : micros(binder, rest.getFirst(), Long.MIN_VALUE);
        Plan plan = new Plan.TimeWindow(
                input.plan(),
                kind,
                time.index(),
                size,
                slide,
                offset,
                kind == Plan.WindowKind.SESSION ? Exprs.map(rest, binder::key) : List.of(),
                zone);
        Scope.Range range = input.scope().ranges().getFirst();
        List<Scope.Field> bounds = Scope.fields(
                List.of("window_start", "window_end"),
                Exprs.identity(plan.types()).subList(input.plan().width(), plan.width()));
        return from.named(
                plan,
                new Scope.Range(range.schema(), range.name(), Exprs.concat(range.fields(), bounds), List.of(), false),
                function.alias());
    }

    /** Returns the time zone that the argument names; null if it may be an offset, which has a digit. */
    private static String zone(Expression argument) {
        return argument instanceof Expression.Constant(String text, int _) && text.matches("[^0-9]+|[A-Za-z]+/.+")
                ? DateTimes.zone(text).getId()
                : null;
    }

    /** Evaluates a constant interval of fixed length. */
    static long micros(ExpressionBinder binder, Expression expression, long minimum) {
        return binder.binding.step(expression.position(), () -> {
            Interval interval = (Interval) binder.binding.constant(
                    binder.bindAs(expression, SqlType.INTERVAL, "a length of time"), "a length of time");
            if (interval == null && !binder.binding.parameters.hasValues()) {
                return 1L;
            }
            boolean fixed = interval != null
                    && interval.months() == 0
                    && Math.abs(interval.days() * (double) DateTimes.DAY + (double) interval.micros()) < 0x1p58;
            if (!fixed || interval.days() * DateTimes.DAY + interval.micros() < minimum) {
                throw SqlState.INVALID_PARAMETER_VALUE.error(
                        "the interval must be positive, and without months or years");
            }
            return interval.days() * DateTimes.DAY + interval.micros();
        });
    }
}
