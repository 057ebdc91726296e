package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.ExpressionCompiler;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.plan.Plans;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Compiles the plan of one query level. */
final class PlanCompiler {

    final QueryRun run;
    final ExpressionCompiler expressions = new ExpressionCompiler(this::environment);
    /** The values of {@link Expr.Outer} during the current run of this level. */
    Object[] outer = Operator.NO_COLUMNS;

    /** Whether what is being compiled runs many times, so that its invariant parts are worth keeping. */
    private boolean repeated;

    private final IndexPlanner indexes;

    PlanCompiler(QueryRun run, boolean repeated) {
        this.run = run;
        this.repeated = repeated;
        this.indexes = new IndexPlanner(this);
    }

    private Evaluator environment(Expr expr) {
        if (expr instanceof Expr.Outer(int index, SqlType _)) {
            return _ -> outer[index];
        }
        return new SubqueryEvaluator(this, (Expr.Subquery) expr);
    }

    Operator compile(Plan plan) {
        if (repeated && isInvariant(plan)) {
            Operator once = compile(plan, false);
            Supplier<List<Object[]>> rows = memoize(() -> run.collect(once, run.memory));
            return () -> Cursor.of(rows.get());
        }
        return switch (plan) {
            case Plan.Scan scan -> () -> run.scan(scan, List.of());
            case Plan.Constant constant -> constant(constant);
            case Plan.Filter filter ->
                indexedOr(scan -> indexes.filter(filter, scan), () -> filter(source(filter), filter.condition()));
            case Plan.Project project -> project(compile(project.input()), project);
            case Plan.Union union -> {
                List<Object[]> inputs = Exprs.map(union.inputs(), input -> new Object[] {compile(input)});
                Operator branches = () -> Cursor.of(inputs);
                yield branches.flatMap(branch -> ((Operator) branch[0]).open(), run.cancellation);
            }
            case Plan.Join join ->
                indexedOr(
                        scan -> indexes.join(join, scan),
                        () -> new HashJoin(this, join, compile(join.left()), compile(join.right())));
            case Plan.Lateral join -> lateral(join);
            case Plan.Aggregate aggregate -> run.buffering(new HashAggregate(this, aggregate)::rows);
            case Plan.Sort sort -> run.buffering(new Sorter(this, sort.input(), List.of(), sort.order())::sorted);
            case Plan.Limit limit -> indexedOr(scan -> sortedByIndex(limit, scan), () -> limit(limit, null));
            case Plan.TopN top -> {
                Sorter sorter = new Sorter(this, top.input(), top.partition(), top.order());
                yield run.buffering(memory -> sorter.top(top, memory));
            }
            case Plan.Window window -> window(window);
            case Plan.Expand expand -> {
                Function<Object[], Iterable<Object[]>> expander = expressions.expander(expand);
                yield compile(expand.input()).flatMap(row -> Cursor.of(expander.apply(row)), run.cancellation);
            }
            case Plan.TimeWindow window -> TimeWindows.compile(this, window);
            case Plan.Shared shared -> shared(shared);
            case Plan.Recursive recursive ->
                new RecursiveUnion(run, recursive, compile(recursive.left()), compile(recursive.right(), true));
            case Plan.WorkTable table -> () -> Cursor.of(run.workTables.get(table.id()));
            case Plan.TemporalJoin _ -> throw SqlException.unsupported("a temporal join outside a materialized view");
        };
    }

    /** @param indexed takes what to run if its index cannot be used, and returns null if no index helps */
    private Operator indexedOr(Function<Supplier<Operator>, Operator> indexed, Supplier<Operator> scan) {
        boolean runsOften = repeated;
        Operator operator = indexed.apply(memoize(() -> compile(scan, runsOften)));
        return operator != null ? operator : scan.get();
    }

    private Operator compile(Plan plan, boolean runsOften) {
        return compile(() -> compile(plan), runsOften);
    }

    private Operator compile(Supplier<Operator> compilation, boolean runsOften) {
        boolean before = repeated;
        repeated = runsOften;
        Operator operator = compilation.get();
        repeated = before;
        return operator;
    }

