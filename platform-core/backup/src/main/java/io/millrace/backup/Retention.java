package io.millrace.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which generations stay. Older ones are thinned out, so that their number does not depend on how often a
 * backup runs: 30 days hold about 400 at most.
 */
public final class Retention {

    private static final int UNTHINNED = 100;
    private static final Duration MINUTELY = Duration.ofHours(2);
    private static final Duration HOURLY = Duration.ofDays(7);
    /** The least time for which a restored cluster leaves the generations of other clusters alone. */
    private static final Duration GRACE = Duration.ofDays(7);

    private static final Pattern PERIOD = Pattern.compile("(\\d{1,6})([smhd])");
    private static final Map<String, ChronoUnit> UNITS =
            Map.of("s", ChronoUnit.SECONDS, "m", ChronoUnit.MINUTES, "h", ChronoUnit.HOURS, "d", ChronoUnit.DAYS);

    private Retention() {}

    /**
     * Reads a period such as {@code 30d}, or {@code 0}.
     *
     * @throws IllegalArgumentException with the value and the fix
     */
    public static Duration parse(String text) {
        Matcher period = PERIOD.matcher(text.equals("0") ? "0s" : text);
        if (!period.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a period; use a number with s, m, h or d, such as 30d");
        }
        return Duration.of(Long.parseLong(period.group(1)), UNITS.get(period.group(2)));
    }

    /** The reverse of {@link #parse}. */
    public static String format(Duration period) {
        for (String unit : List.of("d", "h", "m")) {
            long seconds = UNITS.get(unit).getDuration().toSeconds();
            if (period.toSeconds() >= seconds && period.toSeconds() % seconds == 0) {
                return period.toSeconds() / seconds + unit;
            }
        }
        return period.toSeconds() + "s";
    }

    /** @param writer the cluster of the newest generation */
    static List<Generation> kept(Catalog catalog, String writer, Instant now) {
        Duration grace = catalog.keep().compareTo(GRACE) > 0 ? catalog.keep() : GRACE;
        boolean isSettled = catalog.clusters().get(writer).plus(grace).isBefore(now);
        List<Generation> kept = new ArrayList<>();
        Generation successor = null;
        int newer = 0;
        for (Generation generation : catalog.generations().reversed()) {
            if (!generation.clusterId().equals(writer)) {
                if (!isSettled || generation.confirmed().plus(grace).isAfter(now)) {
                    kept.add(generation);
                }
                continue;
            }
            boolean isCurrent = catalog.keep().isPositive()
                    && generation.confirmed().plus(catalog.keep()).isAfter(now);
            if (successor == null || (isCurrent && (newer < UNTHINNED || endsInterval(generation, successor, now)))) {
                kept.add(generation);
            }
            successor = generation;
            newer++;
        }
        return kept.reversed();
    }

    private static boolean endsInterval(Generation generation, Generation successor, Instant now) {
        Instant time = generation.time();
        ChronoUnit interval = time.plus(MINUTELY).isAfter(now)
                ? ChronoUnit.MINUTES
                : time.plus(HOURLY).isAfter(now) ? ChronoUnit.HOURS : ChronoUnit.DAYS;
        return !time.truncatedTo(interval).equals(successor.time().truncatedTo(interval));
    }
}
