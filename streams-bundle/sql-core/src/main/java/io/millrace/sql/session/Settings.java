package io.millrace.sql.session;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of a session. A value that would not be honoured is rejected. */
public final class Settings {

    /** @param accepted matches the other spellings of a fixed value; null if the setting can really be changed */
    private record Setting(String name, String initial, String accepted, boolean reported) {}

    private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,9})\\s*(ms|s|min|h)?");
    private static final Map<String, Setting> ALL = Stream.of(
                    new Setting("application_name", "", null, true),
                    new Setting("client_min_messages", "notice", null, false),
                    new Setting("default_transaction_read_only", "off", null, true),
                    new Setting("consistent_reads", "on", null, false),
                    new Setting("skip_bad_rows", "off", null, false),
                    new Setting("statement_timeout", "0", null, false),
                    new Setting("TimeZone", "UTC", null, true),
                    new Setting("bytea_output", "hex", "", false),
                    new Setting("client_encoding", "UTF8", "'?utf-?8'?|unicode|sql_ascii", true),
                    new Setting("DateStyle", "ISO, MDY", "iso(,\\s*[a-z]{3})?", true),
                    new Setting("default_transaction_isolation", "read committed", "", false),
                    new Setting("extra_float_digits", "1", "[23]", false),
                    new Setting("integer_datetimes", "on", "", true),
                    new Setting("IntervalStyle", "postgres", "", true),
                    new Setting("is_superuser", "off", "", true),
                    new Setting("lc_collate", "C", "", false),
                    new Setting("lc_ctype", "C", "", false),
                    new Setting("max_identifier_length", "249", "", false),
                    new Setting("max_index_keys", "32", "", false),
                    new Setting("search_path", "public", null, false),
                    new Setting("server_encoding", "UTF8", "", true),
                    new Setting("server_version", "15.0 (Millrace)", "", true),
                    new Setting("server_version_num", "150000", "", false),
                    new Setting("standard_conforming_strings", "on", "true", true),
                    new Setting("transaction_isolation", "read committed", "", false))
            .collect(Collectors.toUnmodifiableMap(setting -> Identifiers.lowerCase(setting.name), setting -> setting));

    private final Map<String, String> changed = new TreeMap<>();
    private Map<String, String> defaults = Map.of();
    private ZoneId zone = ZoneOffset.UTC;

    /** Returns null if there is no such setting. */
    public String get(String name) {
        Setting setting = ALL.get(Identifiers.lowerCase(name));
        return setting == null ? null : changed.getOrDefault(setting.name, setting.initial);
    }

    /** Returns a setting's name in its usual case. */
    static String name(String name) {
        Setting setting = ALL.get(Identifiers.lowerCase(name));
        if (setting == null) {
            throw SqlState.UNDEFINED_OBJECT.error("unrecognized configuration parameter \"" + name + "\"");
        }
        return setting.name;
    }

    /** @param value null for the value that the session started with */
    public void set(String name, String value) {
        Setting setting = ALL.get(Identifiers.lowerCase(name(name)));
        String text = value == null ? defaults.getOrDefault(setting.name, setting.initial) : value;
        if (setting.accepted != null) {
            if (!text.equalsIgnoreCase(setting.initial)
                    && (text.isEmpty()
                            || text.length() > 64
                            || !Identifiers.lowerCase(text).matches(setting.accepted))) {
                throw SqlState.CANNOT_CHANGE_PARAMETER.error(
                        "parameter \"" + setting.name + "\" is always \"" + setting.initial + "\"");
            }
            return;
        }
        boolean valid = text.length() <= 256
                && switch (setting.name) {
                    case "statement_timeout" -> TIMEOUT.matcher(text).matches();
                    case "client_min_messages" -> text.matches("(?i)debug[1-5]?|log|notice|warning|error");
                    default -> true;
                };
        if (!valid) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("invalid value for parameter \"" + setting.name + "\"");
        }
        if (setting.name.matches("default_transaction_read_only|skip_bad_rows|consistent_reads")) {
            text = (Boolean) TextFormat.parse(SqlType.BOOL, text, zone) ? "on" : "off";
        }
        if (setting.name.equals(SearchPath.SETTING)) {
            SearchPath.parse(text, "");
        }
        // Here alone, a bare number counts hours east of Greenwich.
        if (setting.name.equals("TimeZone")) {
            zone = text.matches("[+-]?(0?\\d|1[0-5])")
                    ? ZoneOffset.ofHours(Integer.parseInt(text))
                    : DateTimes.zone(text);
        }
        changed.put(setting.name, text);
    }

    /** Makes the current values those that RESET returns to. */
    public void keepAsDefaults() {
        defaults = changes();
    }

    void resetAll() {
        restore(defaults);
    }

    /** The values that SET has given. */
    public Map<String, String> changes() {
        return new TreeMap<>(changed);
    }

    void restore(Map<String, String> changes) {
        changed.clear();
        zone = ZoneOffset.UTC;
        changes.forEach(this::set);
    }

    public ZoneId zone() {
        return zone;
    }

    /** Returns 0 if there is no limit. */
    long statementTimeoutMillis() {
        Matcher match = TIMEOUT.matcher(get("statement_timeout"));
        return !match.matches()
                ? 0
                : Long.parseLong(match.group(1))
                        * Map.of("s", 1000L, "min", 60_000L, "h", 3_600_000L)
                                .getOrDefault(String.valueOf(match.group(2)), 1L);
    }

    Map<String, String> all() {
        return values(_ -> true);
    }

    /** The settings that the wire protocol announces to the client. */
    public Map<String, String> reported() {
        return values(Setting::reported);
    }

    private Map<String, String> values(Predicate<Setting> wanted) {
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        ALL.values().stream()
                .filter(wanted)
                .forEach(setting -> values.put(setting.name, changed.getOrDefault(setting.name, setting.initial)));
        return values;
    }
}
