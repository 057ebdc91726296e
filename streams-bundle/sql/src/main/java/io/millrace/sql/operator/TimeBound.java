package io.millrace.sql.operator;

import io.millrace.sql.type.DateTimes;
import java.util.List;

/**
 * Says that a row is late if its time plus the lag is before the watermark. The names of its components are stored.
 *
 * @param column the index of the time, in a row or in a key
 * @param lag    in microseconds
 */
public record TimeBound(int column, long lag) {

    /** Returns the last watermark at which the values are on time. */
    static long expiry(List<TimeBound> bounds, Object[] values) {
        long expiry = Long.MAX_VALUE;
        for (int i = 0; i < bounds.size(); i++) {
            if (values[bounds.get(i).column] instanceof Long time) {
                expiry = Math.min(expiry, plus(time, bounds.get(i).lag));
            }
        }
        return expiry;
    }

    /** Adds without overflow. Infinite times stay as they are. */
    public static long plus(long time, long micros) {
        long sum = time + micros;
        if (DateTimes.isInfinite(time)) {
            return time;
        }
        return ((time ^ sum) & (micros ^ sum)) < 0 ? (micros < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
    }
}
