package io.millrace.sql.function;

import io.millrace.sql.type.DateTimeText;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A template of {@code to_char}, {@code to_date} and {@code to_timestamp}, such as {@code YYYY-MM-DD HH24:MI}. */
final class DateTimeTemplate {

    /** Where PostgreSQL may see a pattern. It copies all other letters. */
    private static final String PATTERN_START =
            "(?i:a[.dm]|b[.c]|cc|[dijqwy]|f[fmx]|hh|m[imos]|of|p[.m]|rm|s[ps]|t[hmz]|us)";

    private static final Pattern ITEM = Pattern.compile(
            "(FM|fm)?(?:(MONTH|Month|month|MON|Mon|mon|DAY|Day|day|DY|Dy|dy|AM|am|PM|pm)|(HH24|HH12|HH|MI|SS(?![Ss])|MS|US|YYYY|YY(?!Y)|IYYY|IW|ID(?!D)|MM|DDD|DD|D|WW|Q|TZH|TZM|hh24|hh12|hh|mi|ss(?![Ss])|ms|us|yyyy|yy(?!y)|iyyy|iw|mm|ddd|dd))|\"([^\"\\\\]*+)\"|((?!"
                    + PATTERN_START + ")[^\"\\\\])");

    /** @param pattern null for literal text */
    private record Item(String pattern, boolean padded, String text) {}

    private final List<Item> items = new ArrayList<>();

    DateTimeTemplate(String template) {
        Matcher item = ITEM.matcher(template);
        for (int at = 0; at < template.length(); at = item.end()) {
            if (!item.region(at, template.length()).lookingAt()) {
                throw SqlException.unsupported("the template pattern at \"" + template.substring(at) + "\"");
            }
            String pattern = item.group(2) != null ? item.group(2) : item.group(3);
            items.add(
                    pattern != null
                            ? new Item(Identifiers.upperCase(pattern), item.group(1) == null, pattern)
                            : new Item(null, false, item.group(4) != null ? item.group(4) : item.group(5)));
        }
    }

    /** Returns null for an infinite timestamp or an empty template. */
    String format(long timestamp, ZoneId zone) {
        if (DateTimes.isInfinite(timestamp) || items.isEmpty()) {
            return null;
        }
        LocalDateTime time = DateTimes.toDateTime(DateTimes.toLocal(timestamp, zone));
        StringBuilder out = new StringBuilder();
        for (Item item : items) {
            out.append(item.pattern == null ? item.text : field(item, time, DateTimes.offset(timestamp, zone)));
        }
        return out.toString();
    }

    /** Returns null for an empty template. */
    String format(Interval interval) {
        StringBuilder out = new StringBuilder();
        for (Item item : items) {
            out.append(item.pattern == null ? item.text : field(item, interval));
        }
        return items.isEmpty() ? null : out.toString();
    }

    /** As in PostgreSQL, each field has its own sign, which counts toward the width only of days and fractions. */
    private static String field(Item item, Interval interval) {
        long micros = interval.micros();
        long hours = micros / DateTimes.HOUR;
        long years = interval.months() / 12;
        return switch (item.pattern) {
            case "YYYY" -> signed(item, years, years < 0 ? 5 : 4);
            case "YY" -> signed(item, years % 100, years < 0 ? 3 : 2);
            case "MM" -> twoDigits(item, interval.months() % 12);
            case "DD" -> signed(item, interval.days(), 2);
            case "HH24" -> twoDigits(item, hours);
            case "HH12", "HH" -> signed(item, hours % 12 == 0 ? 12 : hours % 12, hours < 0 ? 3 : 2);
            case "MI" -> twoDigits(item, micros / DateTimes.MINUTE % 60);
            case "SS" -> twoDigits(item, micros / DateTimes.SECOND % 60);
            case "MS" -> String.format(Locale.ROOT, "%03d", micros / 1000 % 1000);
            case "US" -> String.format(Locale.ROOT, "%06d", micros % DateTimes.SECOND);
            case "AM", "PM" -> word(item, hours % 24 < 12 ? "AM" : "PM", 0);
            default -> throw SqlException.unsupported("the template pattern " + item.text + " for an interval");
        };
    }

    private static String twoDigits(Item item, long value) {
        return signed(item, value, value < 0 ? 3 : 2);
    }

    private static String signed(Item item, long value, int width) {
        return value < 0 ? "-" + number(item, -value, width - 1) : number(item, value, width);
    }

