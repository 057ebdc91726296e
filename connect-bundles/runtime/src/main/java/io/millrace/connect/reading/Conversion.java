package io.millrace.connect.reading;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.record.RecordConverters.Content;
import io.millrace.api.record.RecordConverters.Reading;
import io.millrace.api.record.RecordConverters.Writing;
import io.millrace.connect.catalog.Provided;
import io.millrace.connect.config.Secrets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;

/**
 * Converts between a plugin converter's format and JSON, by way of Connect data. For use by one thread, whose context
 * class loader is the plugin's.
 */
final class Conversion implements AutoCloseable {

    /** Records that are not converted by then get a timeout error. */
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Converter converter;
    private final JsonConverter plain = new JsonConverter();
    private final JsonConverter withSchema = new JsonConverter();

    private Conversion(Converter converter, boolean isKey) {
        this.converter = converter;
        plain.configure(Map.of("schemas.enable", false, "decimal.format", "NUMERIC", "replace.null.with.default", false), isKey);
        withSchema.configure(Map.of("schemas.enable", true, "replace.null.with.default", false), isKey);
    }

    static Conversion open(Provided provided, Map<String, String> settings, boolean isKey) {
        Converter converter = provided.instantiate(Converter.class);
        converter.configure(settings, isKey);
        return new Conversion(converter, isKey);
    }

    List<Reading> read(String topic, List<Content> contents) {
        long end = System.nanoTime() + LIMIT.toNanos();
        List<Reading> readings = new ArrayList<>();
        for (Content content : contents) {
            readings.add(System.nanoTime() > end ? new Reading(null, "the conversion timed out before this record") : read(topic, content));
        }
        return readings;
    }

    private Reading read(String topic, Content content) {
        try {
            SchemaAndValue data = converter.toConnectData(topic, headers(content), content.bytes());
            // Converters that return no schema may return Avro's own string class.
            Object value = data.schema() == null && data.value() instanceof CharSequence text ? text.toString() : data.value();
            return new Reading(plain.fromConnectData(topic, data.schema(), value), "");
        } catch (RuntimeException | LinkageError failed) {
            return new Reading(null, reason(failed));
        }
    }

    /** Converts records up to the first that fails. Each one takes the schema of the one before it. */
    List<Writing> write(String topic, List<byte[]> json, Content like) {
        List<Writing> writings = new ArrayList<>();
        Content last = like;
        for (byte[] one : json) {
            try {
                Content written = write(topic, one, last);
                writings.add(new Writing(written, ""));
                last = written.bytes() == null ? last : written;
            } catch (IllegalArgumentException refused) {
                writings.add(new Writing(null, refused.getMessage()));
                return writings;
            }
        }
        return writings;
    }

    /** @param example supplies the schema, unless the JSON includes one */
    Content write(String topic, byte[] json, Content example) {
        try {
            JsonNode given = JSON.readTree(json);
            Content like = bringsSchema(given) && !has(example, topic, "payload") ? null : example;
            if (like == null && !(given.has("schema") && given.has("payload"))) {
                throw new IllegalArgumentException("no record of " + topic
                        + " has a schema that can be reused; write {\"schema\": ..., \"payload\": ...}, the format of Kafka's JsonConverter");
            }
            SchemaAndValue data = withSchema.toConnectData(topic, like == null ? json : enveloped(topic, given, like));
            if (like != null) {
                compare(given, JSON.readTree(plain.fromConnectData(topic, data.schema(), data.value())), "");
            }
            RecordHeaders headers = new RecordHeaders();
            byte[] bytes = converter.fromConnectData(topic, headers, data.schema(), data.value());
            Map<String, byte[]> added = new LinkedHashMap<>();
            headers.forEach(header -> added.put(header.key(), header.value()));
            return new Content(bytes, added);
        } catch (IOException noJson) {
            throw new IllegalArgumentException("invalid JSON: " + noJson.getMessage().lines().findFirst().orElse(""));
        } catch (RuntimeException | LinkageError failed) {
            throw new IllegalArgumentException(reason(failed));
        }
    }

    private static boolean bringsSchema(JsonNode given) {
        return given.size() == 2 && given.has("payload") && given.path("schema").has("type");
    }

