package io.millrace.sql.function;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.IntervalText;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.util.Map;
import java.util.Set;

/** Extracts a field of a date, time, timestamp or interval, and truncates to one. */
final class DateTimeFields {

    private static final Set<String> OTHER_FIELDS = Set.of(
            "epoch", "dow", "isodow", "doy", "isoyear", "julian", "timezone", "timezone_hour", "timezone_minute");
    private static final Map<String, Long> MICROS = Map.of(
            "microsecond",
            1L,
            "millisecond",
            1000L,
            "second",
            DateTimes.SECOND,
            "minute",
            DateTimes.MINUTE,
            "hour",
            DateTimes.HOUR);

    private DateTimeFields() {}

    private static String unit(String name, boolean extracting) {
        String lower = Identifiers.lowerCase(name);
        if (!extracting && lower.startsWith("timezone")) {
            throw SqlException.unsupported("truncating to the unit \"" + name + "\"");
        }
        String unit = extracting && OTHER_FIELDS.contains(lower) ? lower : IntervalText.unit(lower);
        if (unit == null) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("unit \"" + name + "\" not recognized");
        }
        return unit;
    }

    private static SqlException unsupported(String unit, Kind kind) {
        return SqlException.unsupported(
                "the unit \"" + unit + "\" for type " + SqlType.of(kind).sqlName());
    }

    static BigDecimal extract(String name, Kind kind, Object value, ZoneId zone) {
        String unit = unit(name, true);
        if (value instanceof Interval interval) {
            return ofInterval(unit, interval);
        }
        long micros = DateTimes.finite((Long) value) * (kind == Kind.DATE ? DateTimes.DAY : 1);
        if (unit.equals("epoch")) {
            return kind == Kind.DATE ? BigDecimal.valueOf(micros / DateTimes.SECOND) : BigDecimal.valueOf(micros, 6);
        }
        if (unit.startsWith("timezone") && kind == Kind.TIMESTAMPTZ) {
            int offset = DateTimes.offset(micros, zone);
            return BigDecimal.valueOf(
                    switch (unit) {
                        case "timezone_hour" -> offset / 3600;
                        case "timezone_minute" -> offset / 60 % 60;
                        default -> offset;
                    });
        }
        if (kind == (MICROS.containsKey(unit) ? Kind.DATE : Kind.TIME)) {
            throw unsupported(unit, kind);
        }
        long local = DateTimes.toLocal(micros, zone);
        if (MICROS.containsKey(unit)) {
            return ofTime(unit, kind == Kind.TIME ? local : Math.floorMod(local, DateTimes.DAY));
        }
        return BigDecimal.valueOf(ofDate(unit, LocalDate.ofEpochDay(Math.floorDiv(local, DateTimes.DAY)), kind));
    }

    /** Like {@link #extract}, with the rounding of PostgreSQL's floating-point arithmetic. */
    static double part(String name, Kind kind, Object value, ZoneId zone) {
        BigDecimal exact = kind == Kind.DATE
                ? extract(name, Kind.TIMESTAMP, DateTimes.finite((Long) value) * DateTimes.DAY, zone)
                : extract(name, kind, value, zone);
        if (exact.scale() == 0) {
            return exact.doubleValue();
        }
        if (!unit(name, true).equals("epoch")) {
            long micros = exact.unscaledValue().longValue();
            double divisor = exact.scale() == 6 ? 1e6 : 1e3;
            return (double) (micros - micros % DateTimes.SECOND) / divisor
                    + (double) (micros % DateTimes.SECOND) / divisor;
        }
        if (value instanceof Interval(int months, int days, long micros)) {
            int years = months / 12;
            return (double) micros / 1e6 + 365.25 * 86_400 * years + 30.0 * 86_400 * (months % 12) + 86_400.0 * days;
        }
        return exact.unscaledValue().doubleValue() / 1e6;
    }

    private static BigDecimal ofTime(String unit, long micros) {
        return switch (unit) {
            case "microsecond" -> BigDecimal.valueOf(micros % DateTimes.MINUTE);
            case "millisecond" -> BigDecimal.valueOf(micros % DateTimes.MINUTE, 3);
            case "second" -> BigDecimal.valueOf(micros % DateTimes.MINUTE, 6);
            case "minute" -> BigDecimal.valueOf(micros / DateTimes.MINUTE % 60);
            default -> BigDecimal.valueOf(micros / DateTimes.HOUR);
        };
    }

    private static long ofDate(String unit, LocalDate date, Kind kind) {
        return switch (unit) {
            case "day" -> date.getDayOfMonth();
            case "week" -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "month" -> date.getMonthValue();
            case "quarter" -> date.get(IsoFields.QUARTER_OF_YEAR);
            case "year" -> date.getYear();
            case "decade" -> date.getYear() / 10;
            case "century" -> (date.getYear() + 99) / 100;
            case "millennium" -> (date.getYear() + 999) / 1000;
            case "dow" -> date.getDayOfWeek().getValue() % 7;
            case "isodow" -> date.getDayOfWeek().getValue();
            case "doy" -> date.getDayOfYear();
            case "isoyear" -> date.get(IsoFields.WEEK_BASED_YEAR);
            default -> throw unsupported(unit, kind);
        };
    }

    private static BigDecimal ofInterval(String unit, Interval interval) {
        if (MICROS.containsKey(unit)) {
            return ofTime(unit, interval.micros());
        }
        long years = interval.months() / 12;
        long months = interval.months() % 12;
        if (unit.equals("epoch")) {
            return BigDecimal.valueOf(interval.micros(), 6)
                    .add(BigDecimal.valueOf(years * 31_557_600 + (months * 30 + interval.days()) * 86_400));
        }
        return BigDecimal.valueOf(
                switch (unit) {
                    case "day" -> interval.days();
                    case "month" -> months;
                    case "year" -> years;
                    case "decade" -> years / 10;
                    case "century" -> years / 100;
                    case "millennium" -> years / 1000;
                    default -> throw unsupported(unit, Kind.INTERVAL);
                });
    }

    static long truncate(String name, long timestamp, ZoneId zone) {
        String unit = unit(name, false);
        if (DateTimes.isInfinite(timestamp)) {
            return timestamp;
        }
        long local = DateTimes.toLocal(timestamp, zone);
        Long length = MICROS.get(unit);
        if (length != null) {
            return DateTimes.checkTimestamp(timestamp - Math.floorMod(local, length));
        }
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(local, DateTimes.DAY));
        LocalDate first = switch (unit) {
            case "day" -> date;
            case "week" -> date.with(DayOfWeek.MONDAY);
            case "month" -> date.withDayOfMonth(1);
            case "quarter" -> date.with(IsoFields.DAY_OF_QUARTER, 1);
            case "year" -> date.withDayOfYear(1);
            case "decade" -> LocalDate.of(date.getYear() / 10 * 10, 1, 1);
            case "century" -> LocalDate.of((date.getYear() - 1) / 100 * 100 + 1, 1, 1);
            default -> LocalDate.of((date.getYear() - 1) / 1000 * 1000 + 1, 1, 1);
        };
        return DateTimes.toInstant(DateTimes.checkDate(first.toEpochDay()) * DateTimes.DAY, zone);
    }

    static Interval truncate(String name, Interval interval) {
        String unit = unit(name, false);
        Long length = MICROS.get(unit);
        if (length != null) {
            return new Interval(interval.months(), interval.days(), interval.micros() - interval.micros() % length);
        }
        int months = switch (unit) {
            case "day", "month" -> 1;
            case "quarter" -> 3;
            case "year" -> 12;
            case "decade" -> 120;
            case "century" -> 1200;
            case "millennium" -> 12_000;
            default -> throw unsupported(unit, Kind.INTERVAL);
        };
        return new Interval(interval.months() / months * months, unit.equals("day") ? interval.days() : 0, 0);
    }
}
