package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.database.event.ColumnHeader;
import io.millrace.database.event.Envelope;
import io.millrace.database.type.ColumnType;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.JsonReader;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Derives the columns and the envelope of a topic from some of its records. */
public final class ColumnInference {

    private static final int MAX_COLUMNS = 1600;

    private final String topic;
    private final RegistryJson registry;

    /** The type is null while a field has only been null. */
    private final Map<String, SqlType> types = new LinkedHashMap<>();

    private final Map<String, SqlType> declared = new HashMap<>();
    private final Map<String, String> encodings = new TreeMap<>();
    private final Set<String> key = new LinkedHashSet<>();
    private int events;
    private int plain;

    public ColumnInference(String topic, RegistryJson registry) {
        this.topic = topic;
        this.registry = registry;
    }

    /** Ignores a record that is not a JSON object. */
    public void add(Record record) {
        try {
            if (record.hasValue()) {
                addValue(record);
            }
        } catch (SqlException _) {
            // A query that needs its fields reports it.
            return;
        }
    }

    private void addValue(Record record) {
        Map<String, String> value = members(new String(registry.unframe(topic, record, false), UTF_8));
        String prefix = "";
        Object schema = isWrapper(value) ? Jsonb.parse(value.get("schema")).root() : null;
        value = unwrap(value);
        if (isChangeEvent(value)) {
            events++;
            prefix = "after.";
            schema = fields(schema).get("after");
            value = members(value.getOrDefault(isObject(value, "after") ? "after" : "before", "null"));
            if (record.hasKey()) {
                key.addAll(unwrap(members(new String(registry.unframe(topic, record, true), UTF_8)))
                        .keySet());
            }
        } else {
            plain++;
        }
        value.forEach((name, json) -> addField(name, typeOf(json)));
        for (Map.Entry<String, String> field : new TreeMap<>(registry.fieldTypes(topic, record)).entrySet()) {
            if (field.getKey().startsWith(prefix) && field.getKey().indexOf('.', prefix.length()) < 0) {
                declareRegistered(field.getKey().substring(prefix.length()), field.getValue());
            }
        }
        fields(schema).forEach(this::declare);
        for (Header header : record.headers()) {
            if (header.key().equals(ColumnHeader.TYPES) && header.value() != null) {
                ConnectTypes.pairs(header.value()).forEach(this::encode);
            }
        }
    }

    /** Protobuf omits the image that an event lacks. */
    private static boolean isChangeEvent(Map<String, String> value) {
        return value.keySet().containsAll(Envelope.FIELDS)
                || (value.containsKey("op")
                        && isObject(value, "source")
                        && (isObject(value, "before") || isObject(value, "after")));
    }

    private static boolean isObject(Map<String, String> object, String member) {
        return object.getOrDefault(member, "").startsWith("{");
    }

    private void addField(String name, SqlType type) {
        if (RecordField.named(name) == null
                && !name.isEmpty()
                && (types.size() < MAX_COLUMNS || types.containsKey(name))) {
            types.put(name, merge(types.get(name), type));
        }
    }

    /** A field of the schema is a column even if no record has it. Schemas evolve, so the later record decides. */
    private void declareRegistered(String name, String type) {
        addField(name, null);
        String element = type.replace("[]", "");
        SqlType.named(element)
                .ifPresentOrElse(
                        known -> declared.put(name, element.equals(type) ? known : known.arrayOf()),
                        () -> encode(name, element.substring(element.lastIndexOf('.') + 1)));
    }

    private static Map<String, String> members(String json) {
        if (!json.strip().startsWith("{")) {
            throw SqlState.INVALID_TEXT_REPRESENTATION.error("not an object");
        }
        Map<String, String> members = new LinkedHashMap<>();
        JsonReader.members(json)
                .forEach(
                        member -> members.put(member.getKey(), member.getValue().strip()));
        return members;
    }

    private static boolean isWrapper(Map<String, String> object) {
        return List.copyOf(object.keySet()).equals(List.of("schema", "payload"))
                && object.get("schema").startsWith("{");
    }

    private static Map<String, String> unwrap(Map<String, String> object) {
        return isWrapper(object) ? members(object.get("payload")) : object;
    }

    private static Map<String, Map<?, ?>> fields(Object schema) {
        Map<String, Map<?, ?>> fields = new HashMap<>();
        if (schema instanceof Map<?, ?> struct && struct.get("fields") instanceof List<?> list) {
            for (Object element : list) {
                if (element instanceof Map<?, ?> field && field.get("field") instanceof String name) {
                    fields.put(name, field);
                }
            }
        }
        return fields;
    }

    private void declare(String name, Map<?, ?> schema) {
        declared.put(name, ConnectTypes.type(ColumnType.plain(String.valueOf(schema.get("type")))));
        if (schema.get("name") instanceof String logical) {
            String scale = schema.get("parameters") instanceof Map<?, ?> parameters && parameters.get("scale") != null
                    ? ":" + parameters.get("scale")
                    : "";
            encode(name, logical.substring(logical.lastIndexOf('.') + 1) + scale);
        }
    }

    private void encode(String name, String encoding) {
        if (ConnectTypes.type(encoding) != null) {
            encodings.put(name, encoding);
        }
    }

    private static SqlType typeOf(String json) {
        return switch (json.charAt(0)) {
            case 'n' -> null;
            case 't', 'f' -> SqlType.BOOL;
            case '"' -> SqlType.TEXT;
            case '{' -> SqlType.JSONB;
            case '[' -> SqlType.JSONB.arrayOf();
            default ->
                json.length() <= 18 && json.chars().allMatch(c -> c == '-' || Character.isDigit(c))
                        ? SqlType.INT8
                        : SqlType.NUMERIC;
        };
    }

    private static SqlType merge(SqlType known, SqlType seen) {
        if (known == null || seen == null || known.equals(seen)) {
            return known == null ? seen : known;
        }
        return known.isNumber() && seen.isNumber() ? SqlType.NUMERIC : SqlType.JSONB;
    }

    /** The fields of the values, in order of appearance. */
    public List<Column> columns() {
        return types.keySet().stream().map(name -> new Column(name, type(name))).toList();
    }

    private SqlType type(String name) {
        SqlType seen = types.get(name);
        if (encodings.containsKey(name)) {
            SqlType logical = ConnectTypes.type(encodings.get(name));
            return seen != null && seen.array() ? logical.arrayOf() : logical;
        }
        return declared.getOrDefault(name, seen == null ? SqlType.TEXT : seen.element());
    }

    public TopicFormat format(String topic) {
        boolean captured = events > plain;
        List<Column> keyColumns = columns().stream()
                .filter(column -> captured && key.contains(column.name()))
                .toList();
        return new TopicFormat(
                topic,
                captured ? TopicFormat.Envelope.DEBEZIUM : TopicFormat.Envelope.NONE,
                keyColumns,
                false,
                encodings,
                null);
    }
}
