package io.millrace.jdbc.form;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Calendar;
import java.util.Locale;
import java.util.TimeZone;

/** Reads and binds timestamps without a time zone. {@link Timestamp} would shift those in the JVM zone's DST gap. */
public final class LocalTimestamps {

    private LocalTimestamps() {}

    public static LocalDateTime read(ResultSet row, int column) throws SQLException {
        try {
            LocalDateTime time = row.getObject(column, LocalDateTime.class);
            // MariaDB's driver passes even this type through the JVM's zone.
            return time != null && followsGap(time) ? inUtc(row, column) : time;
        } catch (SQLException _) {
            // Drivers before JDBC 4.2 do not support java.time.
            return inUtc(row, column);
        }
    }

    /** Returns whether the time could be the result of a shift out of a DST gap in the JVM's zone. */
    private static boolean followsGap(LocalDateTime time) {
        ZoneId zone = ZoneId.systemDefault();
        ZoneOffsetTransition last =
                zone.getRules().previousTransition(time.atZone(zone).toInstant().plusNanos(1));
        return last != null
                && last.isGap()
                && time.isBefore(last.getDateTimeAfter().plus(last.getDuration()));
    }

    private static LocalDateTime inUtc(ResultSet row, int column) throws SQLException {
        Timestamp time = row.getTimestamp(column, utc());
        return time == null ? null : LocalDateTime.ofInstant(time.toInstant(), ZoneOffset.UTC);
    }

    public static void bind(PreparedStatement statement, int index, LocalDateTime time) throws SQLException {
        try {
            statement.setObject(index, time);
        } catch (SQLException _) {
            statement.setTimestamp(index, Timestamp.from(time.toInstant(ZoneOffset.UTC)), utc());
        }
    }

    private static Calendar utc() {
        return Calendar.getInstance(TimeZone.getTimeZone(ZoneOffset.UTC), Locale.ROOT);
    }
}
