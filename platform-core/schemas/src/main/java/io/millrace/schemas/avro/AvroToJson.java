package io.millrace.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.Json;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Decodes Avro's binary encoding to JSON. */
final class AvroToJson {

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final AvroInput input;
    private final boolean isReadable;

    private AvroToJson(AvroInput input, JsonStyle style) {
        this.input = input;
        this.isReadable = style == JsonStyle.READABLE;
    }

    static JsonNode decode(Schema schema, ByteBuffer payload, JsonStyle style) {
        return AvroInput.read(payload, input -> new AvroToJson(input, style).read(schema));
    }

    private JsonNode read(Schema schema) {
        return switch (schema.getType()) {
            case NULL -> NODES.nullNode();
            case BOOLEAN -> NODES.booleanNode(input.readBoolean());
            case INT -> integer(schema, input.readInt());
            case LONG -> integer(schema, input.readLong());
            case FLOAT -> NODES.numberNode(input.readFloat());
            case DOUBLE -> NODES.numberNode(input.readDouble());
            case STRING -> NODES.textNode(input.readString());
            case ENUM -> NODES.textNode(input.readChoice(schema.getEnumSymbols()));
            case BYTES -> bytes(schema, input.readBytes());
            case FIXED -> bytes(schema, input.readFixed(schema.getFixedSize()));
            case UNION -> branch(input.readChoice(schema.getTypes()));
            case ARRAY -> {
                ArrayNode array = Json.array();
                input.readItems(() -> array.add(read(schema.getElementType())));
                yield array;
            }
            case MAP -> {
                ObjectNode map = Json.object();
                input.readItems(() -> map.set(input.readString(), read(schema.getValueType())));
                yield map;
            }
            case RECORD -> {
                ObjectNode record = Json.object();
                input.enter(schema.getFields().size());
                schema.getFields().forEach(field -> record.set(field.name(), read(field.schema())));
                input.leave();
                yield record;
            }
        };
    }

    private JsonNode branch(Schema branch) {
        JsonNode value = read(branch);
        return isReadable || value.isNull() ? value : Json.object().set(branch.getFullName(), value);
    }

    private JsonNode integer(Schema schema, long value) {
        TemporalType temporal = isReadable ? TemporalType.of(schema) : null;
        Optional<String> text = temporal == null ? Optional.empty() : temporal.format(value);
        return text.isPresent() ? NODES.textNode(text.get()) : NODES.numberNode(value);
    }

    private JsonNode bytes(Schema schema, byte[] value) {
        if (!isReadable) {
            return NODES.textNode(new String(value, StandardCharsets.ISO_8859_1));
        }
        return schema.getLogicalType() instanceof LogicalTypes.Decimal decimal && value.length > 0
                ? NODES.numberNode(new BigDecimal(new BigInteger(value), decimal.getScale()))
                : NODES.textNode(Base64.getEncoder().encodeToString(value));
    }
}
