package io.millrace.sql.dataflow;

import io.millrace.sql.operator.JoinInterval;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Plans joins, and derives the keys and times of their results. */
record JoinPlanner(StepList steps) {

    Changes join(Plan.Join node, Changes leftInput, Changes rightInput) {
        List<Changes> inputs = steps.joinedBy(leftInput, node.leftKeys(), rightInput, node.rightKeys());
        Changes left = inputs.get(0);
        Changes right = inputs.get(1);
        Plan.JoinKind kind = node.kind();
        int width = left.types().size();
        IntervalConditions.Range range = IntervalConditions.find(node, left, right);
        JoinInterval interval = null;
        Map<Integer, Changes.Time> times = new TreeMap<>();
        if (range != null) {
            Changes.Time leftTime = left.times().get(range.left());
            Changes.Time rightTime = right.times().get(range.right());
            interval = new JoinInterval(
                    steps.use(range.left(), leftTime), steps.use(range.right(), rightTime), range.min(), range.max());
            if (!kind.preservesRight()) {
                times.put(range.left(), leftTime.withLag(interval.leftLag()));
            }
            if (kind.returnsRight() && !kind.preservesLeft()) {
                times.put(width + range.right(), rightTime.withLag(interval.rightLag()));
            }
        }
        Plan stored = new Plan.Join(
                kind, left.placeholder(), right.placeholder(), node.leftKeys(), node.rightKeys(), node.residual());
        int step = steps.add(left.stage(), new Operation.Join(stored, interval), left, right);
        boolean appendOnly = left.appendOnly() && right.appendOnly() && !kind.preservesLeft() && !kind.preservesRight();
        List<Integer> hashed = kind == Plan.JoinKind.FULL
                ? null
                : kind == Plan.JoinKind.RIGHT ? shift(right.hashed(), width) : left.hashed();
        return new Changes(
                step,
                left.stage(),
                node.types(),
                appendOnly,
                hashed,
                key(node, left, right),
                left.keyHolds() && (right.keyHolds() || !kind.returnsRight()),
                times);
    }

    private static List<Integer> key(Plan.Join node, Changes left, Changes right) {
        Plan.JoinKind kind = node.kind();
        List<Integer> rightKey = shift(right.key(), left.types().size());
        if (!kind.returnsRight()
                || (!kind.preservesRight() && right.isUniqueOn(node.rightKeys()) && left.key() != null)) {
            return left.key();
        }
        if (!kind.preservesLeft() && left.isUniqueOn(node.leftKeys())) {
            return rightKey;
        }
        return kind == Plan.JoinKind.FULL || left.key() == null || rightKey == null
                ? null
                : Exprs.concat(left.key(), rightKey);
    }

    private static List<Integer> shift(List<Integer> columns, int distance) {
        return columns == null ? null : Exprs.map(columns, column -> column + distance);
    }

    /** The right side of a temporal join as a scan, with the condition and the columns that the query applies to it. */
    record Versions(Plan.Scan scan, Expr condition, List<Expr> columns) {

        /** A condition must not remove versions, or an older one would match in their place. */
        static Versions of(Plan plan) {
            return switch (plan) {
                case Plan.Scan scan -> new Versions(scan, Expr.TRUE, Exprs.identity(scan.types()));
                case Plan.Project project -> {
                    Versions input = of(project.input());
                    yield new Versions(input.scan, input.condition, Exprs.map(project.expressions(), input::overScan));
                }
                case Plan.Filter filter -> {
                    Versions input = of(filter.input());
                    yield new Versions(
                            input.scan,
                            Exprs.and(List.of(input.condition, input.overScan(filter.condition()))),
                            input.columns);
                }
                default ->
                    throw SqlState.FEATURE_NOT_SUPPORTED.error(
                            "FOR SYSTEM_TIME AS OF needs a table, source or materialized view; materialize the view");
            };
        }

        Expr overScan(Expr expr) {
            return Exprs.substitute(expr, columns);
        }
    }

    /** Both sides are in the one task that reads the topics, which can so put the right side first. */
    Changes lookupJoin(Plan.TemporalJoin node, Changes left, Changes right, String topic) {
        if (!left.appendOnly()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("FOR SYSTEM_TIME AS OF now() needs an append-only left side;"
                    + " use a plain join for rows that can change");
        }
        if (left.stage() > 0) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error("FOR SYSTEM_TIME AS OF now() cannot follow a shuffle;"
                    + " create the view WITH (partitions = 1), or make the left side a materialized view");
        }
        if (Stream.of(node.leftKeys(), node.rightKeys(), List.of(node.residual()))
                .flatMap(List::stream)
                .anyMatch(Exprs::readsClock)) {
            throw ClockIsolation.inTemporalJoin();
        }
        Plan stored = new Plan.TemporalJoin(
                node.outer(),
                left.placeholder(),
                right.placeholder(),
                node.leftKeys(),
                node.rightKeys(),
                node.residual(),
                node.asOf());
        return new Changes(
                steps.add(0, new Operation.LookupJoin(stored, topic), left, right),
                0,
                node.types(),
                true,
                null,
                right.keyHolds() && right.isUniqueOn(node.rightKeys()) ? left.key() : null,
                left.keyHolds(),
                left.times());
    }

    /** @param rightInput the scan of the versions, with their time */
    Changes temporalJoin(Plan.TemporalJoin node, Changes leftInput, Versions versions, Changes rightInput) {
        if (!rightInput.appendOnly() || rightInput.times().isEmpty()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "FOR SYSTEM_TIME AS OF needs an append-only table or source with a WATERMARK, whose rows are the"
                            + " versions; "
                            + versions.scan().relation()
                            + " is not one. To join its current rows, write FOR SYSTEM_TIME AS OF now()");
        }
        if (!leftInput.appendOnly()
                || !(node.asOf() instanceof Expr.Column asOf)
                || !leftInput.times().containsKey(asOf.index())) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "FOR SYSTEM_TIME AS OF needs a column with a WATERMARK of an append-only left side");
        }
        List<Expr> rightKeys = Exprs.map(node.rightKeys(), versions::overScan);
        List<Changes> inputs = steps.joinedBy(leftInput, node.leftKeys(), rightInput, rightKeys);
        Changes left = inputs.get(0);
        Changes right = inputs.get(1);
        int width = left.types().size();
        List<Expr> joined = Exprs.concat(
                Exprs.identity(left.types()), Exprs.map(versions.columns(), column -> Exprs.shift(column, width)));
        Expr residual =
                Exprs.and(List.of(Exprs.shift(versions.condition(), width), Exprs.substitute(node.residual(), joined)));
        Map.Entry<Integer, Changes.Time> versionTime =
                right.times().entrySet().iterator().next();
        Changes.Time leftTime = left.times().get(asOf.index());
        Plan stored = new Plan.TemporalJoin(
                node.outer(), left.placeholder(), right.placeholder(), node.leftKeys(), rightKeys, residual, asOf);
        Operation operation = new Operation.TemporalJoin(
                stored,
                versions.columns(),
                steps.use(asOf.index(), leftTime),
                steps.use(versionTime.getKey(), versionTime.getValue()));
        Map<Integer, Changes.Time> times = Map.of(
                asOf.index(),
                leftTime.withLag(Math.max(leftTime.lag(), versionTime.getValue().lag())));
        return new Changes(
                steps.add(left.stage(), operation, left, right),
                left.stage(),
                node.types(),
                true,
                left.hashed(),
                left.key(),
                false,
                times);
    }
}
