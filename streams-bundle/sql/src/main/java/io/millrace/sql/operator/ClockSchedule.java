package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;

/**
 * Finds when expressions with {@code now()} can next change for a row. It watches their comparisons with the clock, and
 * values such as {@code current_date} that change at most once an hour. Times are in epoch milliseconds.
 */
public final class ClockSchedule {

    static final long NEVER = Long.MAX_VALUE;

    /** In the year 2527. It leaves room for arithmetic within the range of timestamps. */
    private static final long END = 1L << 44;
    /** Some years. An expression that overflows at both ends of a shorter span does so throughout. */
    private static final long MAX_FAILING_SPAN = 1L << 38;

    private static final String DAYS = "(day|week|month|quarter|year|decade)s?|century|millennium";

    private enum Outcome {
        NULL,
        ERROR,
        VARIES
    }

    /** @param outcome of the bounds and the row: equal objects for equal outcomes, or {@link Outcome#VARIES} */
    private record Watch(ClockRange range, BiFunction<ClockRange.Bounds, Object[], Object> outcome) {}

    private final List<Watch> watches = new ArrayList<>();
    private final int slot;

    /** @param slot the index of a spare value after the columns of each row */
    ClockSchedule(List<Expr> expressions, int slot) {
        this.slot = slot;
        expressions.forEach(this::watch);
    }

    /** @throws SqlException if an expression could change all the time */
    public static void check(List<Expr> expressions) {
        var _ = new ClockSchedule(expressions, 0);
    }

    private void watch(Expr expr) {
        if (expr.equals(Expr.NOW)) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "a materialized view can use now() only on one side of a comparison, as in created > now() - INTERVAL '1 hour';"
                            + " use current_date, or move the expression to a plain view that reads this one");
        }
        if (!(expr instanceof Call call) || !Exprs.readsClock(call)) {
            return;
        }
        if (Expr.COMPARISONS.contains(call.function()) && isCompared(call, 0)) {
            watchComparison(call.argument(0), call.function(), call.argument(1));
        } else if (Expr.COMPARISONS.contains(call.function()) && isCompared(call, 1)) {
            watchComparison(call.argument(1), Exprs.mirror(call.function()), call.argument(0));
        } else if (ClockRange.supports(call) && changesRarely(call)) {
            watches.add(new Watch(
                    new ClockRange(call, slot),
                    (bounds, _) -> bounds.low().equals(bounds.high()) ? bounds.low() : Outcome.VARIES));
        } else if (call.name().matches("extract|date_part")
                && ClockRange.isInstant(call.argument(1).type())
                && ClockRange.unit(call).matches(DAYS + "|dow|doy|isodow|isoyear")) {
            watch(new Call(
                    Expr.CAST, call.arguments().subList(1, call.arguments().size()), SqlType.DATE));
        } else {
            call.arguments().forEach(this::watch);
        }
    }

    private static boolean isCompared(Call comparison, int operand) {
        return ClockRange.supports(comparison.argument(operand)) && !Exprs.readsClock(comparison.argument(1 - operand));
    }

    private static boolean changesRarely(Call call) {
        return call.type().is(SqlType.Kind.DATE)
                || (call.name().equals("date_trunc") && ClockRange.unit(call).matches(DAYS + "|hours?"));
    }

    private void watchComparison(Expr moving, String comparison, Expr fixed) {
        Evaluator other = Evaluators.compile(fixed);
        // An equality is false both before and after it holds.
        IntPredicate test = comparison.matches("=|<>") ? null : Evaluators.comparison(comparison);
        watches.add(new Watch(new ClockRange(moving, slot), (bounds, row) -> {
            Object value = other.evaluate(row);
            if (value == null) {
                return Outcome.NULL;
            }
            int low = Integer.signum(Values.compare(bounds.low(), value));
            int high = Integer.signum(Values.compare(bounds.high(), value));
            if (test == null) {
                return low == high ? low : Outcome.VARIES;
            }
            return test.test(low) == test.test(high) ? test.test(low) : Outcome.VARIES;
        }));
    }

    /** Returns the first change after the time, or {@link #NEVER}. The answer is the same for all times until then. */
    long next(Object[] row, long time) {
        long next = NEVER;
        for (Watch watch : watches) {
            Object current = outcome(watch, row, time, time);
            next = Math.min(next, firstChange(watch, row, current, time + 1, Math.min(next, END)));
        }
        return next;
    }

    private static long firstChange(Watch watch, Object[] row, Object current, long from, long to) {
        Object outcome = from > to ? current : outcome(watch, row, from, to);
        if (outcome != Outcome.VARIES) {
            return outcome.equals(current) ? NEVER : from;
        }
        // Most changes are near, so a long span is split early.
        long middle = from + ((to - from) >> (to - from > 1L << 33 ? 4 : 1));
        long first = firstChange(watch, row, current, from, middle);
        return first != NEVER ? first : firstChange(watch, row, current, middle + 1, to);
    }

    private static Object outcome(Watch watch, Object[] row, long from, long to) {
        try {
            ClockRange.Bounds bounds = watch.range.during(from, to, row);
            return bounds.low() == null ? Outcome.NULL : watch.outcome.apply(bounds, row);
        } catch (SqlException _) {
            boolean throughout = from == to
                    || (to - from < MAX_FAILING_SPAN
                            && outcome(watch, row, from, from) == Outcome.ERROR
                            && outcome(watch, row, to, to) == Outcome.ERROR);
            return throughout ? Outcome.ERROR : Outcome.VARIES;
        }
    }
}
