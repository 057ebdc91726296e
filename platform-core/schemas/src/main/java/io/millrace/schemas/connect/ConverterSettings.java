package io.millrace.schemas.connect;

import io.millrace.schemas.format.SchemaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.DataException;

/** The settings of a converter, under the names that Confluent's has. Any other setting is rejected. */
final class ConverterSettings {

    private static final String URL = "schema.registry.url";
    private static final String CREDENTIALS_SOURCE = "basic.auth.credentials.source";
    private static final String USER_INFO = "basic.auth.user.info";
    private static final String AUTO_REGISTER = "auto.register.schemas";
    private static final String NORMALIZE = "normalize.schemas";
    private static final String KEEP_NULLS = "ignore.default.for.nullables";
    private static final String WRAP_NULLABLES = "wrapper.for.nullables";
    private static final String NUMERIC_ENUMS = "int.for.enums";
    private static final String FLATTEN_UNIONS = "flatten.unions";
    private static final String INDEX_UNIONS = "generate.index.for.unions";
    private static final String DECIMAL_FORMAT = "decimal.format";
    private static final String OPEN_OBJECTS = "object.additional.properties";
    private static final String REPLACE_NULLS = "replace.null.with.default";
    private static final String VALIDATE_JSON = "json.fail.invalid.schema";
    private static final String SKIP_RULES = "rule.executors._default_.disabled";
    private static final String TRUE = "(?i)true";
    private static final String FALSE = "(?i)false";
    private static final String BOOLEAN = "(?i)true|false";
    private static final String STRATEGIES =
            "(io\\.confluent\\.kafka\\.serializers\\.subject\\.)?(Topic|Record|TopicRecord)NameStrategy";

    /** The values that each setting may have, as a regular expression. */
    private static final Map<String, String> COMMON = Map.ofEntries(
            Map.entry(URL, "https?://\\S+( *, *https?://\\S+)*|"),
            Map.entry(CREDENTIALS_SOURCE, "USER_INFO"),
            Map.entry(USER_INFO, ".*"),
            Map.entry("schema.registry." + USER_INFO, ".*"),
            Map.entry(AUTO_REGISTER, BOOLEAN),
            Map.entry(NORMALIZE, BOOLEAN),
            Map.entry(KEEP_NULLS, BOOLEAN),
            Map.entry(SKIP_RULES, BOOLEAN),
            Map.entry("key.subject.name.strategy", STRATEGIES),
            Map.entry("value.subject.name.strategy", STRATEGIES),
            Map.entry("connect.meta.data", TRUE),
            Map.entry("use.latest.version", FALSE),
            // These are meant for the runtime or for JsonConverter, and are often left in a configuration.
            Map.entry("plugin.version", ".*"),
            Map.entry("schemas.enable", BOOLEAN));

    private static final Map<SchemaType, Map<String, String>> BY_FORMAT = Map.of(
            SchemaType.AVRO,
            Map.of("enhanced.avro.schema.support", FALSE, "scrub.invalid.names", TRUE),
            SchemaType.PROTOBUF,
            Map.ofEntries(
                    Map.entry(WRAP_NULLABLES, BOOLEAN),
                    Map.entry(NUMERIC_ENUMS, BOOLEAN),
                    Map.entry(FLATTEN_UNIONS, BOOLEAN),
                    Map.entry(INDEX_UNIONS, BOOLEAN),
                    Map.entry("enhanced.protobuf.schema.support", TRUE),
                    Map.entry("generate.struct.for.nulls", FALSE),
                    Map.entry("optional.for.nullables", TRUE),
                    Map.entry("scrub.invalid.names", TRUE),
                    Map.entry("wrapper.for.raw.primitives", TRUE)),
            SchemaType.JSON,
            Map.ofEntries(
                    Map.entry(DECIMAL_FORMAT, "(?i)BASE64|NUMERIC"),
                    Map.entry(OPEN_OBJECTS, BOOLEAN),
                    Map.entry(REPLACE_NULLS, BOOLEAN),
                    Map.entry(VALIDATE_JSON, BOOLEAN),
                    Map.entry("use.optional.for.nonrequired", TRUE)));

    private final Map<String, String> values = new HashMap<>();
    private final String part;

    /** @throws ConfigException naming a setting that cannot be honored, without its value, which may be a secret */
    ConverterSettings(SchemaType type, Map<String, ?> settings, boolean isKey) {
        Map<String, String> allowed = new TreeMap<>(COMMON);
        allowed.putAll(BY_FORMAT.get(type));
        part = isKey ? "key" : "value";
        settings.forEach(
                (name, value) -> values.put(name, Objects.toString(value, "").strip()));
        values.forEach((name, value) -> {
            if (!allowed.containsKey(name)) {
                throw new ConfigException("the " + type + " converter does not support the setting " + name
                        + "; its settings are " + allowed.keySet());
            }
            if (!value.matches(allowed.get(name))) {
                throw new ConfigException("the " + type + " converter's setting " + name + " must match "
                        + allowed.get(name).replace("(?i)", ""));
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
        return flag(KEEP_NULLS, true) && !flag(REPLACE_NULLS, false);
    }

    boolean wrapsNullables() {
        return flag(WRAP_NULLABLES, false);
    }

    boolean hasNumericEnums() {
        return flag(NUMERIC_ENUMS, false);
    }

    boolean flattensUnions() {
        return flag(FLATTEN_UNIONS, false);
    }

    boolean indexesUnions() {
        return flag(INDEX_UNIONS, true);
    }

    boolean hasNumericDecimals() {
        return values.getOrDefault(DECIMAL_FORMAT, "").equalsIgnoreCase("NUMERIC");
    }

    /** Unlike in Confluent's converter, objects are closed by default, because only those can gain a column. */
    boolean hasOpenObjects() {
        return flag(OPEN_OBJECTS, false);
    }

    boolean validatesJson() {
        return flag(VALIDATE_JSON, false);
    }

    boolean isKey() {
        return part.equals("key");
    }

    /** @throws DataException if there is a rule that would be skipped without the user's consent */
    void requireNoRule(String schema, Optional<String> rule) {
        if (rule.isPresent() && !flag(SKIP_RULES, false)) {
            throw new DataException(schema + " has " + rule.get()
                    + ", and this converter runs no rules; use Confluent's converter, or set " + SKIP_RULES
                    + "=true to skip them");
        }
    }

    String subject(String topic, RecordEncoder encoder) {
        return switch (values.getOrDefault(part + ".subject.name.strategy", "").replaceFirst(".*\\.", "")) {
            case "RecordNameStrategy" -> recordName(topic, encoder);
            case "TopicRecordNameStrategy" -> topic + "-" + recordName(topic, encoder);
            default -> topic + "-" + part;
        };
    }

    private String recordName(String topic, RecordEncoder encoder) {
        return encoder.recordName()
                .orElseThrow(() -> new DataException("the schema of a record for topic " + topic
                        + " has no name, which " + part + ".subject.name.strategy requires"));
    }

    private boolean flag(String name, boolean fallback) {
        return values.containsKey(name) ? Boolean.parseBoolean(values.get(name)) : fallback;
    }
}
