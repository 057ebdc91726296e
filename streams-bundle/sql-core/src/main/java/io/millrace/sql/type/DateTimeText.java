package io.millrace.sql.type;

import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes dates, times and timestamps in ISO 8601 notation. */
public final class DateTimeText {

    private static final String CLOCK =
            "(?<hour>\\d\\d?):(?<minute>\\d\\d?)(?::(?<second>\\d\\d?)(?<fraction>\\.\\d{1,20})?)?(?:\\s*(?<half>[AaPp])[Mm])?";
    private static final String ZONE =
            "(?:\\s*(?<utc>[Zz]|UTC|GMT|utc)|\\s*(?<sign>\\+|(?<=\\s|:\\d\\d|\\.\\d{1,20})-)(?<offset>\\d\\d?(?::\\d\\d){0,2}|\\d{4})|\\s+(?<region>[A-Za-z]+/[A-Za-z_/-]+))?";
    private static final Pattern TIMESTAMP =
            Pattern.compile("(?<year>\\d{4})(?<dash>[-/])(?<month>\\d\\d?)\\k<dash>(?<day>\\d\\d?)(?:(?:\\s+|[Tt])"
                    + CLOCK + ")?" + ZONE);
    private static final Pattern TIME = Pattern.compile("(?:\\d{4}-\\d\\d-\\d\\d\\s+)?" + CLOCK + ZONE);

    private DateTimeText() {}

    static long parseDate(String text) {
        Long special = special(text);
        if (special != null) {
            return special;
        }
        Matcher match = match(TIMESTAMP, text, "date");
        time(match, text);
        zone(match, text, ZoneOffset.UTC);
        return date(match, text);
    }

    static long parseTime(String text) {
        Matcher match = match(TIME, text, "time");
        if (match.group("region") != null) {
            throw SqlException.unsupported("a time of day with a time zone");
        }
        if (match.start("hour") > 0) {
            parseDate(text);
        }
        zone(match, text, ZoneOffset.UTC);
        return time(match, text);
    }

    /** @param zone the zone of a text that names none; null for a timestamp without zone, which ignores the text's */
    static long parseTimestamp(String text, ZoneId zone) {
        Long special = special(text);
        if (special != null) {
            return special;
        }
        Matcher match = match(TIMESTAMP, text, zone == null ? "timestamp" : "timestamp with time zone");
        long local = DateTimes.checkTimestamp(date(match, text) * DateTimes.DAY + time(match, text));
        ZoneId named = zone(match, text, zone);
        return zone == null ? local : DateTimes.toInstant(local, named);
    }

    private static Long special(String text) {
        return switch (Whitespace.trim(text).toLowerCase(Locale.ROOT)) {
            case "epoch" -> 0L;
            case "infinity", "+infinity" -> DateTimes.INFINITY;
            case "-infinity" -> DateTimes.MINUS_INFINITY;
            default -> null;
        };
    }

    private static Matcher match(Pattern pattern, String text, String type) {
        Matcher match = pattern.matcher(Whitespace.trim(text));
        if (text.length() > 128 || !match.matches()) {
            throw SqlState.INVALID_DATETIME_FORMAT.error("invalid input syntax for type " + type + ": \"" + text
                    + "\"; use ISO 8601, as in 2024-01-31 13:30:00");
        }
        return match;
    }

    private static long date(Matcher match, String text) {
        int year = number(match, "year");
        int month = number(match, "month");
        int day = number(match, "day");
        if (year < 1 || month < 1 || month > 12 || !YearMonth.of(year, month).isValidDay(day)) {
            throw overflow(text);
        }
        return LocalDate.of(year, month, day).toEpochDay();
    }

    private static long time(Matcher match, String text) {
        int hour = number(match, "hour");
        if (match.group("half") != null) {
            if (hour > 12) {
                throw overflow(text);
            }
            hour = hour % 12 + (match.group("half").equalsIgnoreCase("p") ? 12 : 0);
        }
        int minute = number(match, "minute");
        int second = number(match, "second");
        long time = hour * DateTimes.HOUR
                + minute * DateTimes.MINUTE
                + second * DateTimes.SECOND
                + fraction(match.group("fraction"));
        if (minute > 59 || second > 60 || time > DateTimes.DAY) {
            throw overflow(text);
        }
        return time;
    }

