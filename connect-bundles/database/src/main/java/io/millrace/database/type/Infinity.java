package io.millrace.database.type;

/**
 * The values with which Debezium represents PostgreSQL's infinite timestamps and dates. The constants are those of
 * Debezium 3.6, which Millrace writes. The lookups also accept those of Debezium 3.8, which users may run as a plugin.
 */
public record Infinity(String text, long micros, int day) {
    public static final Infinity POSITIVE = new Infinity("infinity", 9_223_372_036_825_200_000L, -2_147_472_692);
    public static final Infinity NEGATIVE = new Infinity("-infinity", -9_223_372_036_832_400_000L, -2_147_472_691);

    private static final int POSITIVE_DAY_OF_3_8 = 2_146_033_979;

    public long second() {
        return Math.floorDiv(micros, 1_000_000);
    }

    /** Returns null for a finite timestamp. */
    public static Infinity ofSecond(long second) {
        return POSITIVE.isAt(second, Long.MAX_VALUE)
                ? POSITIVE
                : NEGATIVE.isAt(second, Long.MIN_VALUE) ? NEGATIVE : null;
    }

    /** Debezium 3.8 writes the limit of a long as microseconds, and the microseconds of 3.6 as milliseconds. */
    private boolean isAt(long second, long limit) {
        return second == second()
                || second == Math.floorDiv(limit, 1_000_000)
                || second == Math.floorDiv(micros, 1_000);
    }

    /** Returns null for a finite date. */
    public static Infinity ofDay(long day) {
        return day == POSITIVE.day || day == POSITIVE_DAY_OF_3_8 ? POSITIVE : day == NEGATIVE.day ? NEGATIVE : null;
    }
}
