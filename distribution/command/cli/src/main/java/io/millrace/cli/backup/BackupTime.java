package io.millrace.cli.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the time of {@code millrace restore --at}. */
public final class BackupTime {

    /** ISO 8601 in its extended and basic form, and RFC 3339 with a space. */
    private static final Pattern TIME = Pattern.compile("(\\d{4})-?(\\d\\d)-?(\\d\\d)"
            + "(?:(?:T| +)(\\d\\d)(?::?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d{1,9}))?)?)?"
            + " *(Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?)?(?:\\[[\\w/+-]+])?)?");

    private static final String FIX = ", as in '2026-12-27 09:00Z' or 2026-12-27T10:00:00+01:00";

    private BackupTime() {}

    /** @throws IllegalArgumentException also if the time has no zone, since a guess could restore the accident too */
    public static Instant parse(String text) {
        Matcher time = TIME.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!time.matches()) {
            throw new IllegalArgumentException("--at '" + text + "' is not a time; give a date, time and zone" + FIX);
        }
        String zone = time.group(8);
        if (zone == null) {
            throw new IllegalArgumentException(
                    "--at '" + text + "' has no time zone; give a date, time and zone" + FIX);
        }
        String nanos = (Objects.requireNonNullElse(time.group(7), "") + "000000000").substring(0, 9);
        try {
            return LocalDateTime.of(
                            number(time, 1),
                            number(time, 2),
                            number(time, 3),
                            number(time, 4),
                            number(time, 5),
                            number(time, 6),
                            Integer.parseInt(nanos))
                    .toInstant(zone.matches("[+-].*") ? ZoneOffset.of(zone) : ZoneOffset.UTC);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("--at '" + text + "' is not a time: " + e.getMessage(), e);
        }
    }

    private static int number(Matcher time, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(time.group(group), "0"));
    }
}
