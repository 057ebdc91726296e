package io.millrace.sql.backend;

import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Interval;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The WITH clause of a statement. */
record Options(Map<String, String> given) {

    /** @throws SqlException if an option is not among the known ones */
    static Options of(Map<String, String> given, String... known) {
        for (String name : given.keySet()) {
            if (!List.of(known).contains(name)) {
                throw SqlState.INVALID_PARAMETER_VALUE.error("unrecognized option \"" + name
                        + "\"; this statement takes " + (known.length == 0 ? "none" : String.join(", ", known))
                        + NearestName.hint(name, List.of(known)));
            }
        }
        return new Options(given);
    }

    boolean has(String name) {
        return given.containsKey(name);
    }

    long number(String name, long otherwise, long min, long max) {
        String text = given.get(name);
        long value = text != null && text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
        if (text != null && (value < min || value > max)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "option " + name + " must be a number from " + min + " to " + max);
        }
        return text == null ? otherwise : value;
    }

    /** Returns an interval in milliseconds, or -1 for {@code 'unlimited'}. */
    long millis(String name, String otherwise) {
        String text = given.getOrDefault(name, otherwise).strip();
        if (text.equalsIgnoreCase("unlimited")) {
            return -1;
        }
        try {
            Interval interval = (Interval) TextFormat.parse(SqlType.INTERVAL, text, ZoneOffset.UTC);
            long millis =
                    (interval.months() * 31L + interval.days()) * (DateTimes.DAY / 1000) + interval.micros() / 1000;
            // A bare number would count seconds, and delete more than its author meant to.
            if (millis >= 0 && !text.matches("[+\\d.]+")) {
                return millis;
            }
        } catch (SqlException _) {
            // Reported below.
        }
        throw SqlState.INVALID_PARAMETER_VALUE.error(
                "option " + name + " must be an interval such as '7 days', or 'unlimited'");
    }

    /** The first choice is the default. */
    String choice(String name, String... choices) {
        String value = given.getOrDefault(name, choices[0]).toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(value)) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "option " + name + " must be one of " + String.join(", ", choices));
        }
        return value;
    }

    boolean isOnByDefault(String name) {
        return choice(name, "true", "false").equals("true");
    }

    Set<String> list(String name) {
        return Stream.of(given.getOrDefault(name, "").split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns the settings of a topic that keeps rows for ever, or for {@code retention_ms}. */
    Map<String, String> topicConfig(boolean keyed, boolean hasEpochs) {
        if (keyed && has("retention_ms")) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "option retention_ms applies only to append-only rows without a key");
        }
        Map<String, String> config = new HashMap<>(keyed ? Topics.COMPACTED : Topics.RETAINED);
        if (keyed && hasEpochs) {
            config.put(NodeEpochs.COMPACTION_LAG, Long.toString(NodeEpochs.COMPACTION_LAG_MILLIS));
        }
        if (has("retention_ms")) {
            config.put("retention.ms", Long.toString(number("retention_ms", 0, 1, Long.MAX_VALUE)));
        }
        return config;
    }
}
