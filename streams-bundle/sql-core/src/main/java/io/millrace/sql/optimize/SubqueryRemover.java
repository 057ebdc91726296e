package io.millrace.sql.optimize;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Replaces the subqueries of one node, or a lateral join, by joins with its input, which a view can maintain. */
final class SubqueryRemover {

    /** A subquery may be joined three times, and so may each one inside it. */
    private static final int MAX_NODES = 2000;

    private Plan input;

    private SubqueryRemover(Plan input) {
        this.input = input;
    }

    static Plan remove(Plan original) {
        Plan prepared = switch (original) {
            case Plan.Aggregate node -> Sorted.inheritOrder(node);
            case Plan.Filter(Plan.Lateral join, Expr condition) -> filterFirst(join, Exprs.conjuncts(condition));
            default -> original;
        };
        Plan plan = Plans.mapInputs(prepared, SubqueryRemover::remove);
        if (plan instanceof Plan.Lateral join) {
            return new SubqueryRemover(join.left()).lateral(join);
        }
        Optional<Expr> first =
                Plans.expressions(plan).stream().filter(Exprs::hasSubquery).findFirst();
        if (first.isEmpty()) {
            return plan;
        }
        return switch (plan) {
            case Plan.Filter filter -> new SubqueryRemover(filter.input()).filter(Exprs.conjuncts(filter.condition()));
            case Plan.Join join
            when join.kind() == Plan.JoinKind.INNER ->
                new SubqueryRemover(new Plan.Join(join.kind(), join.left(), join.right(), Expr.TRUE))
                        .filter(Exprs.conjuncts(join.residual()));
            case Plan.Join join -> outerJoin(join);
            case Plan.Project _, Plan.Aggregate _ ->
                new SubqueryRemover(plan.inputs().getFirst()).values(plan);
            case Plan.Window _, Plan.Expand _ -> {
                Plan source = plan.inputs().getFirst();
                Plan node = new SubqueryRemover(source).values(plan);
                yield without(node, source.width(), node.inputs().getFirst().width());
            }
            default -> throw unsupported(first.orElseThrow(), "a subquery in this place");
        };
    }

    /** The left side may become a domain, which should not hold the rows that WHERE excludes. */
    private static Plan filterFirst(Plan.Lateral join, List<Expr> conditions) {
        List<Expr> early = FilterPushdown.take(
                conditions,
                condition -> Exprs.columns(condition).length() <= join.left().width());
        return Plans.filter(
                new Plan.Lateral(
                        join.outer(),
                        Plans.filter(join.left(), early),
                        join.right(),
                        join.arguments(),
                        join.condition()),
                conditions);
    }

    private static SqlException unsupported(Expr where, String what) {
        int[] position = {0};
        Exprs.visit(
                where,
                node -> position[0] =
                        position[0] == 0 && node instanceof Expr.Subquery subquery ? subquery.position() : position[0]);
        return SqlState.FEATURE_NOT_SUPPORTED.error(
                what + " is not supported in a materialized view; write it as a join", position[0]);
    }

    private static Plan without(Plan plan, int from, int to) {
        List<Expr> columns = new ArrayList<>(Exprs.identity(plan.types()));
        columns.subList(from, to).clear();
        return Plans.project(plan, columns);
    }

    /** Computes each subquery of the condition as a further column of the side that it reads. */
    private static Plan outerJoin(Plan.Join join) {
        int width = join.left().width();
        List<Expr> left = new ArrayList<>(Exprs.identity(join.left().types()));
        List<Expr> right = new ArrayList<>(Exprs.identity(join.right().types()));
        Exprs.replace(join.residual(), node -> {
            if (!(node instanceof Expr.Subquery)) {
                return null;
            }
            BitSet columns = Exprs.columns(node);
            if (columns.length() <= width) {
                left.add(node);
            } else if (columns.nextSetBit(0) >= width) {
                right.add(Exprs.shift(node, -width));
            } else {
                throw unsupported(node, "a subquery that reads both sides of an outer join");
            }
            return node;
        });
        Expr condition = Exprs.replace(join.residual(), node -> {
            if (!(node instanceof Expr.Subquery) && !(node instanceof Expr.Column)) {
                return null;
            }
            int index =
                    left.contains(node) ? left.indexOf(node) : left.size() + right.indexOf(Exprs.shift(node, -width));
            return new Expr.Column(index, node.type());
        });
        Plan joined = new Plan.Join(
                join.kind(),
                remove(Plans.project(join.left(), left)),
                remove(Plans.project(join.right(), right)),
                condition);
        return without(without(joined, left.size() + join.right().width(), joined.width()), width, left.size());
    }