    static <T> Supplier<T> memoize(Supplier<T> supplier) {
        List<T> result = new ArrayList<>(1);
        return () -> {
            if (result.isEmpty()) {
                result.add(supplier.get());
            }
            return result.getFirst();
        };
    }

    private static boolean isInvariant(Plan plan) {
        return !Plans.isCorrelated(plan) && !Plans.contains(plan, Exprs::isVolatile) && !hasWorkTable(plan);
    }

    private static boolean hasWorkTable(Plan plan) {
        return plan instanceof Plan.WorkTable || plan.inputs().stream().anyMatch(PlanCompiler::hasWorkTable);
    }

    private Operator constant(Plan.Constant constant) {
        List<UnaryOperator<Object[]>> rows = Exprs.map(constant.rows(), expressions::projection);
        return () -> {
            Iterator<UnaryOperator<Object[]>> iterator = rows.iterator();
            return () -> iterator.hasNext() ? iterator.next().apply(Operator.NO_COLUMNS) : null;
        };
    }

    Operator project(Operator source, Plan.Project project) {
        UnaryOperator<Object[]> projection = expressions.projection(project.expressions());
        return source.transform(input -> () -> {
            Object[] row = input.next();
            return row == null ? null : projection.apply(row);
        });
    }

    Operator filter(Operator source, Expr condition) {
        Evaluator test = expressions.compile(condition);
        return source.transform(input -> () -> {
            Object[] row;
            do {
                run.cancellation.check();
                row = input.next();
            } while (row != null && !test.test(row));
            return row;
        });
    }

    /** Returns at least the input rows that pass a filter. */
    private Operator source(Plan.Filter filter) {
        List<Expr> conditions = Exprs.conjuncts(filter.condition());
        if (repeated && isInvariant(filter.input())) {
            return indexed(filter.input(), conditions);
        }
        if (!(filter.input() instanceof Plan.Scan scan)) {
            return compile(filter.input());
        }
        List<ScanBound> bounds = new ArrayList<>();
        for (Expr condition : conditions) {
            for (int side = 0;
                    side < 2
                            && condition instanceof Call call
                            && Expr.COMPARISONS.contains(call.function())
                            && !call.function().equals("<>");
                    side++) {
                if (call.argument(side) instanceof Expr.Column column
                        && call.argument(1 - side) instanceof Literal literal
                        && literal.value() != null) {
                    bounds.add(new ScanBound(
                            scan.columns().get(column.index()).name(),
                            side == 0 ? call.function() : Exprs.mirror(call.function()),
                            literal.value()));
                }
            }
        }
        return () -> run.scan(scan, bounds);
    }

    /** Reads the input once, into a hash table on what the conditions equate with the outer row. */
    private Operator indexed(Plan input, List<Expr> conditions) {
        List<Expr> keys = new ArrayList<>();
        List<Expr> probes = new ArrayList<>();
        List<Expr> local = new ArrayList<>();
        for (Expr condition : conditions.stream()
                .filter(condition -> !Exprs.isVolatile(condition) && !Exprs.hasSubquery(condition))
                .toList()) {
            if (!Exprs.hasOuter(condition)) {
                local.add(condition);
            }
            for (int side = 0;
                    side < 2
                            && Exprs.hasOuter(condition)
                            && condition instanceof Call call
                            && call.function().equals("=");
                    side++) {
                if (!Exprs.hasOuter(call.argument(side))
                        && Exprs.columns(call.argument(1 - side)).isEmpty()) {
                    keys.add(call.argument(side));
                    probes.add(call.argument(1 - side));
                }
            }
        }
        Operator rows = compile(Plans.filter(input, local), false);
        UnaryOperator<Object[]> key = expressions.projection(keys);
        UnaryOperator<Object[]> probe = expressions.projection(probes);
        Supplier<Map<List<Object>, List<Object[]>>> index = memoize(() -> {
            Map<List<Object>, List<Object[]>> table = new HashMap<>();
            run.forEach(
                    rows,
                    row -> table.computeIfAbsent(Values.key(run.memory.hold(key.apply(row))), _ -> new ArrayList<>(1))
                            .add(run.memory.hold(row)));
            return table;
        });
        return () -> Cursor.of(
                index.get().isEmpty()
                        ? List.of()
                        : index.get().getOrDefault(Operator.joinKey(probe.apply(Operator.NO_COLUMNS)), List.of()));
    }