    private boolean has(Content record, String topic, String field) {
        Schema schema = record == null ? null : converter.toConnectData(topic, headers(record), record.bytes()).schema();
        return schema != null && schema.type() == Schema.Type.STRUCT && schema.field(field) != null;
    }

    private byte[] enveloped(String topic, JsonNode given, Content like) throws IOException {
        SchemaAndValue old = converter.toConnectData(topic, headers(like), like.bytes());
        if (old.schema() == null) {
            return JSON.writeValueAsBytes(JSON.createObjectNode().putNull("schema").set("payload", given));
        }
        ObjectNode envelope = JSON.createObjectNode().set("schema", withSchema.asJsonSchema(old.schema()));
        return JSON.writeValueAsBytes(envelope.set("payload", fitted(old.schema(), given, "")));
    }

    /**
     * Validates the value against the schema and scales decimals. Kafka's converter silently drops unknown fields, does
     * not name a missing field, and rejects 9.5 for a decimal with scale 2.
     */
    private static JsonNode fitted(Schema schema, JsonNode given, String at) {
        if (Decimal.LOGICAL_NAME.equals(schema.name()) && given.isNumber()) {
            int scale = Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD));
            if (given.decimalValue().stripTrailingZeros().scale() > scale) {
                throw new IllegalArgumentException(name(at) + " allows at most " + scale + " decimal places, but is " + given);
            }
            return DecimalNode.valueOf(given.decimalValue().setScale(scale));
        } else if (schema.type() == Schema.Type.ARRAY && given.isArray()) {
            ArrayNode items = JSON.createArrayNode();
            given.forEach(item -> items.add(fitted(schema.valueSchema(), item, at)));
            return items;
        } else if (schema.type() != Schema.Type.STRUCT || !given.isObject()) {
            return given;
        }
        ObjectNode fields = JSON.createObjectNode();
        for (Map.Entry<String, JsonNode> one : given.properties()) {
            Field field = schema.field(one.getKey());
            if (field == null) {
                throw new IllegalArgumentException("the schema has no field " + at + one.getKey() + "; its fields are "
                        + schema.fields().stream().map(Field::name).collect(Collectors.joining(", ")));
            }
            fields.set(one.getKey(), fitted(field.schema(), one.getValue(), at + one.getKey() + "."));
        }
        for (Field field : schema.fields()) {
            if (!given.hasNonNull(field.name()) && !field.schema().isOptional()) {
                throw new IllegalArgumentException(at + field.name() + " is required");
            }
        }
        return fields;
    }

    /** @param path empty, or ending in a dot */
    private static String name(String at) {
        return at.isEmpty() ? "the value" : at.substring(0, at.length() - 1);
    }

    /** Rejects values that the conversion changed: Kafka's converter turns a string in a numeric field into 0. */
    private static void compare(JsonNode given, JsonNode taken, String at) {
        if (given.isObject() && taken.isObject()) {
            given.properties().forEach(field -> compare(field.getValue(), taken.path(field.getKey()), at + field.getKey() + "."));
        } else if (given.isArray() && taken.isArray() && given.size() == taken.size()) {
            for (int i = 0; i < given.size(); i++) {
                compare(given.get(i), taken.get(i), at + i + ".");
            }
        } else if (!(given.isNumber() && taken.isNumber() ? isSame(given, taken) : given.equals(taken))) {
            throw new IllegalArgumentException(name(at) + " cannot be " + given + "; the schema would convert it to " + taken);
        }
    }

    /** Tolerates rounding, because a float may have fewer digits than the input. */
    private static boolean isSame(JsonNode given, JsonNode taken) {
        return given.decimalValue().compareTo(taken.decimalValue()) == 0 || taken.isFloatingPointNumber() && given.floatValue() == taken.floatValue();
    }

    private static Headers headers(Content content) {
        return new RecordHeaders(content.headers().entrySet().stream().<Header>map(header -> new RecordHeader(header.getKey(), header.getValue()))
                .toList());
    }

    /** Returns the failure's message followed by that of its root cause. */
    static String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String first = text(failure);
        return Secrets.mask(root == failure || first.contains(text(root)) ? first : first + ": " + text(root));
    }

    private static String text(Throwable failure) {
        return failure.getMessage() == null || failure instanceof Error ? failure.toString() : failure.getMessage().lines().findFirst().orElse("").strip();
    }

    @Override
    public void close() {
        Utils.closeQuietly(converter, "converter");
    }
}
