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
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Converter converter;
    private final JsonConverter plain = new JsonConverter();
    private final JsonConverter withSchema = new JsonConverter();

    private Conversion(Converter converter, boolean isKey) {
        this.converter = converter;
        plain.configure(
                Map.of("schemas.enable", false, "decimal.format", "NUMERIC", "replace.null.with.default", false),
                isKey);
        withSchema.configure(Map.of("schemas.enable", true, "replace.null.with.default", false), isKey);
    }

    static Conversion open(Provided provided, Map<String, String> settings, boolean isKey) {
        Converter converter = provided.instantiate(Converter.class);
        converter.configure(settings, isKey);
        return new Conversion(converter, isKey);
    }

    List<Reading> read(String topic, List<Content> contents) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        List<Reading> readings = new ArrayList<>();
        for (Content content : contents) {
            readings.add(
                    System.nanoTime() > deadline
                            ? new Reading(null, "the conversion timed out before this record")
                            : read(topic, content));
        }
        return readings;
    }

    private Reading read(String topic, Content content) {
        try {
            SchemaAndValue data = converter.toConnectData(topic, headers(content), content.bytes());
            // Converters that return no schema may return Avro's own string class.
            Object value =
                    data.schema() == null && data.value() instanceof CharSequence text ? text.toString() : data.value();
            return new Reading(plain.fromConnectData(topic, data.schema(), value), "");
        } catch (RuntimeException | LinkageError e) {
            return new Reading(null, reason(e));
        }
    }

    /** Converts records up to the first that fails. Each one takes the schema of the one before it. */
    List<Writing> write(String topic, List<byte[]> json, Content template) {
        List<Writing> writings = new ArrayList<>();
        Content last = template;
        for (byte[] item : json) {
            try {
                Content written = write(topic, item, last);
                writings.add(new Writing(written, ""));
                last = written.bytes() == null ? last : written;
            } catch (IllegalArgumentException e) {
                writings.add(new Writing(null, e.getMessage()));
                return writings;
            }
        }
        return writings;
    }

    /** @param example supplies the schema, unless the JSON includes one */
    Content write(String topic, byte[] json, Content example) {
        try {
            JsonNode input = JSON.readTree(json);
            Content template = includesSchema(input) && !hasField(example, topic, "payload") ? null : example;
            if (template == null && !(input.has("schema") && input.has("payload"))) {
                throw new IllegalArgumentException("no record of " + topic
                        + " has a schema that can be reused; write {\"schema\": ..., \"payload\": ...}, the"
                        + " format of Kafka's JsonConverter");
            }
            SchemaAndValue data =
                    withSchema.toConnectData(topic, template == null ? json : wrapInEnvelope(topic, input, template));
            if (template != null) {
                compare(input, JSON.readTree(plain.fromConnectData(topic, data.schema(), data.value())), "");
            }
            RecordHeaders headers = new RecordHeaders();
            byte[] bytes = converter.fromConnectData(topic, headers, data.schema(), data.value());
            Map<String, byte[]> added = new LinkedHashMap<>();
            headers.forEach(header -> added.put(header.key(), header.value()));
            return new Content(bytes, added);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "invalid JSON: " + e.getMessage().lines().findFirst().orElse(""));
        } catch (RuntimeException | LinkageError e) {
            throw new IllegalArgumentException(reason(e));
        }
    }

    private static boolean includesSchema(JsonNode input) {
        return input.size() == 2 && input.has("payload") && input.path("schema").has("type");
    }

    private boolean hasField(Content record, String topic, String field) {
        Schema schema = record == null
                ? null
                : converter
                        .toConnectData(topic, headers(record), record.bytes())
                        .schema();
        return schema != null && schema.type() == Schema.Type.STRUCT && schema.field(field) != null;
    }

    private byte[] wrapInEnvelope(String topic, JsonNode input, Content template) throws IOException {
        SchemaAndValue old = converter.toConnectData(topic, headers(template), template.bytes());
        if (old.schema() == null) {
            return JSON.writeValueAsBytes(
                    JSON.createObjectNode().putNull("schema").set("payload", input));
        }
        ObjectNode envelope = JSON.createObjectNode().set("schema", withSchema.asJsonSchema(old.schema()));
        return JSON.writeValueAsBytes(envelope.set("payload", fitToSchema(old.schema(), input, "")));
    }

    /**
     * Validates the value against the schema and scales decimals. Kafka's converter silently drops unknown fields, does
     * not name a missing field, and rejects 9.5 for a decimal with scale 2.
     */
    private static JsonNode fitToSchema(Schema schema, JsonNode input, String path) {
        if (Decimal.LOGICAL_NAME.equals(schema.name()) && input.isNumber()) {
            int scale = Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD));
            if (input.decimalValue().stripTrailingZeros().scale() > scale) {
                throw new IllegalArgumentException(
                        name(path) + " allows at most " + scale + " decimal places, but is " + input);
            }
            return DecimalNode.valueOf(input.decimalValue().setScale(scale));
        } else if (schema.type() == Schema.Type.ARRAY && input.isArray()) {
            ArrayNode items = JSON.createArrayNode();
            input.forEach(item -> items.add(fitToSchema(schema.valueSchema(), item, path)));
            return items;
        } else if (schema.type() != Schema.Type.STRUCT || !input.isObject()) {
            return input;
        }
        ObjectNode fields = JSON.createObjectNode();
        for (Map.Entry<String, JsonNode> item : input.properties()) {
            Field field = schema.field(item.getKey());
            if (field == null) {
                throw new IllegalArgumentException(
                        "the schema has no field " + path + item.getKey() + "; its fields are "
                                + schema.fields().stream().map(Field::name).collect(Collectors.joining(", ")));
            }
            fields.set(item.getKey(), fitToSchema(field.schema(), item.getValue(), path + item.getKey() + "."));
        }
        for (Field field : schema.fields()) {
            if (!input.hasNonNull(field.name()) && !field.schema().isOptional()) {
                throw new IllegalArgumentException(path + field.name() + " is required");
            }
        }
        return fields;
    }

    /** @param path empty, or ending in a dot */
    private static String name(String path) {
        return path.isEmpty() ? "the value" : path.substring(0, path.length() - 1);
    }

    /** Rejects values that the conversion changed: Kafka's converter turns a string in a numeric field into 0. */
    private static void compare(JsonNode input, JsonNode converted, String path) {
        if (input.isObject() && converted.isObject()) {
            input.properties()
                    .forEach(field ->
                            compare(field.getValue(), converted.path(field.getKey()), path + field.getKey() + "."));
        } else if (input.isArray() && converted.isArray() && input.size() == converted.size()) {
            for (int i = 0; i < input.size(); i++) {
                compare(input.get(i), converted.get(i), path + i + ".");
            }
        } else if (!(input.isNumber() && converted.isNumber() ? isSame(input, converted) : input.equals(converted))) {
            throw new IllegalArgumentException(
                    name(path) + " cannot be " + input + "; the schema would convert it to " + converted);
        }
    }

    /** Tolerates rounding, because a float may have fewer digits than the input. */
    private static boolean isSame(JsonNode input, JsonNode converted) {
        return input.decimalValue().compareTo(converted.decimalValue()) == 0
                || converted.isFloatingPointNumber() && input.floatValue() == converted.floatValue();
    }

    private static Headers headers(Content content) {
        return new RecordHeaders(content.headers().entrySet().stream()
                .<Header>map(header -> new RecordHeader(header.getKey(), header.getValue()))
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
        return failure.getMessage() == null || failure instanceof Error
                ? failure.toString()
                : failure.getMessage().lines().findFirst().orElse("").strip();
    }

    @Override
    public void close() {
        Utils.closeQuietly(converter, "converter");
    }
}
