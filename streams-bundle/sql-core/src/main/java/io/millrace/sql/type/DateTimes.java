package io.millrace.sql.type;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Calendar and time zone arithmetic on the {@code Long} values of dates and timestamps, for the years 1 to 9999. */
public final class DateTimes {

    public static final long SECOND = 1_000_000;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;
    public static final long INFINITY = Long.MAX_VALUE;
    public static final long MINUS_INFINITY = Long.MIN_VALUE;
    /** 2000-01-01, from which PostgreSQL counts, in days since 1970. */
    public static final long POSTGRES_EPOCH_DAY = 10_957;

    private static final long FIRST_DAY = LocalDate.of(1, 1, 1).toEpochDay();
    private static final long LAST_DAY = LocalDate.of(9999, 12, 31).toEpochDay();
    private static final Pattern POSIX_ZONE = Pattern.compile("(?i)(?:UTC|GMT)?([+-])(\\d\\d?)(?::(\\d\\d))?");

    private DateTimes() {}

    public static boolean isInfinite(long value) {
        return value == INFINITY || value == MINUS_INFINITY;
    }

    /** Returns the value, which must not be infinite. */
    public static long finite(long value) {
        if (isInfinite(value)) {
            throw SqlException.unsupported("arithmetic on an infinite date or timestamp");
        }
        return value;
    }

    /** Returns the date, which must be in the supported range. */
    public static long checkDate(long days) {
        if (days < FIRST_DAY || days > LAST_DAY) {
            throw outOfRange();
        }
        return days;
    }

    /** Returns the timestamp, which must be in the supported range. */
    public static long checkTimestamp(long micros) {
        checkDate(Math.floorDiv(micros, DAY));
        return micros;
    }

    public static SqlException outOfRange() {
        return SqlException.unsupported("a date before the year 1 or after the year 9999");
    }

    public static LocalDateTime toDateTime(long micros) {
        return LocalDateTime.ofEpochSecond(
                Math.floorDiv(finite(micros), SECOND), (int) Math.floorMod(micros, SECOND) * 1000, ZoneOffset.UTC);
    }

    public static long toMicros(LocalDateTime time) {
        return checkDate(time.toLocalDate().toEpochDay()) * DAY
                + time.toLocalTime().toNanoOfDay() / 1000;
    }

    public static long toMicros(Instant instant) {
        return instant.getEpochSecond() * SECOND + instant.getNano() / 1000;
    }

    /** Returns the zone's offset from UTC at an instant, in seconds. */
    public static int offset(long instant, ZoneId zone) {
        return zone instanceof ZoneOffset fixed
                ? fixed.getTotalSeconds()
                : zone.getRules()
                        .getOffset(Instant.ofEpochSecond(Math.floorDiv(instant, SECOND)))
                        .getTotalSeconds();
    }

    /** Converts a timestamptz to the timestamp that a clock in the zone shows. */
    public static long toLocal(long instant, ZoneId zone) {
        return isInfinite(instant) ? instant : checkTimestamp(instant + offset(instant, zone) * SECOND);
    }

    /** The inverse of {@link #toLocal}. A skipped time has the offset before the transition, a repeated time the one after. */
    public static long toInstant(long local, ZoneId zone) {
        if (isInfinite(local)) {
            return local;
        }
        if (zone instanceof ZoneOffset fixed) {
            return checkTimestamp(local - fixed.getTotalSeconds() * SECOND);
        }
        LocalDateTime time = toDateTime(local);
        ZoneOffsetTransition transition = zone.getRules().getTransition(time);
        ZoneOffset offset = transition != null && transition.isOverlap()
                ? transition.getOffsetAfter()
                : zone.getRules().getOffset(time);
        return checkTimestamp(local - offset.getTotalSeconds() * SECOND);
    }

    /** Adds months and days on the zone's calendar, and then the time. A timestamp without zone uses UTC. */
    public static long plus(long timestamp, Interval interval, ZoneId zone) {
        if (isInfinite(timestamp)) {
            return timestamp;
        }
        long result = timestamp;
        if (interval.months() != 0) {
            result = toInstant(toMicros(toDateTime(toLocal(result, zone)).plusMonths(interval.months())), zone);
        }
        if (interval.days() != 0) {
            long local = toLocal(result, zone);
            result = toInstant(
                    checkDate(Math.floorDiv(local, DAY) + interval.days()) * DAY + Math.floorMod(local, DAY), zone);
        }
        // A sum that overflows is far outside the range, too.
        return checkTimestamp(result + interval.micros());
    }

    /**
     * Returns the zone with an IANA name, or with an offset in POSIX notation, where positive means west of Greenwich.
     * Abbreviations other than UTC and GMT are ambiguous, and rejected.
     */
    public static ZoneId zone(String name) {
        if (name.equalsIgnoreCase("UTC") || name.equalsIgnoreCase("GMT") || name.equalsIgnoreCase("Etc/UTC")) {
            return ZoneOffset.UTC;
        }
        Matcher posix = POSIX_ZONE.matcher(name);
        if (posix.matches()) {
            int hours = Integer.parseInt(posix.group(2));
            int minutes = posix.group(3) == null ? 0 : Integer.parseInt(posix.group(3));
            if (hours < 16 && minutes < 60) {
                return ZoneOffset.ofTotalSeconds(
                        (hours * 3600 + minutes * 60) * (posix.group(1).equals("-") ? 1 : -1));
            }
        }
        String id = Regions.BY_LOWER_CASE.get(name.toLowerCase(Locale.ROOT));
        if (id == null) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "time zone \"" + name + "\" not recognized; use a name such as Europe/Berlin");
        }
        return ZoneId.of(id);
    }

    /** Loaded only if a statement names a region. */
    private static final class Regions {
        static final Map<String, String> BY_LOWER_CASE = ZoneId.getAvailableZoneIds().stream()
                .filter(id -> id.contains("/"))
                .collect(Collectors.toMap(id -> id.toLowerCase(Locale.ROOT), id -> id));
    }
}
