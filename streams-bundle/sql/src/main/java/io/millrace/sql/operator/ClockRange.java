package io.millrace.sql.operator;

import io.millrace.sql.function.Evaluator;
import io.millrace.sql.function.Evaluators;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.Values;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * Interval arithmetic: bounds the values that an expression takes for one row during a span of time. It applies to a chain
 * of functions of {@code now()} that are monotonic, apart from the jumps of the calendar.
 */
final class ClockRange {

    /** Jumps in opposite directions are further apart than this, so a shorter range cannot hide two that cancel. */
    private static final long JUMP_DISTANCE = 7 * DateTimes.DAY;
    /** More than a time goes back at the end of summer time, or when it is moved into a shorter month. */
    private static final long MAX_SETBACK = DateTimes.DAY + DateTimes.HOUR;

    /** Both are null for NULL. They are exact for a single instant. */
    record Bounds(Object low, Object high) {}

    private interface Link {
        Bounds apply(Bounds argument, Object[] row);
    }

    /** The innermost function first. */
    private final List<Link> links = new ArrayList<>();

    private final int slot;

    /** @param slot the index of a spare value after the columns of each row */
    ClockRange(Expr chain, int slot) {
        this.slot = slot;
        for (Call call = (Call) chain; !call.equals(Expr.NOW); call = (Call) call.argument(operand(call))) {
            links.addFirst(link(call));
        }
    }

    static boolean supports(Expr expr) {
        return expr.equals(Expr.NOW)
                || (expr instanceof Call call
                        && call.arguments().stream().filter(Exprs::readsClock).count() == 1
                        && isMonotonic(call, operand(call))
                        && supports(call.argument(operand(call))));
    }

    private static int operand(Call call) {
        return IntStream.range(0, call.arguments().size())
                .filter(i -> Exprs.readsClock(call.argument(i)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isMonotonic(Call call, int operand) {
        SqlType from = call.argument(operand).type();
        SqlType to = call.type();
        return switch (call.name()) {
            case Expr.CAST -> (isInstant(from) && isInstant(to)) || (from.isNumber() && to.isNumber());
            case "+", "-" -> !from.is(Kind.INTERVAL) || to.is(Kind.INTERVAL);
            case "*" -> to.isNumber();
            case "/", "floor", "ceil", "ceiling", "round", "trunc" -> to.isNumber() && operand == 0;
            case "date_trunc", "date_bin", "timezone" -> isInstant(from) && operand == 1;
            case "extract", "date_part" ->
                unit(call).equals("epoch") || unit(call).matches(isInstant(from) ? "years?" : "days?");
            case Expr.COALESCE, "greatest", "least" -> true;
            default -> false;
        };
    }

    static boolean isInstant(SqlType type) {
        return type.is(Kind.DATE) || type.is(Kind.TIMESTAMP) || type.is(Kind.TIMESTAMPTZ);
    }

    /** Returns the first argument of {@code extract} or {@code date_trunc}; empty unless it is a constant. */
    static String unit(Call call) {
        return call.argument(0) instanceof Literal(String unit, SqlType _) ? unit.toLowerCase(Locale.ROOT) : "";
    }

    private Link link(Call call) {
        Expr operand = call.argument(operand(call));
        Evaluator function = Evaluators.compile(
                Exprs.replace(call, part -> part.equals(operand) ? new Expr.Column(slot, operand.type()) : null));
        boolean timestamps = isTimestamp(operand.type()) && isTimestamp(call.type());
        if (timestamps && Set.of("+", "-").contains(call.name())) {
            Evaluator interval = Evaluators.compile(call.argument(1 - operand(call)));
            ZoneId zone = call.arguments().size() > 2
                    ? ZoneId.of((String) ((Literal) call.argument(2)).value())
                    : ZoneOffset.UTC;
            boolean subtracts = call.name().equals("-");
            return (bounds, row) -> interval.evaluate(row) instanceof Interval length
                    ? plus(bounds, subtracts ? length.negate() : length, zone)
                    : new Bounds(null, null);
        }
        boolean changesZone = timestamps && Set.of(Expr.CAST, "timezone").contains(call.name());
        return (bounds, row) -> {
            row[slot] = bounds.low;
            Object first = function.evaluate(row);
            row[slot] = bounds.high;
            Object last = function.evaluate(row);
            if (changesZone && first != null) {
                return shifted(bounds, (Long) first, (Long) last);
            }
            return Values.compare(first, last) <= 0 ? new Bounds(first, last) : new Bounds(last, first);
        };
    }

    private static boolean isTimestamp(SqlType type) {
        return isInstant(type) && !type.is(Kind.DATE);
    }

    /** Takes the steps of {@link DateTimes#plus} one by one, because the jump of one may hide that of another. */
    private static Bounds plus(Bounds start, Interval interval, ZoneId zone) {
        Bounds bounds = start;
        if (bounds.low == null) {
            return bounds;
        }
        if (interval.months() != 0) {
            bounds = plusOnCalendar(bounds, new Interval(interval.months(), 0, 0), zone);
        }
        if (interval.days() != 0) {
            bounds = plusOnCalendar(bounds, new Interval(0, interval.days(), 0), zone);
        }
        Interval rest = new Interval(0, 0, interval.micros());
        return new Bounds(
                DateTimes.plus((Long) bounds.low, rest, zone), DateTimes.plus((Long) bounds.high, rest, zone));
    }

    private static Bounds plusOnCalendar(Bounds bounds, Interval interval, ZoneId zone) {
        Bounds local = shift(bounds, time -> DateTimes.toLocal(time, zone));
        Bounds sum = shift(local, time -> DateTimes.plus(time, interval, ZoneOffset.UTC));
        return shift(sum, time -> DateTimes.toInstant(time, zone));
    }

    private static Bounds shift(Bounds bounds, LongUnaryOperator function) {
        return shifted(bounds, function.applyAsLong((Long) bounds.low), function.applyAsLong((Long) bounds.high));
    }

    /** Bounds a function that adds a constant between its jumps, given its results for both ends of the argument. */
    private static Bounds shifted(Bounds argument, long first, long last) {
        long length = (Long) argument.high - (Long) argument.low;
        return length < JUMP_DISTANCE && last - first == length
                ? new Bounds(first, last)
                : new Bounds(first - MAX_SETBACK, last + MAX_SETBACK);
    }

    /** Both ends of the span are included, and in epoch milliseconds. */
    Bounds during(long from, long to, Object[] row) {
        Bounds bounds = new Bounds(1000 * from, 1000 * to);
        for (int i = 0; i < links.size(); i++) {
            bounds = links.get(i).apply(bounds, row);
        }
        return bounds;
    }
}
