package io.millrace.sql.function;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/** The operators and functions of dates, times, timestamps and intervals. */
final class DateTimeFunctions {

    private DateTimeFunctions() {}

    static void declare(Routines routines) {
        dates(routines);
        intervals(routines);
        routines.strict("proctime() timestamptz", _ -> {
            throw SqlException.unsupported("now() as a constant of a materialized view");
        });
        timestamps(routines, "timestamp", ") ");
        timestamps(routines, "timestamptz", ",zone) ");
        for (Kind kind : List.of(Kind.DATE, Kind.TIME, Kind.TIMESTAMP, Kind.TIMESTAMPTZ, Kind.INTERVAL)) {
            String parameters = "(text," + kind.typeName() + (kind == Kind.TIMESTAMPTZ ? ",zone) " : ") ");
            routines.strict(
                    "extract" + parameters + "numeric",
                    in -> DateTimeFields.extract(in.text(0), kind, in.get(1), in.zone()));
            routines.strict(
                    "date_part" + parameters + "float8",
                    in -> DateTimeFields.part(in.text(0), kind, in.get(1), in.zone()));
        }
        routines.strict(
                "date_trunc(text,timestamptz,text) timestamptz",
                in -> DateTimeFields.truncate(in.text(0), in.integer(1), DateTimes.zone(in.text(2))));
        routines.binary(
                "timezone(text,timestamptz) timestamp",
                (String zone, Long a) -> DateTimes.toLocal(a, DateTimes.zone(zone)));
        routines.binary(
                "timezone(text,timestamp) timestamptz",
                (String zone, Long a) -> DateTimes.toInstant(a, DateTimes.zone(zone)));
        routines.unary("to_timestamp(float8) timestamptz", DateTimeFunctions::fromEpoch);
        routines.strict(
                "to_timestamp(text,text,zone) timestamptz",
                in -> DateTimes.toInstant(template(in).parse(in.text(0)), in.zone()));
        routines.strict(
                "to_date(text,text) date", in -> Math.floorDiv(template(in).parse(in.text(0)), DateTimes.DAY));
        routines.strict("make_date(int4,int4,int4) date", DateTimeFunctions::makeDate);
        routines.strict("make_time(int4,int4,float8) time", in -> makeTime(in, 0));
        routines.strict("make_timestamp(int4,int4,int4,int4,int4,float8) timestamp", DateTimeFunctions::makeTimestamp);
        routines.strict(
                "make_timestamptz(int4,int4,int4,int4,int4,float8,zone) timestamptz",
                in -> DateTimes.toInstant(makeTimestamp(in), in.zone()));
        routines.strict(
                "make_timestamptz(int4,int4,int4,int4,int4,float8,text) timestamptz",
                in -> DateTimes.toInstant(makeTimestamp(in), namedZone(in.text(6))));
    }

    /** Here PostgreSQL reads an offset with the sign of ISO 8601, and elsewhere with that of POSIX. */
    private static ZoneId namedZone(String zone) {
        if (!zone.matches("[A-Za-z][A-Za-z_/-]*")) {
            throw SqlException.unsupported("an offset as the time zone of make_timestamptz");
        }
        return DateTimes.zone(zone);
    }

    private static void dates(Routines routines) {
        commutative(routines, "+", "date", "int4", ") date", (_, date, days) -> plusDays((Long) date, (Long) days));
        commutative(
                routines,
                "+",
                "date",
                "interval",
                ") timestamp",
                (in, date, interval) -> DateTimes.plus(midnight((Long) date), (Interval) interval, in.zone()));
        commutative(
                routines,
                "+",
                "date",
                "time",
                ") timestamp",
                (in, date, time) -> DateTimes.plus(midnight((Long) date), new Interval(0, 0, (Long) time), in.zone()));
        commutative(
                routines,
                "+",
                "time",
                "interval",
                ") time",
                (_, time, interval) -> Math.floorMod((Long) time + ((Interval) interval).micros(), DateTimes.DAY));
        routines.binary("-(date,int4) date", (Long date, Long days) -> plusDays(date, -days));
        routines.binary("-(date,date) int4", (Long a, Long b) -> DateTimes.finite(a) - DateTimes.finite(b));
        routines.binary(
                "-(date,interval) timestamp",
                (Long date, Interval b) -> DateTimes.plus(midnight(date), b.negate(), ZoneOffset.UTC));
        routines.binary(
                "-(time,interval) time", (Long time, Interval b) -> Math.floorMod(time - b.micros(), DateTimes.DAY));
        routines.binary("-(time,time) interval", (Long a, Long b) -> new Interval(0, 0, a - b));
        routines.unary("isfinite(date) bool", (Long a) -> !DateTimes.isInfinite(a));
    }

