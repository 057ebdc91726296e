package io.millrace.sql.type;

import java.util.function.DoubleUnaryOperator;

/** An interval. Its three fields are independent, because months and days vary in length. */
public record Interval(int months, int days, long micros) implements Comparable<Interval> {

    public static final Interval ZERO = new Interval(0, 0, 0);

    /** Creates an interval, or fails with an SQL error if a field is too large. */
    public static Interval of(long months, long days, long micros) {
        if (months != (int) months || days != (int) days) {
            throw outOfRange();
        }
        return new Interval((int) months, (int) days, micros);
    }

    /** Creates an interval of time alone, rounded to microseconds, or fails with an SQL error if it is too large. */
    public static Interval ofSeconds(double seconds) {
        double micros = Math.rint(seconds * DateTimes.SECOND);
        if (!fits(micros, Long.SIZE)) {
            throw outOfRange();
        }
        return new Interval(0, 0, (long) micros);
    }

    /** Returns whether the value is in the range of a signed integer of that many bits. NaN is not. */
    private static boolean fits(double value, int bits) {
        double limit = Math.scalb(1.0, bits - 1);
        return value >= -limit && value < limit;
    }

    public static SqlException outOfRange() {
        return SqlState.DATETIME_FIELD_OVERFLOW.error("interval out of range");
    }

    public Interval plus(Interval other) {
        long sum = micros + other.micros;
        if (((micros ^ sum) & (other.micros ^ sum)) < 0) {
            throw outOfRange();
        }
        return of((long) months + other.months, (long) days + other.days, sum);
    }

    /** Unlike adding the negation, this works for a field's smallest value too. */
    public Interval minus(Interval other) {
        try {
            return of((long) months - other.months, (long) days - other.days, Math.subtractExact(micros, other.micros));
        } catch (ArithmeticException e) {
            throw outOfRange();
        }
    }

    public Interval negate() {
        if (micros == Long.MIN_VALUE) {
            throw outOfRange();
        }
        return of(-(long) months, -(long) days, -micros);
    }

    /** Applies a multiplication or division to each field. Fractions of months become days, and those of days time. */
    public Interval scale(DoubleUnaryOperator operation) {
        double exactMonths = operation.applyAsDouble(months);
        double exactDays = operation.applyAsDouble(days);
        if (!fits(exactMonths, Integer.SIZE) || !fits(exactDays, Integer.SIZE)) {
            throw overflow(operation);
        }
        double spareDays = toMicroPrecision((exactMonths - (int) exactMonths) * 30);
        double spareSeconds = toMicroPrecision((exactDays - (int) exactDays + spareDays - (int) spareDays) * 86_400);
        int carried = (int) (spareSeconds / 86_400);
        double time = Math.rint(operation.applyAsDouble((double) micros) + (spareSeconds - carried * 86_400.0) * 1e6);
        if (!fits(time, Long.SIZE)) {
            throw overflow(operation);
        }
        return of((long) exactMonths, (long) exactDays + carried + (long) spareDays, (long) time);
    }

    /** Since version 17, PostgreSQL returns an infinite interval for an infinite factor. */
    private static SqlException overflow(DoubleUnaryOperator operation) {
        return Double.isInfinite(operation.applyAsDouble(1))
                ? SqlException.unsupported("an infinite interval")
                : outOfRange();
    }

    private static double toMicroPrecision(double value) {
        return Math.rint(value * 1e6) / 1e6;
    }

    /** Returns the one interval that stands for all that compare equal to this one. */
    Interval normalize() {
        int wholeMonths = Math.clamp(totalDays() / 30, Integer.MIN_VALUE, Integer.MAX_VALUE);
        long rest = totalDays() - wholeMonths * 30L;
        int wholeDays = Math.clamp(rest, Integer.MIN_VALUE, Integer.MAX_VALUE);
        return new Interval(
                wholeMonths, wholeDays, (rest - wholeDays) * DateTimes.DAY + Math.floorMod(micros, DateTimes.DAY));
    }

    private long totalDays() {
        return months * 30L + days + Math.floorDiv(micros, DateTimes.DAY);
    }

    /** Compares as PostgreSQL does, with months of 30 days and days of 24 hours. */
    @Override
    public int compareTo(Interval other) {
        int order = Long.compare(totalDays(), other.totalDays());
        return order != 0
                ? order
                : Long.compare(Math.floorMod(micros, DateTimes.DAY), Math.floorMod(other.micros, DateTimes.DAY));
    }

    @Override
    public String toString() {
        return IntervalText.format(this);
    }
}
