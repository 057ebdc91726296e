package io.millrace.sql.function;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import java.util.List;

/** Builds intervals from their fields, and tells whether two periods overlap. */
final class Periods {

    private Periods() {}

    /** @param end null if it is unknown */
    private record Period(long start, Long end) {

        /** Returns null if neither end is known. */
        static Period between(Long first, Long second) {
            if (first != null && second != null) {
                return new Period(Math.min(first, second), Math.max(first, second));
            }
            return first == null && second == null ? null : new Period(first == null ? second : first, null);
        }
    }

    static void declare(Routines routines) {
        routines.strict("make_interval(int4,int4,int4,int4,int4,int4,float8) interval", Periods::interval);
        for (String type : List.of("time", "timestamp", "timestamptz")) {
            routines.lenient(
                    "overlaps(" + String.join(",", type, type, type, type) + ") bool",
                    in -> overlap(
                            Period.between((Long) in.get(0), (Long) in.get(1)),
                            Period.between((Long) in.get(2), (Long) in.get(3))));
        }
    }

    private static Interval interval(Arguments in) {
        return Interval.of(
                        in.integer(0) * 12 + in.integer(1),
                        in.integer(2) * 7 + in.integer(3),
                        in.integer(4) * DateTimes.HOUR + in.integer(5) * DateTimes.MINUTE)
                .plus(Interval.ofSeconds(in.real(6)));
    }

    /** A period has its start but not its end, unless the two are equal. */
    private static Boolean overlap(Period first, Period second) {
        if (first == null || second == null) {
            return null;
        }
        if (first.start > second.start) {
            return overlap(second, first);
        }
        if (first.start < second.start && first.end != null && second.start < first.end) {
            return true;
        }
        return first.end == null || second.end == null ? null : (Boolean) (first.start == second.start);
    }
}
