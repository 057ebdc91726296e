package io.millrace.launcher;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An amount with a unit, such as {@code 7d}, for a key whose name ends in a unit of its own, such as {@code log.retention.ms}. */
public final class Quantity {

    private static final Pattern FORM = Pattern.compile("(\\d{1,18})\\s*([A-Za-z]+)");

    private static final Map<String, Long> MILLIS_OF_KEYS = Map.of(".ms", 1L, ".seconds", 1_000L, ".minutes", 60_000L, ".hours", 3_600_000L);
    private static final Map<List<String>, Long> MILLIS = Map.of(
            List.of("ms", "millis", "millisecond", "milliseconds"), 1L,
            List.of("s", "sec", "secs", "second", "seconds"), 1_000L,
            List.of("m", "min", "mins", "minute", "minutes"), 60_000L,
            List.of("h", "hour", "hours"), 3_600_000L,
            List.of("d", "day", "days"), 86_400_000L,
            List.of("w", "week", "weeks"), 604_800_000L);

    private static final List<String> BINARY = List.of("b", "kib", "mib", "gib", "tib");
    /** A thousand to some, 1024 to others. */
    private static final List<String> EITHER = List.of("", "k", "m", "g", "t");

    private Quantity() {}

    /** @return the number alone, in the key's unit; null if there is no whole one, or more than one */
    public static String in(String key, String value) {
        Matcher form = FORM.matcher(value);
        if (!form.matches()) {
            return null;
        }
        if (isBytes(key)) {
            int power = BINARY.indexOf(form.group(2).toLowerCase(Locale.ROOT));
            return power < 0 ? null : scaled(form.group(1), 1L << 10 * power, 1);
        }
        // An M of times is a month to some.
        String unit = form.group(2).equals("M") ? "" : form.group(2).toLowerCase(Locale.ROOT);
        for (Map.Entry<String, Long> own : MILLIS_OF_KEYS.entrySet()) {
            for (Map.Entry<List<String>, Long> known : MILLIS.entrySet()) {
                if (key.endsWith(own.getKey()) && known.getKey().contains(unit)) {
                    return scaled(form.group(1), known.getValue(), own.getValue());
                }
            }
        }
        return null;
    }

    /** @return what to write for sizes that have two meanings, or an empty text */
    public static String mend(String key, String value) {
        Matcher form = FORM.matcher(value);
        if (!isBytes(key) || !form.matches()) {
            return "";
        }
        int power = EITHER.indexOf(form.group(2).toLowerCase(Locale.ROOT).replaceFirst("b$", ""));
        if (power < 1) {
            return "";
        }
        return "; use " + scaled(form.group(1), 1L << 10 * power, 1) + ", or " + BigDecimal.TEN.pow(3 * power).multiply(new BigDecimal(form.group(1)))
                + " for decimal units";
    }

    private static boolean isBytes(String key) {
        return key.endsWith(".size") || (key + ".").contains(".bytes.");
    }

    private static String scaled(String amount, long unit, long keysUnit) {
        BigDecimal[] parts = new BigDecimal(amount).multiply(BigDecimal.valueOf(unit)).divideAndRemainder(BigDecimal.valueOf(keysUnit));
        return parts[1].signum() == 0 ? parts[0].toPlainString() : null;
    }
}