    private static String field(Item item, LocalDateTime time, int offset) {
        return switch (item.pattern) {
            case "MONTH" -> word(item, time.getMonth().name(), 9);
            case "MON" -> word(item, time.getMonth().name().substring(0, 3), 0);
            case "DAY" -> word(item, time.getDayOfWeek().name(), 9);
            case "DY" -> word(item, time.getDayOfWeek().name().substring(0, 3), 0);
            case "AM", "PM" -> word(item, time.getHour() < 12 ? "AM" : "PM", 0);
            case "HH24" -> number(item, time.getHour(), 2);
            case "HH12", "HH" -> number(item, (time.getHour() + 11) % 12 + 1, 2);
            case "MI" -> number(item, time.getMinute(), 2);
            case "SS" -> number(item, time.getSecond(), 2);
            case "MS" -> DateTimeText.pad(time.getNano() / 1_000_000, 3);
            case "US" -> DateTimeText.pad(time.getNano() / 1000, 6);
            case "YYYY" -> number(item, time.getYear(), 4);
            case "YY" -> number(item, time.getYear() % 100, 2);
            case "IYYY" -> number(item, time.get(IsoFields.WEEK_BASED_YEAR), 4);
            case "IW" -> number(item, time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2);
            case "ID" -> number(item, time.getDayOfWeek().getValue(), 1);
            case "MM" -> number(item, time.getMonthValue(), 2);
            case "DDD" -> number(item, time.getDayOfYear(), 3);
            case "DD" -> number(item, time.getDayOfMonth(), 2);
            case "D" -> number(item, time.getDayOfWeek().getValue() % 7 + 1, 1);
            case "WW" -> number(item, (time.getDayOfYear() - 1) / 7 + 1, 2);
            case "Q" -> number(item, time.get(IsoFields.QUARTER_OF_YEAR), 1);
            case "TZH" -> (offset < 0 ? "-" : "+") + DateTimeText.pad(Math.abs(offset) / 3600, 2);
            default -> DateTimeText.pad(Math.abs(offset) / 60 % 60, 2);
        };
    }

    private static String number(Item item, long value, int width) {
        return DateTimeText.pad(value, item.padded ? width : 0);
    }

    /** Writes a word in the case of its pattern. */
    private static String word(Item item, String upper, int width) {
        String lower = Identifiers.lowerCase(upper);
        String cased = (Character.isUpperCase(item.text.charAt(0)) ? upper : lower).charAt(0)
                + (Character.isUpperCase(item.text.charAt(1)) ? upper : lower).substring(1);
        return item.padded ? cased + " ".repeat(Math.max(0, width - cased.length())) : cased;
    }

    /** Reads a timestamp that has exactly the template's form, with numeric fields of full width. */
    long parse(String text) {
        if (items.stream().mapToInt(DateTimeTemplate::width).sum() != text.length()) {
            throw mismatch(text);
        }
        Map<String, Integer> fields = new HashMap<>();
        int at = 0;
        for (Item item : items) {
            int width = width(item);
            String part = text.substring(at, at + width);
            boolean fits = item.pattern == null
                    ? part.equals(item.text) && part.chars().noneMatch(Character::isDigit)
                    : item.padded
                            && part.matches("\\d{" + width + "}")
                            && fields.put(item.pattern, Integer.parseInt(part)) == null;
            if (!fits) {
                throw mismatch(text);
            }
            at += width;
        }
        if (!fields.containsKey("YYYY")
                || Stream.of("YYYY", "MM", "DD").anyMatch(field -> fields.getOrDefault(field, 1) == 0)) {
            throw mismatch(text);
        }
        int hour = fields.getOrDefault("HH24", 0);
        int minute = fields.getOrDefault("MI", 0);
        int second = fields.getOrDefault("SS", 0);
        if (hour > 23 || minute > 59 || second > 59) {
            throw SqlState.DATETIME_FIELD_OVERFLOW.error("date/time field value out of range: \"" + text + "\"");
        }
        long date =
                DateTimeFunctions.date(fields.get("YYYY"), fields.getOrDefault("MM", 1), fields.getOrDefault("DD", 1));
        return date * DateTimes.DAY
                + ((hour * 60L + minute) * 60 + second) * DateTimes.SECOND
                + fields.getOrDefault("MS", 0) * 1000L
                + fields.getOrDefault("US", 0);
    }

    private static int width(Item item) {
        return switch (item.pattern) {
            case null -> item.text.length();
            case "MM", "DD", "HH24", "MI", "SS" -> 2;
            case "MS" -> 3;
            case "YYYY" -> 4;
            case "US" -> 6;
            default -> throw SqlException.unsupported("reading the template pattern " + item.text);
        };
    }

    private static SqlException mismatch(String text) {
        return SqlException.unsupported(
                "reading \"" + text + "\", which does not have exactly the form of the template,");
    }
}
