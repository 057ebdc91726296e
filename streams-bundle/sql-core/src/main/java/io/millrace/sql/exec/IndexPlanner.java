package io.millrace.sql.exec;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.IndexReader;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Compiles filters, sorts below a limit and joins to reads of indexes. The filters still run on what an index returns, and
 * each operator falls back to a scan if its index cannot serve the statement.
 */
final class IndexPlanner {

    private static final int BATCH_ROWS = 256;
    private static final long BATCH_BYTES = 256 << 10;

    /**
     * Filters and projections above a scan.
     *
     * @param outputs the scan's column for each output; a column beyond the scan's for a computed one
     */
    private record Access(Plan.Scan scan, List<Expr> conditions, List<Expr> outputs) {

        /** Returns null for any other plan. */
        static Access of(Plan plan) {
            if (plan instanceof Plan.Scan scan) {
                return new Access(scan, List.of(), Exprs.identity(scan.types()));
            }
            Access input = plan instanceof Plan.Filter || plan instanceof Plan.Project
                    ? of(plan.inputs().getFirst())
                    : null;
            if (input != null && plan instanceof Plan.Filter filter) {
                List<Expr> own = Exprs.conjuncts(Exprs.substitute(filter.condition(), input.outputs));
                return new Access(input.scan, Exprs.concat(input.conditions, own), input.outputs);
            }
            return input == null
                    ? null
                    : new Access(
                            input.scan,
                            input.conditions,
                            Exprs.map(((Plan.Project) plan).expressions(), input::origin));
        }

        private Expr origin(Expr expr) {
            return expr instanceof Expr.Column column
                    ? outputs.get(column.index())
                    : new Expr.Column(scan.width(), expr.type());
        }

        /** Returns null unless the expression is a column of the scan. */
        String column(Expr expr) {
            int index = ((Expr.Column) origin(expr)).index();
            return index < scan.width() ? scan.columns().get(index).name() : null;
        }
    }

    /** A join that looks up the matches of each row of one side in an index of the other. */
    private record Lookup(Plan outer, Plan inner, KeyConditions keys, boolean outerIsLeft) {}

    private final PlanCompiler compiler;
    private final QueryRun run;

    IndexPlanner(PlanCompiler compiler) {
        this.compiler = compiler;
        this.run = compiler.run;
    }

    /** Returns null if no index helps. */
    Operator filter(Plan.Filter filter, Supplier<Operator> otherwise) {
        KeyConditions keys = best(Access.of(filter), List.of(), found -> found.selectivity() > 0);
        return keys == null ? null : read(filter, keys, rows -> rows, otherwise);
    }

    /** Returns null unless an index has the order, and no other one is more selective. */
    Operator sorted(Plan.Sort sort, UnaryOperator<Operator> limit, Supplier<Operator> otherwise) {
        Access access = Access.of(sort.input());
        if (access == null || sort.order().stream().anyMatch(key -> access.column(key.expr()) == null)) {
            return null;
        }
        List<Index.Key> order = Exprs.map(
                sort.order(), key -> new Index.Key(access.column(key.expr()), key.descending(), key.nullsFirst()));
        KeyConditions keys = best(access, List.of(), found -> found.isSortedBy(order));
        return keys == null
                        || keys.selectivity()
                                < best(access, List.of(), _ -> true).selectivity()
                ? null
                : read(sort.input(), keys, limit, otherwise);
    }

    private Operator read(Plan plan, KeyConditions keys, UnaryOperator<Operator> limit, Supplier<Operator> otherwise) {
        IndexReader reader = run.index(Access.of(plan).scan, keys.index());
        if (reader == null) {
            return null;
        }
        Function<Object[], List<KeyRange>> ranges = keys.compile(compiler.expressions);
        Operator rows = limit.apply(above(plan, () -> reader.read(ranges.apply(Operator.NO_COLUMNS))));
        return () -> (reader.open() ? rows : otherwise.get()).open();
    }

    private Operator above(Plan plan, Operator scan) {
        return switch (plan) {
            case Plan.Filter filter -> compiler.filter(above(filter.input(), scan), filter.condition());
            case Plan.Project project -> compiler.project(above(project.input(), scan), project);
            default -> scan;
        };
    }

