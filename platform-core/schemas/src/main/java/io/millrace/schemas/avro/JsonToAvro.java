package io.millrace.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidDataException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

/** Encodes JSON in Avro's binary encoding. Rejects what it would have to drop or round, except for floats. */
final class JsonToAvro {

    /** Nested unions of similar records make the search for matching branches exponential. */
    private static final int MAX_REJECTED_BRANCHES = 100_000;

    private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final boolean isReadable;
    private int rejectedBranches;

    private JsonToAvro(JsonStyle style) {
        this.isReadable = style == JsonStyle.READABLE;
    }

    static byte[] encode(Schema schema, JsonNode value, JsonStyle style) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
        try {
            new GenericDatumWriter<>(schema).write(new JsonToAvro(style).datum(schema, value, ""), encoder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private Object datum(Schema schema, JsonNode value, String path) {
        if (schema.isUnion()) {
            return isReadable ? firstMatchingBranch(schema, value, path) : namedBranch(schema, value, path);
        }
        if (schema.getType() == Schema.Type.NULL && value.isNull()) {
            return null;
        }
        Object datum = switch (schema.getType()) {
            case NULL, UNION -> null;
            case BOOLEAN -> value.isBoolean() ? value.booleanValue() : null;
            case INT ->
                integer(schema, value)
                        .filter(number -> number == number.intValue())
                        .map(Long::intValue)
                        .orElse(null);
            case LONG -> integer(schema, value).orElse(null);
            case FLOAT -> isFloatingPoint(value) ? Float.valueOf(value.asText()) : null;
            case DOUBLE -> isFloatingPoint(value) ? Double.valueOf(value.asText()) : null;
            case STRING -> value.textValue();
            case ENUM ->
                value.isTextual() && schema.hasEnumSymbol(value.textValue())
                        ? new GenericData.EnumSymbol(schema, value.textValue())
                        : null;
            case BYTES -> bytes(schema, value).map(ByteBuffer::wrap).orElse(null);
            case FIXED ->
                bytes(schema, value)
                        .filter(bytes -> bytes.length == schema.getFixedSize())
                        .map(bytes -> new GenericData.Fixed(schema, bytes))
                        .orElse(null);
            case ARRAY -> value.isArray() ? array(schema, value, path) : null;
            case MAP -> value.isObject() ? map(schema, value, path) : null;
            case RECORD -> value.isObject() ? record(schema, value, path) : null;
        };
        if (datum == null) {
            throw mismatch(path, describe(schema), value);
        }
        return datum;
    }

    private Object firstMatchingBranch(Schema union, JsonNode value, String path) {
        List<InvalidDataException> failures = new ArrayList<>();
        for (Schema branch : union.getTypes()) {
            if (value.isNull() == (branch.getType() == Schema.Type.NULL) && rejectedBranches < MAX_REJECTED_BRANCHES) {
                try {
                    return datum(branch, value, path);
                } catch (InvalidDataException e) {
                    rejectedBranches++;
                    failures.add(e);
                }
            }
        }
        throw failures.size() == 1 ? failures.getFirst() : mismatch(path, describe(union), value);
    }

    private Object namedBranch(Schema union, JsonNode value, String path) {
        if (value.isNull() && union.isNullable()) {
            return null;
        }
        Integer index = value.isObject() && value.size() == 1
                ? union.getIndexNamed(value.fieldNames().next())
                : null;
        if (index == null) {
            throw mismatch(
                    path,
                    "{\"TYPE\": value} with one of the types "
                            + union.getTypes().stream().map(Schema::getFullName).toList(),
                    value);
        }
        return datum(union.getTypes().get(index), value.elements().next(), path);
    }

    private List<Object> array(Schema schema, JsonNode value, String path) {
        List<Object> items = new ArrayList<>();
        value.forEach(item -> items.add(datum(schema.getElementType(), item, path + "[" + items.size() + "]")));
        return items;
    }

    private Map<String, Object> map(Schema schema, JsonNode value, String path) {
        Map<String, Object> entries = new LinkedHashMap<>();
        value.forEachEntry((key, item) -> entries.put(key, datum(schema.getValueType(), item, child(path, key))));
        return entries;
    }

    private GenericData.Record record(Schema schema, JsonNode value, String path) {
        value.fieldNames().forEachRemaining(name -> {
            if (schema.getField(name) == null) {
                throw new InvalidDataException("the schema has no field " + child(path, name) + "; its fields are "
                        + schema.getFields().stream().map(Schema.Field::name).collect(Collectors.joining(", ")));
            }
        });
        GenericData.Record record = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
            if (value.has(field.name())) {
                record.put(field.pos(), datum(field.schema(), value.get(field.name()), child(path, field.name())));
            } else if (field.hasDefaultValue()) {
                record.put(field.pos(), GenericData.get().getDefaultValue(field));
            } else {
                throw new InvalidDataException("field " + child(path, field.name()) + " is required");
            }
        }
        return record;
    }

    private Optional<Long> integer(Schema schema, JsonNode value) {
        TemporalType temporal = TemporalType.of(schema);
        if (isReadable && temporal != null && value.isTextual()) {
            return temporal.parse(value.textValue());
        }
        return value.isIntegralNumber() && value.canConvertToLong() ? Optional.of(value.longValue()) : Optional.empty();
    }

    private static boolean isFloatingPoint(JsonNode value) {
        return value.isNumber() || NON_FINITE.contains(value.asText());
    }

    private Optional<byte[]> bytes(Schema schema, JsonNode value) {
        if (isReadable && schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return value.isNumber() ? unscaled(schema, decimal, value.decimalValue()) : Optional.empty();
        }
        if (!value.isTextual()) {
            return Optional.empty();
        }
        String text = value.textValue();
        if (!isReadable) {
            return text.chars().allMatch(c -> c <= 0xff)
                    ? Optional.of(text.getBytes(StandardCharsets.ISO_8859_1))
                    : Optional.empty();
        }
        try {
            return Optional.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Optional<byte[]> unscaled(Schema schema, LogicalTypes.Decimal type, BigDecimal value) {
        BigDecimal exact = value.stripTrailingZeros();
        long integerDigits = exact.signum() == 0 ? 0 : (long) exact.precision() - exact.scale();
        if (exact.scale() > type.getScale() || integerDigits > type.getPrecision() - type.getScale()) {
            return Optional.empty();
        }
        byte[] minimal = exact.setScale(type.getScale()).unscaledValue().toByteArray();
        byte[] padded = new byte[schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : minimal.length];
        Arrays.fill(padded, (byte) (exact.signum() < 0 ? -1 : 0));
        System.arraycopy(minimal, 0, padded, padded.length - minimal.length, minimal.length);
        return Optional.of(padded);
    }

    private static String describe(Schema schema) {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            return "decimal(" + decimal.getPrecision() + ", " + decimal.getScale() + ")";
        }
        return switch (schema.getType()) {
            case UNION -> schema.getTypes().stream().map(JsonToAvro::describe).collect(Collectors.joining(" or "));
            case ENUM -> "one of " + schema.getEnumSymbols();
            default ->
                schema.getLogicalType() == null
                        ? schema.getFullName()
                        : schema.getLogicalType().getName();
        };
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private static InvalidDataException mismatch(String path, String expected, JsonNode value) {
        String found = value.isContainerNode() ? (value.isArray() ? "an array" : "an object") : value.toString();
        return new InvalidDataException(
                (path.isEmpty() ? "the value" : "field " + path) + " must be " + expected + ", not " + found);
    }
}