    private static void intervals(Routines routines) {
        routines.binary("+(interval,interval) interval", Interval::plus);
        routines.binary("-(interval,interval) interval", (Interval a, Interval b) -> a.minus(b));
        routines.unary("-(interval) interval", Interval::negate);
        commutative(
                routines,
                "*",
                "interval",
                "float8",
                ") interval",
                (_, a, factor) -> ((Interval) a).scale(field -> field * (Double) factor));
        routines.binary("/(interval,float8) interval", (Interval a, Double divisor) -> {
            if (divisor == 0) {
                throw IntegerFunctions.divisionByZero();
            }
            return a.scale(field -> field / divisor);
        });
        routines.strict("to_char(interval,text) text", in -> template(in).format(in.interval(0)));
        routines.unary("justify_hours(interval) interval", DateTimeFunctions::justifyHours);
        routines.unary("justify_days(interval) interval", (Interval a) -> {
            long days = a.months() * 30L + a.days();
            return Interval.of(days / 30, days % 30, a.micros());
        });
        routines.unary("justify_interval(interval) interval", (Interval a) -> {
            long days = a.months() * 30L + a.days() + a.micros() / DateTimes.DAY;
            // Only the sign of the days decides whether the time borrows one of them.
            Interval rest = justifyHours(new Interval(0, Long.signum(days), a.micros() % DateTimes.DAY));
            days += rest.days() - Long.signum(days);
            return Interval.of(days / 30, days % 30, rest.micros());
        });
        routines.binary(
                "date_trunc(text,interval) interval", (String unit, Interval a) -> DateTimeFields.truncate(unit, a));
    }

    /** @param end the end of a parameter list, with the zone if the type depends on it */
    private static void timestamps(Routines routines, String type, String end) {
        commutative(
                routines,
                "+",
                type,
                "interval",
                end + type,
                (in, a, interval) -> DateTimes.plus((Long) a, (Interval) interval, in.zone()));
        routines.strict(
                "-(" + type + ",interval" + end + type,
                in -> DateTimes.plus(in.integer(0), in.interval(1).negate(), in.zone()));
        routines.binary(
                "-(" + type + "," + type + ") interval",
                (Long a, Long b) -> justifyHours(new Interval(0, 0, DateTimes.finite(a) - DateTimes.finite(b))));
        routines.strict(
                "age(" + type + "," + type + end + "interval", in -> age(in.integer(0), in.integer(1), in.zone()));
        routines.strict(
                "date_trunc(text," + type + end + type,
                in -> DateTimeFields.truncate(in.text(0), in.integer(1), in.zone()));
        routines.strict(
                "date_bin(interval," + type + "," + type + ") " + type,
                in -> bin(in.interval(0), in.integer(1), in.integer(2)));
        routines.unary("isfinite(" + type + ") bool", (Long a) -> !DateTimes.isInfinite(a));
        routines.strict(
                "to_char(" + type + ",text" + end + "text", in -> template(in).format(in.integer(0), in.zone()));
        routines.strict("generate_series(" + type + "," + type + ",interval" + end + "setof " + type, in -> {
            Interval step = in.interval(2);
            return IntegerFunctions.series(
                    DateTimes.finite(in.integer(0)),
                    in.integer(1),
                    Integer.signum(step.compareTo(Interval.ZERO)),
                    value -> DateTimes.plus(value, step, in.zone()));
        });
    }

    private interface Operation {
        Object apply(Arguments in, Object first, Object second);
    }

    private static void commutative(
            Routines routines, String name, String first, String second, String end, Operation operation) {
        routines.strict(name + "(" + first + "," + second + end, in -> operation.apply(in, in.get(0), in.get(1)));
        routines.strict(name + "(" + second + "," + first + end, in -> operation.apply(in, in.get(1), in.get(0)));
    }

