package io.millrace.sql.bind;

import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;

/** A GROUP BY: rewrites the expressions above it to read its keys, and builds its plan. */
final class Grouping {

    private final QueryBinder queries;
    private final Scope scope;
    private final List<List<Expr>> sets;
    private final List<Expr> keys;

    Grouping(QueryBinder queries, Scope scope, List<List<Expr>> sets) {
        this.queries = queries;
        this.scope = scope;
        this.sets = Exprs.map(sets, set -> new ArrayList<>(new LinkedHashSet<>(set)));
        this.keys = sets.stream().flatMap(List::stream).distinct().collect(Collectors.toCollection(ArrayList::new));
    }

    /** Final once all expressions are rewritten. */
    int keyCount() {
        return keys.size();
    }

    Expr rewrite(Expr expr) {
        return Exprs.replace(expr, node -> {
            if (node instanceof Literal && sets.size() == 1) {
                return node;
            }
            if (node instanceof Expr.Column column && column.index() >= Slots.AGGREGATES) {
                return node;
            }
            if (node instanceof Expr.Column && !keys.contains(node)) {
                addDependent(node);
            }
            int key = keys.indexOf(node);
            if (key >= 0 && node instanceof Literal) {
                throw SqlException.unsupported("a constant in a grouping set");
            }
            return key < 0 ? null : new Expr.Column(key, node.type());
        });
    }

    /** Grouping by a primary key allows the other columns of its table. As further keys they change no group. */
    private void addDependent(Expr column) {
        boolean determined = column.type().isComparable()
                && scope.ranges().stream()
                        .anyMatch(range -> !range.key().isEmpty()
                                && sets.stream().allMatch(set -> set.containsAll(range.key()))
                                && range.fields().stream()
                                        .anyMatch(field -> field.expr().equals(column)));
        if (!determined) {
            throw SqlState.GROUPING_ERROR.error("column \"" + scope.nameOf(column)
                    + "\" must appear in the GROUP BY clause or be used in an aggregate function");
        }
        keys.add(column);
        sets.forEach(set -> set.add(column));
    }

    /** Returns a plan whose row has all keys and then the calls' results. */
    Plan plan(Plan input, List<AggregateCall> calls) {
        if (sets.size() == 1) {
            return oneSet(input, keys, calls);
        }
        Plan shared = queries.share(input);
        return new Plan.Union(Exprs.map(sets, set -> oneSet(queries.binding.reuse(shared), set, calls)));
    }

    private Plan oneSet(Plan input, List<Expr> set, List<AggregateCall> calls) {
        List<AggregateCall> computed = calls.stream()
                .filter(call -> !call.function().equals(CallBinder.GROUPING))
                .toList();
        List<Expr> outputs = Exprs.map(
                keys,
                key -> set.contains(key) ? new Expr.Column(set.indexOf(key), key.type()) : Exprs.nullOf(key.type()));
        for (AggregateCall call : calls) {
            outputs.add(
                    computed.contains(call)
                            ? new Expr.Column(set.size() + computed.indexOf(call), call.type())
                            : mask(call.arguments(), set));
        }
        return Plans.project(new Plan.Aggregate(input, List.copyOf(set), computed), outputs);
    }

    /** The result of GROUPING: one bit for each argument, set if this grouping set lacks it. */
    private Expr mask(List<Expr> arguments, List<Expr> set) {
        if (!keys.containsAll(arguments) || arguments.size() > 31) {
            throw SqlState.GROUPING_ERROR.error(
                    "arguments to GROUPING must be at most 31 grouping expressions of the associated query level");
        }
        long mask = 0;
        for (Expr argument : arguments) {
            mask = mask << 1 | (set.contains(argument) ? 0 : 1);
        }
        return new Literal(mask, SqlType.INT4);
    }
}
