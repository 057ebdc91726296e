package io.millrace.sql.operator;

/**
 * The times of an interval join: rows match only if the right time minus the left time is between the minimum and the
 * maximum, in microseconds. The names of its components are stored.
 */
public record JoinInterval(TimeBound left, TimeBound right, long min, long max) {

    /** How far a left time in a future change of the result can be behind the watermark. */
    public long leftLag() {
        return Math.max(left.lag(), TimeBound.plus(right.lag(), max));
    }

    public long rightLag() {
        return Math.max(right.lag(), TimeBound.plus(left.lag(), -min));
    }
}
