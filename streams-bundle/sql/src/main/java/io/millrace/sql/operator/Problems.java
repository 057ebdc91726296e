package io.millrace.sql.operator;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rows that are missing from a view.
 *
 * @param badRows those that an error keeps out now
 */
public record Problems(long lateRows, long badRows, String lastError) {

    public static final Problems NONE = new Problems(0, 0, "");

    public Problems plus(Problems other) {
        return new Problems(
                lateRows + other.lateRows, badRows + other.badRows, lastError.isEmpty() ? other.lastError : lastError);
    }

    /** The form that is committed with a task's offsets. */
    public String encode() {
        return lateRows + " " + badRows + " " + lastError;
    }

    /** @param clock in epoch milliseconds, the time that an eventual view's task has reached; 0 if it has no clock */
    public String encode(long clock) {
        return clock == 0 ? encode() : "@" + clock + " " + encode();
    }

    /** Returns the clock in a result of {@link #encode(long)}. */
    public static long clock(String text) {
        Matcher clock = Pattern.compile("@(\\d{1,18}) ").matcher(text);
        return clock.lookingAt() ? Long.parseLong(clock.group(1)) : 0;
    }

    /** Returns {@link #NONE} for anything but a result of {@link #encode}. */
    public static Problems decode(String text) {
        Matcher fields =
                Pattern.compile("(?s)(?:@\\d+ )?(\\d{1,18}) (-?\\d{1,18}) (.*)").matcher(text);
        return fields.matches()
                ? new Problems(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)), fields.group(3))
                : NONE;
    }
}
