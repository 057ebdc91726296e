package io.millrace.schemas.connect;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/** The settings of a converter, under the names that Confluent's has. Any other setting is rejected. */
final class ConverterSettings {

    private static final String URL = "schema.registry.url";
    private static final String CREDENTIALS_SOURCE = "basic.auth.credentials.source";
    private static final String USER_INFO = "basic.auth.user.info";
    private static final String AUTO_REGISTER = "auto.register.schemas";
    private static final String NORMALIZE = "normalize.schemas";
    private static final String KEEP_NULLS = "ignore.default.for.nullables";
    private static final String BOOLEAN = "(?i)true|false";
    private static final String STRATEGIES =
            "(io\\.confluent\\.kafka\\.serializers\\.subject\\.)?(Topic|Record|TopicRecord)NameStrategy";

    /** The values that each setting may have, as a regular expression. */
    private static final Map<String, String> ALLOWED = Map.ofEntries(
            Map.entry(URL, "https?://\\S+( *, *https?://\\S+)*|"),
            Map.entry(CREDENTIALS_SOURCE, "USER_INFO"),
            Map.entry(USER_INFO, ".*"),
            Map.entry("schema.registry." + USER_INFO, ".*"),
            Map.entry(AUTO_REGISTER, BOOLEAN),
            Map.entry(NORMALIZE, BOOLEAN),
            Map.entry(KEEP_NULLS, BOOLEAN),
            Map.entry("key.subject.name.strategy", STRATEGIES),
            Map.entry("value.subject.name.strategy", STRATEGIES),
            // These have one behavior here.
            Map.entry("connect.meta.data", "true"),
            Map.entry("enhanced.avro.schema.support", "false"),
            Map.entry("scrub.invalid.names", "true"),
            Map.entry("use.latest.version", "false"),
            // These are meant for the runtime or for JsonConverter, and are often left in a configuration.
            Map.entry("plugin.version", ".*"),
            Map.entry("schemas.enable", BOOLEAN));

    private final Map<String, String> values = new HashMap<>();
    private final String part;

    /** @throws ConfigException naming a setting that cannot be honored, without its value, which may be a secret */
    ConverterSettings(Map<String, ?> settings, boolean isKey) {
        part = isKey ? "key" : "value";
        settings.forEach(
                (name, value) -> values.put(name, Objects.toString(value, "").strip()));
        values.forEach((name, value) -> {
            if (!ALLOWED.containsKey(name)) {
                throw new ConfigException("the Avro converter does not support the setting " + name
                        + "; its settings are " + new TreeSet<>(ALLOWED.keySet()));
            }
            if (!value.matches(ALLOWED.get(name))) {
                throw new ConfigException("the Avro converter's setting " + name + " must match " + ALLOWED.get(name));
            }
        });
    }

    /** Returns the URLs of an external registry; empty for the built-in one. */
    List<String> urls() {
        return Stream.of(values.getOrDefault(URL, "").split(","))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .toList();
    }

    /** Returns {@code NAME:PASSWORD}; empty for no authentication. */
    String userInfo() {
        return values.getOrDefault(USER_INFO, values.getOrDefault("schema.registry." + USER_INFO, ""));
    }

    boolean registers() {
        return flag(AUTO_REGISTER, true);
    }

    boolean normalizes() {
        return flag(NORMALIZE, false);
    }

    /** Unlike Confluent's converter, this one does not replace a column's NULL with its default unless told to. */
    boolean keepsNulls() {
        return flag(KEEP_NULLS, true);
    }

    String subject(String topic, String recordName) {
        return switch (values.getOrDefault(part + ".subject.name.strategy", "").replaceFirst(".*\\.", "")) {
            case "RecordNameStrategy" -> recordName;
            case "TopicRecordNameStrategy" -> topic + "-" + recordName;
            default -> topic + "-" + part;
        };
    }

    private boolean flag(String name, boolean fallback) {
        return values.containsKey(name) ? Boolean.parseBoolean(values.get(name)) : fallback;
    }
}