    private Plan lateral(Plan.Lateral join) {
        List<Expr> columns = Exprs.identity(input.types());
        if (join.outer() && Exprs.hasSubquery(join.condition())) {
            throw unsupported(join.condition(), "a subquery in the condition of LEFT JOIN LATERAL");
        }
        Unnested right = new Decorrelator(input, join.arguments()).unnest(join.right());
        if (!join.outer()) {
            List<Expr> outputs =
                    join(right.padded() ? Plan.JoinKind.LEFT : Plan.JoinKind.INNER, right, join.arguments());
            return new SubqueryRemover(new Plan.Project(input, Exprs.concat(columns, outputs)))
                    .filter(Exprs.conjuncts(join.condition()));
        }
        List<Expr> outputs;
        if (right.padded()) {
            outputs = join(Plan.JoinKind.LEFT, right, join.arguments());
            Expr matches = Exprs.substitute(join.condition(), Exprs.concat(columns, outputs));
            outputs = Exprs.map(outputs, output -> Unnested.onlyIf(matches, output));
        } else {
            // The condition may read the left row and the query around the join, so both become arguments.
            List<Expr> arguments = new ArrayList<>(join.arguments());
            Expr condition = Exprs.replace(join.condition(), node -> switch (node) {
                case Expr.Column column when column.index() >= columns.size() -> Exprs.shift(node, -columns.size());
                case Expr.Column _, Expr.Outer _ -> append(arguments, node);
                default -> null;
            });
            outputs = join(Plan.JoinKind.LEFT, right.where(condition), arguments);
        }
        return new Plan.Project(input, Exprs.concat(columns, outputs));
    }

    private static Expr append(List<Expr> arguments, Expr value) {
        arguments.add(value);
        return new Expr.Outer(arguments.size() - 1, value.type());
    }

    private Plan values(Plan node) {
        return Plans.mapInputs(Plans.mapExpressions(node, this::value), _ -> input);
    }

    private Plan filter(List<Expr> conditions) {
        List<Expr> columns = Exprs.identity(input.types());
        input = Plans.filter(input, FilterPushdown.take(conditions, condition -> !Exprs.hasSubquery(condition)));
        for (Expr condition : conditions) {
            boolean negated = Exprs.isCall(condition, Expr.NOT);
            if ((negated ? ((Call) condition).argument(0) : condition) instanceof Expr.Subquery subquery
                    && subquery.form() != Expr.Subquery.Form.SCALAR) {
                semiJoin((Expr.Subquery) Exprs.mapChildren(subquery, this::value), negated);
            } else {
                Expr test = value(condition);
                input = new Plan.Filter(input, test);
            }
        }
        return Plans.project(input, columns);
    }

    /** Returns the outputs of the subquery, over the new input. */
    private List<Expr> join(Plan.JoinKind kind, Unnested right, List<Expr> arguments) {
        Unnested joined = right.joinedTo(kind, input, arguments);
        input = joined.plan();
        int[] nodes = {0};
        Plans.visit(input, _ -> {
            if (++nodes[0] > MAX_NODES) {
                throw SqlState.STATEMENT_TOO_COMPLEX.error("the query has too many subqueries for a materialized view");
            }
        });
        return joined.outputs();
    }

    /** Returns the rows of an EXISTS or ANY, for which it does not matter how often a row occurs. */
    private Unnested candidates(Expr.Subquery subquery) {
        return new Decorrelator(input, subquery.arguments())
                .rows(remove(withDuplicates(subquery.plan(), subquery.form() == Expr.Subquery.Form.EXISTS)));
    }

    private static Plan withDuplicates(Plan plan, boolean anyRow) {
        return switch (plan) {
            case Plan.Limit(Plan input, Literal offset, Literal(Long count, SqlType _))
            when anyRow && offset.value() == null && count > 0 -> withDuplicates(input, true);
            case Plan.Project _, Plan.Sort _ -> Plans.mapInputs(plan, input -> withDuplicates(input, anyRow));
            case Plan.Aggregate node
            when node.calls().isEmpty() && !node.keys().isEmpty() && Plans.isCorrelated(node) ->
                new Plan.Project(node.input(), node.keys());
            default -> plan;
        };
    }

