package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Binds one join whose left side is already bound. */
final class JoinBinder {

    private final QueryBinder queries;
    private final Binding binding;
    private final From.Join join;
    private final Plan.JoinKind kind;
    private final List<Expr> conditions = new ArrayList<>();

    JoinBinder(QueryBinder queries, From.Join join) {
        this.queries = queries;
        this.binding = queries.binding;
        this.join = join;
        this.kind = Plan.JoinKind.valueOf(join.type().name());
    }

    FromBinder.Bound bind(FromBinder.Bound left) {
        Scope.Correlation lateral = new Scope.Correlation(left.scope());
        FromBinder binder = new FromBinder(isLateral(join.right()) ? queries.within(lateral) : queries);
        Expression asOf = join.right() instanceof From.Table table ? table.asOf() : null;
        FromBinder.Bound right = asOf != null ? binder.table((From.Table) join.right()) : binder.bind(join.right());
        Scope scope = scope(left.scope(), right.scope(), left.plan().width());
        if (join.on() != null) {
            conditions.add(queries.clause(scope, "JOIN conditions").condition(join.on(), "JOIN/ON"));
        }
        Expr condition = Exprs.and(conditions);
        if ((asOf != null || !lateral.arguments.isEmpty()) && kind.preservesRight()) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                    "the join type must be INNER or LEFT for a lateral or temporal join");
        }
        Plan plan;
        if (asOf != null) {
            plan = temporal(left, right.plan(), condition, asOf);
        } else if (lateral.arguments.isEmpty()) {
            plan = new Plan.Join(kind, left.plan(), right.plan(), condition);
        } else {
            plan = lateral(left.plan(), right.plan(), lateral.arguments, condition);
        }
        return new FromBinder.Bound(plan, scope);
    }

    private static boolean isLateral(From item) {
        return switch (item) {
            case From.Table _ -> false;
            case From.Derived derived -> derived.lateral();
            case From.TableFunction function -> !TableFunctionBinder.isTimeWindow(function);
            case From.Aliased aliased -> isLateral(aliased.from());
            case From.Join nested -> isLateral(nested.left()) || isLateral(nested.right());
        };
    }

    private Plan temporal(FromBinder.Bound left, Plan right, Expr condition, Expression asOf) {
        Expr time = queries.clause(left.scope(), "FOR SYSTEM_TIME AS OF").bind(asOf);
        if (binding.mode == Binding.Mode.ONE_TIME) {
            if (time instanceof Call call && Set.of("now", "current_timestamp").contains(call.name())) {
                return new Plan.Join(kind, left.plan(), right, condition);
            }
            throw SqlException.unsupported("FOR SYSTEM_TIME AS OF a column outside a materialized view")
                    .at(asOf.position());
        }
        if (!time.type().is(Kind.TIMESTAMP) && !time.type().is(Kind.TIMESTAMPTZ)) {
            throw SqlState.DATATYPE_MISMATCH.error(
                    "FOR SYSTEM_TIME AS OF needs a timestamp of the left side", asOf.position());
        }
        return new Plan.TemporalJoin(
                kind == Plan.JoinKind.LEFT, left.plan(), right, List.of(), List.of(), condition, time);
    }

    /** A set-returning function can run directly on the left rows. */
    private Plan lateral(Plan left, Plan right, List<Expr> arguments, Expr condition) {
        boolean outer = kind == Plan.JoinKind.LEFT;
        if (right instanceof Plan.Expand expand
                && expand.input().equals(Plan.SINGLE_ROW)
                && (!outer || condition.equals(Expr.TRUE))) {
            List<Expr> functions = Exprs.map(
                    expand.functions(),
                    function -> Exprs.replace(
                            function,
                            node -> node instanceof Expr.Outer reference ? arguments.get(reference.index()) : null));
            return Plans.filter(
                    new Plan.Expand(left, functions, expand.ordinality(), outer), Exprs.conjuncts(condition));
        }
        return new Plan.Lateral(outer, left, right, arguments, condition);
    }

    private Scope scope(Scope left, Scope right, int width) {
        for (Scope.Range range : right.ranges()) {
            if (left.ranges().stream()
                    .anyMatch(other -> other.name().equals(range.name())
                            && (range.schema() == null
                                    || other.schema() == null
                                    || range.schema().equals(other.schema())))) {
                throw SqlState.DUPLICATE_ALIAS.error("table name \"" + range.name() + "\" specified more than once");
            }
        }
        List<Scope.Range> ranges = Exprs.concat(
                Exprs.map(left.ranges(), range -> range.joined(0, kind.preservesRight())),
                Exprs.map(right.ranges(), range -> range.joined(width, kind.preservesLeft())));
        List<Scope.Field> leftFields = new ArrayList<>(left.fields());
        List<Scope.Field> rightFields = Exprs.map(right.fields(), field -> field.shift(width));
        List<String> rightNames = Exprs.map(Scope.visible(rightFields), Scope.Field::name);
        List<String> shared = join.natural()
                ? Scope.visible(leftFields).stream()
                        .map(Scope.Field::name)
                        .filter(rightNames::contains)
                        .toList()
                : join.using();
        List<Scope.Field> fields = Exprs.map(
                shared, name -> merge(name, take(leftFields, name, "left"), take(rightFields, name, "right")));
        fields.addAll(leftFields);
        fields.addAll(rightFields);
        return new Scope(ranges, fields, queries.outer);
    }

    private static Expr take(List<Scope.Field> fields, String name, String side) {
        Scope.Field field = Scope.field(fields, name);
        if (field == null) {
            throw SqlState.UNDEFINED_COLUMN.error("column \"" + name + "\" specified in USING clause does not exist in "
                    + side + " table" + NearestName.hint(name, Exprs.map(fields, Scope.Field::name)));
        }
        fields.remove(field);
        return field.expr();
    }

    /** Adds the condition for a column of USING, and returns the one column that replaces the two. */
    private Scope.Field merge(String name, Expr left, Expr right) {
        List<Expr> both = binding.typing.unify(List.of(left, right), "JOIN/USING");
        conditions.add(binding.typing.compare("=", left, right));
        Expr merged = switch (kind) {
            case FULL -> new Call(Expr.COALESCE, both, both.getFirst().type());
            case RIGHT -> both.getLast();
            case INNER -> !both.getFirst().equals(left) && both.getLast().equals(right) ? right : both.getFirst();
            default -> both.getFirst();
        };
        return new Scope.Field(name, merged, false);
    }
}