    private static ZoneId zone(Matcher match, String text, ZoneId otherwise) {
        if (match.group("region") != null) {
            return DateTimes.zone(match.group("region"));
        }
        String offset = match.group("offset");
        if (offset == null) {
            return match.group("utc") != null ? ZoneOffset.UTC : otherwise;
        }
        String[] parts = offset.length() == 4 && !offset.contains(":")
                ? new String[] {offset.substring(0, 2), offset.substring(2)}
                : offset.split(":");
        int seconds = 0;
        for (int i = 0; i < 3; i++) {
            int part = i < parts.length ? Integer.parseInt(parts[i]) : 0;
            if (part > (i == 0 ? 15 : 59)) {
                throw SqlState.INVALID_TIME_ZONE_DISPLACEMENT.error(
                        "time zone displacement out of range: \"" + text + "\"");
            }
            seconds = seconds * 60 + part;
        }
        return ZoneOffset.ofTotalSeconds(match.group("sign").equals("-") ? -seconds : seconds);
    }

    private static int number(Matcher match, String group) {
        return match.group(group) == null ? 0 : Integer.parseInt(match.group(group));
    }

    /** Returns the microseconds of a fraction of a second such as {@code .25}; 0 for null. */
    static long fraction(String digits) {
        return digits == null ? 0 : (long) Math.rint(Double.parseDouble(digits) * 1e6);
    }

    private static SqlException overflow(String text) {
        return SqlState.DATETIME_FIELD_OVERFLOW.error("date/time field value out of range: \"" + text + "\"");
    }

    static String formatDate(long days) {
        if (DateTimes.isInfinite(days)) {
            return days > 0 ? "infinity" : "-infinity";
        }
        return LocalDate.ofEpochDay(DateTimes.checkDate(days)).toString();
    }

    /** Formats the absolute value, whose hours may exceed 24. */
    static String formatTime(long micros) {
        String time = pad(Math.abs(micros / DateTimes.HOUR), 2) + ":" + pad(Math.abs(micros / DateTimes.MINUTE % 60), 2)
                + ":" + pad(Math.abs(micros / DateTimes.SECOND % 60), 2);
        long fraction = Math.abs(micros % DateTimes.SECOND);
        if (fraction == 0) {
            return time;
        }
        int digits = 6;
        for (; fraction % 10 == 0; digits--) {
            fraction /= 10;
        }
        return time + "." + pad(fraction, digits);
    }

    /**
     * @param zone null for a timestamp without zone
     * @param json whether to use JSON's form, with a T and with the minutes of the offset
     */
    public static String formatTimestamp(long micros, ZoneId zone, boolean json) {
        if (DateTimes.isInfinite(micros)) {
            return formatDate(micros);
        }
        long local = zone == null ? micros : DateTimes.toLocal(micros, zone);
        String text = formatDate(Math.floorDiv(local, DateTimes.DAY))
                + (json ? "T" : " ")
                + formatTime(Math.floorMod(local, DateTimes.DAY));
        return zone == null ? text : text + formatOffset(DateTimes.offset(micros, zone), json);
    }

    private static String formatOffset(int offset, boolean withMinutes) {
        int seconds = Math.abs(offset);
        return (offset < 0 ? "-" : "+")
                + pad(seconds / 3600, 2)
                + (withMinutes || seconds % 3600 != 0 ? ":" + pad(seconds / 60 % 60, 2) : "")
                + (seconds % 60 != 0 ? ":" + pad(seconds % 60, 2) : "");
    }

    /** Pads a number that is not negative with zeros. */
    public static String pad(long number, int width) {
        String digits = Long.toString(number);
        return digits.length() >= width ? digits : "0".repeat(width - digits.length()) + digits;
    }
}