    /** Compares the operands with a row of the subquery. They follow its arguments. */
    private static List<Expr> comparisons(Expr.Subquery subquery) {
        List<Expr> columns = Exprs.identity(subquery.plan().types());
        return IntStream.range(0, subquery.operands().size())
                .mapToObj(i -> Exprs.condition(
                        subquery.comparison(),
                        new Expr.Outer(
                                subquery.arguments().size() + i,
                                subquery.operands().get(i).type()),
                        columns.get(i)))
                .toList();
    }

    /** Returns the ways in which the comparisons are not false. Those of a single one need no nested loop if it is "=". */
    private static List<Expr> possibleMatches(List<Expr> comparisons) {
        if (comparisons.size() > 1) {
            return List.of(Exprs.and(
                    Exprs.map(comparisons, comparison -> Exprs.condition(Expr.COALESCE, comparison, Expr.TRUE))));
        }
        return comparisons.stream()
                .flatMap(comparison -> Exprs.children(comparison).stream())
                .map(operand -> Exprs.condition(Expr.IS_NULL, operand))
                .toList();
    }

    private void semiJoin(Expr.Subquery subquery, boolean negated) {
        Unnested right = candidates(subquery);
        List<Expr> comparisons = comparisons(subquery);
        List<Expr> matches = new ArrayList<>();
        if (!negated || comparisons.size() <= 1) {
            matches.add(Exprs.and(comparisons));
        }
        // NOT IN is also not true if a comparison is NULL.
        if (negated) {
            matches.addAll(possibleMatches(comparisons));
        }
        for (Expr match : matches) {
            join(negated ? Plan.JoinKind.ANTI : Plan.JoinKind.SEMI, right.where(match), Exprs.children(subquery));
        }
    }

    /** Returns the expression with columns in place of its subqueries, and joins those columns to the input. */
    private Expr value(Expr expr) {
        Expr mapped = Exprs.mapChildren(expr, this::value);
        if (!(mapped instanceof Expr.Subquery subquery)) {
            return mapped;
        }
        return switch (subquery.form()) {
            case EXISTS -> exists(subquery, candidates(subquery));
            case ANY -> any(subquery);
            case SCALAR -> scalar(subquery.plan(), subquery.arguments());
            case ARRAY -> array(subquery);
        };
    }

    private Expr exists(Expr.Subquery subquery, Unnested rows) {
        List<Expr> arguments = Exprs.children(subquery);
        return join(Plan.JoinKind.LEFT, new Decorrelator(input, arguments).exists(rows), arguments)
                .getFirst();
    }

    private Expr any(Expr.Subquery subquery) {
        Unnested right = candidates(subquery);
        List<Expr> comparisons = comparisons(subquery);
        return Exprs.condition(
                Expr.CASE,
                exists(subquery, right.where(Exprs.and(comparisons))),
                Expr.TRUE,
                Exprs.or(Exprs.map(possibleMatches(comparisons), match -> exists(subquery, right.where(match)))),
                Exprs.nullOf(SqlType.BOOL),
                Expr.FALSE);
    }

    private Expr array(Expr.Subquery subquery) {
        AggregateCall collect = new AggregateCall(
                "array_agg(element)",
                Exprs.identity(subquery.plan().types()),
                false,
                Expr.TRUE,
                List.of(),
                subquery.type());
        return new Call(
                Expr.COALESCE,
                subquery.type(),
                scalar(new Plan.Aggregate(subquery.plan(), List.of(), List.of(collect)), subquery.arguments()),
                new Literal(List.of(), subquery.type()));
    }

    private Expr scalar(Plan plan, List<Expr> arguments) {
        Decorrelator decorrelator = new Decorrelator(input, arguments);
        Unnested value = hasAtMostOneRow(plan)
                ? decorrelator.unnest(remove(plan))
                : decorrelator.single(decorrelator.rows(remove(plan)));
        return join(Plan.JoinKind.LEFT, value, arguments).getFirst();
    }

    private static boolean hasAtMostOneRow(Plan plan) {
        return switch (plan) {
            case Plan.Aggregate aggregate -> aggregate.keys().isEmpty();
            case Plan.Limit(Plan _, Expr _, Literal(Long count, SqlType _)) when count <= 1 -> true;
            case Plan.Constant constant -> constant.rows().size() <= 1;
            case Plan.Project _, Plan.Filter _, Plan.Sort _ ->
                hasAtMostOneRow(plan.inputs().getFirst());
            default -> false;
        };
    }
}
