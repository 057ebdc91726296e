package io.millrace.sql.session;

import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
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

    /** The values at one moment of a transaction block. */
    record Snapshot(Map<String, String> changed, Map<String, String> afterTransaction) {}

    private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,10})\\s*(ms|s|min|h|d)?");
    private static final Map<String, Long> MILLIS =
            Map.of("s", 1000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    private static final String ANY_BOOLEAN = "on|off|true|false";
    private static final Map<String, Setting> ALL = Stream.of(
                    new Setting("application_name", "", null, true),
                    new Setting("client_encoding", "UTF8", null, true),
                    new Setting("client_min_messages", "notice", null, false),
                    new Setting("default_transaction_read_only", "off", null, true),
                    new Setting("consistent_reads", "on", null, false),
                    new Setting("idle_in_transaction_session_timeout", "0", null, false),
                    new Setting("idle_session_timeout", "0", null, false),
                    new Setting("lock_timeout", "0", null, false),
                    new Setting("skip_bad_rows", "off", null, false),
                    new Setting("statement_timeout", "0", null, false),
                    new Setting("TimeZone", "UTC", null, true),
                    new Setting("transaction_read_only", "off", null, false),
                    // Without functions, row policies and XML, each value of these has the same effect.
                    new Setting("check_function_bodies", "on", ANY_BOOLEAN, false),
                    new Setting("row_security", "on", ANY_BOOLEAN, false),
                    new Setting("xmloption", "content", "document", false),
                    new Setting("default_transaction_deferrable", "off", ANY_BOOLEAN, false),
                    new Setting("escape_string_warning", "off", "false", false),
                    new Setting("in_hot_standby", "off", "", true),
                    new Setting("jit", "off", "false", false),
                    new Setting("synchronize_seqscans", "off", "false", false),
                    new Setting("synchronous_commit", "on", "true", false),
                    new Setting("transaction_timeout", "0", "", false),
                    new Setting("bytea_output", "hex", "", false),
                    new Setting("DateStyle", "ISO, MDY", "iso(,\\s*[a-z]{3})?", true),
                    new Setting("default_table_access_method", "heap", "", false),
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

    private final Map<String, String> changed = new HashMap<>();
    /** What replaces the values of SET LOCAL; null for an unchanged setting. */
    private final Map<String, String> afterTransaction = new HashMap<>();

    private Map<String, String> defaults = Map.of();
    private ZoneId zone = ZoneOffset.UTC;
    private int version;

    /** Returns null if there is no such setting. */
    public String get(String name) {
        Setting setting = ALL.get(name);
        setting = setting != null ? setting : ALL.get(Identifiers.lowerCase(name));
        return setting == null ? null : value(setting);
    }

    private String value(Setting setting) {
        String value = changed.get(setting.name);
        if (value == null && setting.name.equals("transaction_read_only")) {
            return get("default_transaction_read_only");
        }
        return value == null ? setting.initial : value;
    }

    /** Returns a number that differs after each change. */
    public int version() {
        return version;
    }

    /** Returns a setting's name in its usual case. */
    static String name(String name) {
        Setting setting = ALL.get(Identifiers.lowerCase(name));
        if (setting == null) {
            throw SqlState.UNDEFINED_OBJECT.error(
                    "unrecognized configuration parameter \"" + name + "\"" + NearestName.hint(name, ALL.keySet()));
        }
        return setting.name;
    }

    /** @param value null for the value that the session started with */
    public void set(String name, String value) {
        set(name, value, false);
    }

    /** @param local whether the value lasts only until the end of the transaction */
    void set(String name, String value, boolean local) {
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
        text = checked(setting.name, text);
        if (!local && !setting.name.equals("transaction_read_only")) {
            afterTransaction.remove(setting.name);
        } else if (!afterTransaction.containsKey(setting.name)) {
            afterTransaction.put(setting.name, changed.get(setting.name));
        }
        put(setting.name, text);
    }

    /** Returns the value in its usual spelling. */
    private String checked(String name, String text) {
        String checked = text.length() > 256
                ? null
                : switch (name) {
                    case "statement_timeout",
                            "lock_timeout",
                            "idle_session_timeout",
                            "idle_in_transaction_session_timeout" ->
                        TIMEOUT.matcher(text).matches() ? text : null;
                    case "client_min_messages" ->
                        text.matches("(?i)debug[1-5]?|log|notice|warning|error") ? text : null;
                    case "client_encoding" -> ClientEncoding.name(text);
                    case "default_transaction_read_only",
                            "transaction_read_only",
                            "skip_bad_rows",
                            "consistent_reads" -> (Boolean) TextFormat.parse(SqlType.BOOL, text, zone) ? "on" : "off";
                    case "TimeZone" -> {
                        zone(text);
                        yield text;
                    }
                    case SearchPath.SETTING -> {
                        SearchPath.parse(text, "");
                        yield text;
                    }
                    default -> text;
                };
        if (checked == null) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("invalid value for parameter \"" + name + "\"");
        }
        return checked;
    }

    /** Here alone, a bare number counts hours east of Greenwich. */
    private static ZoneId zone(String text) {
        return text.matches("[+-]?(0?\\d|1[0-5])") ? ZoneOffset.ofHours(Integer.parseInt(text)) : DateTimes.zone(text);
    }

    /** @param text null for the initial value */
    private void put(String name, String text) {
        changed.compute(name, (_, _) -> text);
        if (name.equals("TimeZone")) {
            zone = text == null ? ZoneOffset.UTC : zone(text);
        }
        version++;
    }

    /** Makes the current values those that RESET returns to. */
    public void keepAsDefaults() {
        endTransaction();
        defaults = changes();
    }

    void resetAll() {
        String readOnly = changed.get("transaction_read_only");
        restore(new Snapshot(defaults, Map.of()));
        if (readOnly != null) {
            set("transaction_read_only", readOnly);
        }
    }

    /** The values that SET has given. */
    public Map<String, String> changes() {
        return new TreeMap<>(changed);
    }

    Snapshot snapshot() {
        return new Snapshot(new HashMap<>(changed), new HashMap<>(afterTransaction));
    }

    void restore(Snapshot snapshot) {
        List.copyOf(changed.keySet()).forEach(name -> put(name, null));
        snapshot.changed.forEach(this::put);
        afterTransaction.clear();
        afterTransaction.putAll(snapshot.afterTransaction);
    }

    /** Ends the effect of SET LOCAL. */
    void endTransaction() {
        afterTransaction.forEach(this::put);
        afterTransaction.clear();
    }

    public ZoneId zone() {
        return zone;
    }

    public Charset charset() {
        return ClientEncoding.charset(get("client_encoding"));
    }

    /** Returns a timeout; 0 if there is no limit. */
    long millis(String name) {
        String text = changed.get(name);
        Matcher match = text == null ? null : TIMEOUT.matcher(text);
        return match == null || !match.matches()
                ? 0
                : Long.parseLong(match.group(1)) * MILLIS.getOrDefault(String.valueOf(match.group(2)), 1L);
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
        ALL.values().stream().filter(wanted).forEach(setting -> values.put(setting.name, value(setting)));
        return values;
    }
}