    private Operator lateral(Plan.Lateral join) {
        PlanCompiler level = new PlanCompiler(run, true);
        Operator right = level.compile(join.right());
        UnaryOperator<Object[]> arguments = expressions.projection(join.arguments());
        Evaluator condition = expressions.compile(join.condition());
        Object[] padding = join.outer() ? new Object[join.right().width()] : null;
        return compile(join.left())
                .flatMap(
                        left -> {
                            level.outer = arguments.apply(left);
                            return right.transform(rows -> new Cursor() {
                                        private boolean matched;

                                        @Override
                                        public Object[] next() {
                                            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                                                Object[] joined = Operator.concat(left, row);
                                                if (condition.test(joined)) {
                                                    matched = true;
                                                    return joined;
                                                }
                                            }
                                            boolean pad = !matched && padding != null;
                                            matched = true;
                                            return pad ? Operator.concat(left, padding) : null;
                                        }
                                    })
                                    .open();
                        },
                        run.cancellation);
    }

    private Operator sortedByIndex(Plan.Limit limit, Supplier<Operator> scan) {
        return limit.input() instanceof Plan.Sort sort ? indexes.sorted(sort, rows -> limit(limit, rows), scan) : null;
    }

    /** @param sorted the rows of the input if an index has their order; otherwise null */
    private Operator limit(Plan.Limit limit, Operator sorted) {
        LongSupplier offset = count(limit.offset(), 0, SqlState.INVALID_ROW_COUNT_IN_OFFSET, "OFFSET");
        LongSupplier count = count(limit.count(), Long.MAX_VALUE, SqlState.INVALID_ROW_COUNT_IN_LIMIT, "LIMIT");
        Sorter sorter = sorted == null && limit.input() instanceof Plan.Sort sort
                ? new Sorter(this, sort.input(), List.of(), sort.order())
                : null;
        Operator input = sorter == null && sorted == null ? compile(limit.input()) : sorted;
        return () -> {
            long skip = offset.getAsLong();
            long end = skip + Math.min(count.getAsLong(), Long.MAX_VALUE - skip);
            if (end == skip) {
                return () -> null;
            }
            return (sorter == null ? input : run.buffering(memory -> sorter.first(end, memory)))
                    .transform(rows -> {
                        long[] read = {0};
                        return () -> {
                            while (read[0] < end) {
                                Object[] row = rows.next();
                                if (++read[0] > skip || row == null) {
                                    return row;
                                }
                            }
                            return null;
                        };
                    })
                    .open();
        };
    }

    private LongSupplier count(Expr expr, long ifNull, SqlState state, String clause) {
        Evaluator evaluator = expressions.compile(expr);
        return () -> {
            long count = evaluator.evaluate(Operator.NO_COLUMNS) instanceof Long value ? value : ifNull;
            if (count < 0) {
                throw state.error(clause + " must not be negative");
            }
            return count;
        };
    }

    private Operator window(Plan.Window window) {
        Operator input = compile(window.input());
        List<WindowFunctions> calls =
                Exprs.map(window.calls(), call -> new WindowFunctions(call, expressions, run.cancellation));
        int width = window.input().width();
        return run.buffering(memory -> {
            List<Object[]> rows = new ArrayList<>();
            run.forEach(input, row -> rows.add(memory.hold(Arrays.copyOf(row, width + calls.size()))));
            for (int i = 0; i < calls.size(); i++) {
                calls.get(i).fill(rows, width + i, memory);
            }
            return rows;
        });
    }

    private Operator shared(Plan.Shared shared) {
        Operator input = compile(shared.input(), false);
        return () -> {
            if (!run.sharedRows.containsKey(shared.id())) {
                run.sharedRows.put(shared.id(), run.collect(input, run.memory));
            }
            return Cursor.of(run.sharedRows.get(shared.id()));
        };
    }
}
