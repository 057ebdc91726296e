package io.millrace.sql.type;

import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads intervals in PostgreSQL's and ISO 8601's notation, and writes them in PostgreSQL's. */
public final class IntervalText {

    private static final String NUMBER = "([+-]?(?:\\d{1,18}(?:\\.\\d{0,20})?|\\.\\d{1,20}))";
    private static final Pattern CLOCK =
            Pattern.compile("([+-]?)(\\d{1,18}):(\\d\\d?)(?::(\\d\\d?)(\\.\\d{1,20})?)?(?:\\s+|$)");
    private static final Pattern QUANTITY =
            Pattern.compile(NUMBER + "\\s*(?:([a-z]+)(?:\\s+|$)|$|(?<=\\s)(?=[+-]?\\d+:))");
    private static final Pattern ISO =
            Pattern.compile("P(?=.)(?:#Y)?(?:#M)?(?:#W)?(?:#D)?(?:T(?=.)(?:#H)?(?:#M)?(?:#S)?)?"
                    .replace("#", "(-?\\d{1,15}(?:\\.\\d{1,6})?)"));
    private static final Pattern SPACE_AFTER_SIGN = Pattern.compile("([+-])\\s++(?=\\d)");
    private static final List<String> ISO_UNITS = List.of("year", "month", "week", "day", "hour", "minute", "second");

    private final String text;
    private final Set<String> seen = new HashSet<>();
    private long months;
    private long days;
    private long micros;

    private IntervalText(String text) {
        this.text = text;
    }

    public static Interval parse(String text) {
        try {
            return new IntervalText(text).read();
        } catch (ArithmeticException e) {
            throw overflow(text);
        }
    }

    /** Returns the singular name of a unit of time, or null if the word is none. */
    public static String unit(String word) {
        return switch (word) {
            case "us", "usec", "usecs", "usecond", "useconds", "microsecond", "microseconds" -> "microsecond";
            case "ms", "msec", "msecs", "msecond", "mseconds", "millisecond", "milliseconds" -> "millisecond";
            case "s", "sec", "secs", "second", "seconds" -> "second";
            case "m", "min", "mins", "minute", "minutes" -> "minute";
            case "h", "hr", "hrs", "hour", "hours" -> "hour";
            case "d", "day", "days" -> "day";
            case "w", "week", "weeks" -> "week";
            case "mon", "mons", "month", "months" -> "month";
            case "qtr", "quarter" -> "quarter";
            case "y", "yr", "yrs", "year", "years" -> "year";
            case "dec", "decs", "decade", "decades" -> "decade";
            case "c", "cent", "century", "centuries" -> "century";
            case "mil", "mils", "millennium", "millennia" -> "millennium";
            default -> null;
        };
    }

    private Interval read() {
        Matcher iso = ISO.matcher(text);
        if (iso.matches()) {
            for (int i = 0; i < ISO_UNITS.size(); i++) {
                if (iso.group(i + 1) != null) {
                    add(iso.group(i + 1), ISO_UNITS.get(i));
                }
            }
            return result();
        }
        String rest = SPACE_AFTER_SIGN
                .matcher(Whitespace.trim(text).toLowerCase(Locale.ROOT))
                .replaceAll("$1");
        boolean ago = rest.endsWith(" ago");
        rest = Whitespace.trim(rest.substring(rest.startsWith("@") ? 1 : 0, rest.length() - (ago ? 4 : 0)));
        do {
            rest = rest.substring(field(rest));
        } while (!rest.isEmpty());
        return ago ? result().negate() : result();
    }

    private Interval result() {
        return Interval.of(months, Math.toIntExact(days), micros);
    }