    private static DateTimeTemplate template(Arguments in) {
        return in.cached(DateTimeTemplate.class, List.of(in.text(1)), () -> new DateTimeTemplate(in.text(1)));
    }

    private static long midnight(long date) {
        return DateTimes.isInfinite(date) ? date : date * DateTimes.DAY;
    }

    private static long plusDays(long date, long days) {
        return DateTimes.isInfinite(date) ? date : DateTimes.checkDate(date + days);
    }

    private static Interval justifyHours(Interval interval) {
        long days = interval.days() + interval.micros() / DateTimes.DAY;
        long micros = interval.micros() % DateTimes.DAY;
        int borrowed = Long.signum(days) == -Long.signum(micros) ? Long.signum(days) : 0;
        return Interval.of(interval.months(), days - borrowed, micros + borrowed * DateTimes.DAY);
    }

    private static Interval age(long end, long start, ZoneId zone) {
        if (end < start) {
            return age(start, end, zone).negate();
        }
        LocalDateTime later = DateTimes.toDateTime(DateTimes.toLocal(end, zone));
        LocalDateTime earlier = DateTimes.toDateTime(DateTimes.toLocal(start, zone));
        long micros = (later.toLocalTime().toNanoOfDay() - earlier.toLocalTime().toNanoOfDay()) / 1000;
        long days = later.getDayOfMonth() - earlier.getDayOfMonth() + Math.floorDiv(micros, DateTimes.DAY);
        long months = (later.getYear() - earlier.getYear()) * 12L + later.getMonthValue() - earlier.getMonthValue();
        if (days < 0) {
            days += earlier.toLocalDate().lengthOfMonth();
            months--;
        }
        return Interval.of(months, days, Math.floorMod(micros, DateTimes.DAY));
    }

    private static long bin(Interval stride, long time, long origin) {
        if (DateTimes.isInfinite(time)) {
            return time;
        }
        if (stride.months() != 0) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "timestamps cannot be binned into intervals containing months or years");
        }
        try {
            long length = Math.addExact(Math.multiplyExact(DateTimes.DAY, stride.days()), stride.micros());
            if (length <= 0) {
                throw SqlState.DATETIME_FIELD_OVERFLOW.error("stride must be greater than zero");
            }
            return DateTimes.checkTimestamp(
                    Math.subtractExact(time, Math.floorMod(time - DateTimes.finite(origin), length)));
        } catch (ArithmeticException e) {
            throw Interval.outOfRange();
        }
    }

    /** Rounds relative to PostgreSQL's epoch, as it does. */
    private static long fromEpoch(Double seconds) {
        if (seconds.isNaN()) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("timestamp cannot be NaN");
        }
        if (seconds.isInfinite()) {
            return seconds > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY;
        }
        long micros = (long) Math.rint((seconds - DateTimes.POSTGRES_EPOCH_DAY * 86_400.0) * 1e6);
        return DateTimes.checkTimestamp(micros + DateTimes.POSTGRES_EPOCH_DAY * DateTimes.DAY);
    }

    private static long makeDate(Arguments in) {
        if (in.integer(0) < 0 || in.integer(0) > 9999) {
            throw DateTimes.outOfRange();
        }
        return date((int) in.integer(0), (int) in.integer(1), (int) in.integer(2));
    }

    static long date(int year, int month, int day) {
        if (year == 0 || month < 1 || month > 12 || !YearMonth.of(year, month).isValidDay(day)) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("date field value out of range");
        }
        return LocalDate.of(year, month, day).toEpochDay();
    }

    private static long makeTime(Arguments in, int first) {
        long hour = in.integer(first);
        long minute = in.integer(first + 1);
        double micros = Math.rint(in.real(first + 2) * 1e6);
        long time = hour * DateTimes.HOUR + minute * DateTimes.MINUTE + (long) micros;
        if (hour < 0
                || hour > 24
                || minute < 0
                || minute > 59
                || !(micros >= 0 && micros <= 60e6)
                || time > DateTimes.DAY) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("time field value out of range");
        }
        return time;
    }

    private static long makeTimestamp(Arguments in) {
        return DateTimes.checkTimestamp(makeDate(in) * DateTimes.DAY + makeTime(in, 3));
    }
}
