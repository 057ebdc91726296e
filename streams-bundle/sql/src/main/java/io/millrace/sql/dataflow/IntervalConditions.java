package io.millrace.sql.dataflow;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlType;
import java.util.List;

/** Finds the conditions of a join that bound the distance between two times with watermarks. */
final class IntervalConditions {

    /** A day in a time zone may be longer or shorter than 24 hours. */
    private static final long ZONE_SLACK = 25 * DateTimes.HOUR;

    /** The columns of the two times, and the bounds of the right one minus the left one. */
    record Range(int left, int right, long min, long max) {}

    /** A column plus a length of time, give or take the slack. */
    private record Shifted(int column, long micros, long slack) {}

    private IntervalConditions() {}

    /** Returns the narrowest range, or null if no pair of times is bounded in both directions. */
    static Range find(Plan.Join join, Changes left, Changes right) {
        int width = left.types().size();
        List<Expr> conditions = Exprs.conjuncts(join.residual());
        for (int i = 0; i < join.leftKeys().size(); i++) {
            conditions.add(Exprs.condition(
                    "=", join.leftKeys().get(i), Exprs.shift(join.rightKeys().get(i), width)));
        }
        Range best = null;
        for (int leftTime : left.times().keySet()) {
            for (int rightTime : right.times().keySet()) {
                Range range = new Range(leftTime, rightTime, Long.MIN_VALUE, Long.MAX_VALUE);
                for (Expr condition : conditions) {
                    range = narrow(range, condition, width);
                }
                if (range.min != Long.MIN_VALUE
                        && range.max != Long.MAX_VALUE
                        && (best == null || range.max - range.min < best.max - best.min)) {
                    best = range;
                }
            }
        }
        return best;
    }

    private static Range narrow(Range range, Expr condition, int width) {
        if (!(condition instanceof Expr.Call call)
                || !Expr.COMPARISONS.contains(call.function())
                || call.function().equals("<>")) {
            return range;
        }
        Shifted first = shifted(call.argument(0));
        Shifted second = shifted(call.argument(1));
        if (first == null || second == null) {
            return range;
        }
        boolean rightFirst = first.column == range.right + width && second.column == range.left;
        if (!rightFirst && (first.column != range.left || second.column != range.right + width)) {
            return range;
        }
        String comparison = rightFirst ? call.function() : Exprs.mirror(call.function());
        long distance = rightFirst ? second.micros - first.micros : first.micros - second.micros;
        long slack = first.slack + second.slack;
        return new Range(
                range.left,
                range.right,
                comparison.startsWith("<") ? range.min : Math.max(range.min, distance - slack),
                comparison.startsWith(">") ? range.max : Math.min(range.max, distance + slack));
    }

    private static Shifted shifted(Expr expr) {
        if (expr instanceof Expr.Column column) {
            return new Shifted(column.index(), 0, 0);
        }
        if (expr instanceof Expr.Call call
                && (call.name().equals("+") || call.name().equals("-"))
                && call.arguments().size() >= 2
                && call.argument(1) instanceof Expr.Literal(Interval interval, SqlType _)
                && interval.months() == 0
                && Math.abs(interval.days() * (double) DateTimes.DAY) + Math.abs((double) interval.micros()) < 0x1p56) {
            Shifted inner = shifted(call.argument(0));
            long micros = interval.days() * DateTimes.DAY + interval.micros();
            long slack = interval.days() != 0 && call.type().is(SqlType.Kind.TIMESTAMPTZ) ? ZONE_SLACK : 0;
            return inner == null
                    ? null
                    : new Shifted(
                            inner.column,
                            inner.micros + (call.name().equals("+") ? micros : -micros),
                            inner.slack + slack);
        }
        return null;
    }
}