    /** Reads the field at the start of the text, and returns its length. */
    private int field(String rest) {
        Matcher clock = CLOCK.matcher(rest);
        if (clock.lookingAt()) {
            // PostgreSQL lets a time of day overwrite the fraction of a day that follows it.
            if (clock.end() < rest.length() && rest.substring(clock.end()).contains(".")) {
                throw invalid();
            }
            List.of("hour", "minute", "second", "millisecond", "microsecond").forEach(this::claim);
            long minutes = Long.parseLong(clock.group(3));
            long seconds = clock.group(4) == null ? 0 : Long.parseLong(clock.group(4));
            if (minutes > 59 || seconds > 60) {
                throw overflow(text);
            }
            long time = Math.addExact(
                    Math.multiplyExact(Long.parseLong(clock.group(2)), DateTimes.HOUR),
                    minutes * DateTimes.MINUTE + seconds * DateTimes.SECOND + DateTimeText.fraction(clock.group(5)));
            micros = Math.addExact(micros, clock.group(1).equals("-") ? -time : time);
            return clock.end();
        }
        Matcher quantity = QUANTITY.matcher(rest);
        if (!quantity.lookingAt()) {
            throw invalid();
        }
        String implied = quantity.end() == rest.length() ? "second" : "day";
        String unit = quantity.group(2) == null ? implied : unit(quantity.group(2));
        if (unit == null) {
            throw invalid();
        }
        add(quantity.group(1), unit);
        return quantity.end();
    }

    private void claim(String unit) {
        if (!seen.add(unit)) {
            throw invalid();
        }
    }

    private void add(String number, String unit) {
        claim(unit);
        BigDecimal value = new BigDecimal(number);
        long whole = value.longValue();
        double fraction = value.subtract(BigDecimal.valueOf(whole)).doubleValue();
        switch (unit) {
            case "microsecond" -> addTime(whole, fraction, 1);
            case "millisecond" -> addTime(whole, fraction, 1000);
            case "second" -> addTime(whole, fraction, DateTimes.SECOND);
            case "minute" -> addTime(whole, fraction, DateTimes.MINUTE);
            case "hour" -> addTime(whole, fraction, DateTimes.HOUR);
            case "day" -> addDays(whole, fraction, 1);
            case "week" -> addDays(whole, fraction, 7);
            case "month" -> {
                months += Math.toIntExact(whole);
                addDays(0, fraction, 30);
            }
            case "year" -> addYears(whole, fraction, 1);
            case "decade" -> addYears(whole, fraction, 10);
            case "century" -> addYears(whole, fraction, 100);
            case "millennium" -> addYears(whole, fraction, 1000);
            default -> throw invalid();
        }
    }

    private void addYears(long whole, double fraction, int scale) {
        months += Math.multiplyExact(Math.toIntExact(whole), scale) * 12L + (long) Math.rint(fraction * scale * 12);
    }

    private void addDays(long whole, double fraction, int scale) {
        double spare = fraction * scale;
        days += (long) Math.toIntExact(whole) * scale + (long) spare;
        addTime(0, spare - (double) (long) spare, DateTimes.DAY);
    }

    private void addTime(long whole, double fraction, long scale) {
        double spare = fraction * (double) scale;
        double rest = spare - (double) (long) spare;
        long rounded = (long) spare + (Math.abs(rest) > 0.5 ? (long) Math.signum(rest) : 0);
        micros = Math.addExact(micros, Math.addExact(Math.multiplyExact(whole, scale), rounded));
    }

    private SqlException invalid() {
        return SqlState.INVALID_DATETIME_FORMAT.error("invalid input syntax for type interval: \"" + text + "\"");
    }

    private static SqlException overflow(String text) {
        return SqlState.INTERVAL_FIELD_OVERFLOW.error("interval field value out of range: \"" + text + "\"");
    }

    static String format(Interval interval) {
        StringJoiner out = new StringJoiner(" ");
        long[] values = {interval.months() / 12, interval.months() % 12, interval.days()};
        String[] units = {" year", " mon", " day"};
        boolean afterNegative = false;
        for (int i = 0; i < values.length; i++) {
            if (values[i] != 0) {
                out.add((afterNegative && values[i] > 0 ? "+" : "")
                        + values[i]
                        + units[i]
                        + (values[i] == 1 ? "" : "s"));
                afterNegative = values[i] < 0;
            }
        }
        if (interval.micros() < 0) {
            out.add("-" + DateTimeText.formatTime(interval.micros()));
        } else if (interval.micros() > 0 || out.length() == 0) {
            out.add((afterNegative ? "+" : "") + DateTimeText.formatTime(interval.micros()));
        }
        return out.toString();
    }
}