    /** Returns null if there is none. The primary key's index comes first, and wins a tie. */
    private KeyConditions best(Access access, List<KeyConditions.Term> joins, Predicate<KeyConditions> wanted) {
        KeyConditions best = null;
        for (Index index : access == null ? List.<Index>of() : run.indexes(access.scan)) {
            KeyConditions keys = KeyConditions.of(index, access.scan.columns(), access.conditions, joins);
            if (wanted.test(keys) && (best == null || keys.selectivity() > best.selectivity())) {
                best = keys;
            }
        }
        return best;
    }

    /** Returns null unless one side has few rows, and the other an index on the join's keys. */
    Operator join(Plan.Join join, Supplier<Operator> otherwise) {
        Lookup lookup = lookup(join);
        IndexReader reader = lookup == null ? null : run.index(Access.of(lookup.inner).scan, lookup.keys.index());
        if (reader == null) {
            return null;
        }
        Function<Object[], List<KeyRange>> ranges = lookup.keys.compile(compiler.expressions);
        List<Object[]> batch = new ArrayList<>();
        Operator outer = () -> Cursor.of(batch);
        Operator inner = above(
                lookup.inner,
                () -> reader.read(
                        batch.stream().map(ranges).flatMap(List::stream).toList()));
        Operator matches = lookup.outerIsLeft
                ? new HashJoin(compiler, join, outer, inner)
                : new HashJoin(compiler, join, inner, outer);
        Operator rows = compiler.compile(lookup.outer)
                .transform(input -> () -> fill(batch, input) ? Operator.NO_COLUMNS : null)
                .flatMap(_ -> matches.open(), run.cancellation);
        return () -> (reader.open() ? rows : otherwise.get()).open();
    }

    private static boolean fill(List<Object[]> batch, Cursor input) {
        batch.clear();
        for (long bytes = 0; batch.size() < BATCH_ROWS && bytes < BATCH_BYTES; ) {
            Object[] row = input.next();
            if (row == null) {
                break;
            }
            batch.add(row);
            bytes += Values.size(row);
        }
        return !batch.isEmpty();
    }

    private Lookup lookup(Plan.Join join) {
        Lookup lookup = join.kind().preservesRight() ? null : lookup(join, true);
        return lookup == null && join.kind().returnsRight() && !join.kind().preservesLeft()
                ? lookup(join, false)
                : lookup;
    }

    private Lookup lookup(Plan.Join join, boolean outerIsLeft) {
        Plan outer = outerIsLeft ? join.left() : join.right();
        Plan inner = outerIsLeft ? join.right() : join.left();
        Access access = Access.of(inner);
        List<KeyConditions.Term> terms = new ArrayList<>();
        for (int i = 0; access != null && i < join.leftKeys().size(); i++) {
            Expr probe = (outerIsLeft ? join.leftKeys() : join.rightKeys()).get(i);
            String column = access.column((outerIsLeft ? join.rightKeys() : join.leftKeys()).get(i));
            if (column != null && KeyConditions.isRepeatable(probe)) {
                terms.add(new KeyConditions.Term(column, "=", List.of(probe), true));
            }
        }
        KeyConditions keys = best(access, terms, KeyConditions::usesJoin);
        return keys != null && hasFewRows(outer) ? new Lookup(outer, inner, keys, outerIsLeft) : null;
    }

    /** Whether the size of the result depends on the statement rather than on the relations. */
    private boolean hasFewRows(Plan plan) {
        Access access = Access.of(plan);
        if (access != null) {
            return best(access, List.of(), keys -> keys.selectivity() > 0) != null;
        }
        if (plan instanceof Plan.Join join && (Access.of(join.left()) != null || Access.of(join.right()) != null)) {
            return lookup(join) != null;
        }
        return plan instanceof Plan.Constant
                || plan instanceof Plan.Limit
                || (!plan.inputs().isEmpty() && plan.inputs().stream().allMatch(this::hasFewRows));
    }
}
