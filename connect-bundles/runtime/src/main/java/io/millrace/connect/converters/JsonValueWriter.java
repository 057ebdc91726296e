package io.millrace.connect.converters;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.json.DecimalFormat;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.json.JsonConverterConfig;

/**
 * Writes the values of one schema as JSON. Produces the same bytes as Kafka's converter but skips its intermediate node
 * tree, which costs several times as much as the text. Rare types and invalid values are delegated to Kafka's
 * converter. Immutable.
 */
final class JsonValueWriter {

    private static final Set<String> RARE = Set.of(Date.LOGICAL_NAME, Time.LOGICAL_NAME, Timestamp.LOGICAL_NAME);
    private static final byte[] NULL = {'n', 'u', 'l', 'l'};

    /** @param name the field name with its surrounding punctuation */
    private record Column(Field field, byte[] name, boolean hasDefault, JsonValueWriter writer) {}

    private final Schema schema;
    private final Schema.Type type;
    private final boolean decimal;
    private final boolean rare;
    private final Column[] columns;
    private final JsonValueWriter elements;
    private final Object nullReplacement;
    private final JsonConverter fallback;
    /** @param fallback Kafka's converter, configured to write no schemas */
    /** @param fallback writes no schemas */
    JsonValueWriter(Schema schema, JsonConverterConfig config, JsonConverter fallback) {
        this.schema = schema;
        this.fallback = fallback;
        type = schema.type();
        decimal = Decimal.LOGICAL_NAME.equals(schema.name());
        rare = schema.name() != null && RARE.contains(schema.name())
                || decimal && config.decimalFormat() != DecimalFormat.BASE64;
        nullReplacement = config.replaceNullWithDefault() ? schema.defaultValue() : null;
        elements = type == Schema.Type.ARRAY ? new JsonValueWriter(schema.valueSchema(), config, fallback) : null;
        List<Field> fields = type == Schema.Type.STRUCT ? schema.fields() : List.of();
        columns = fields.stream()
                .map(field -> new Column(
                        field,
                        name(field),
                        field.schema().defaultValue() != null,
                        new JsonValueWriter(field.schema(), config, fallback)))
                .toArray(Column[]::new);
    }

    private static byte[] name(Field field) {
        JsonBytes name = new JsonBytes();
        name.writeRaw((byte) (field.index() == 0 ? '{' : ','));
        name.writeString(field.name());
        name.writeRaw((byte) ':');
        return name.toArray();
    }

    void write(Object input, JsonBytes out) {
        Object value = input == null ? nullReplacement : input;
        if (value == null && schema.isOptional()) {
            out.writeRaw(NULL);
        } else if (rare || value == null || !(decimal ? writeDecimal(value, out) : writePlain(value, out))) {
            out.writeRaw(fallback.fromConnectData(null, schema, value));
        }
    }

    private boolean writeDecimal(Object value, JsonBytes out) {
        return value instanceof BigDecimal number && writeBytes(Decimal.fromLogical(schema, number), out);
    }

    /** @return whether the value is valid for the schema */
    private boolean writePlain(Object value, JsonBytes out) {
        return switch (type) {
            case INT8 -> value instanceof Byte number && writeInteger(number, out);
            case INT16 -> value instanceof Short number && writeInteger(number, out);
            case INT32 -> value instanceof Integer number && writeInteger(number, out);
            case INT64 -> value instanceof Long number && writeInteger(number, out);
            case FLOAT32 ->
                value instanceof Float number && writeNumber(number.toString(), Float.isFinite(number), out);
            case FLOAT64 -> value instanceof Double number && writeNumber(number, out);
            case BOOLEAN -> value instanceof Boolean flag && writeNumber(flag.toString(), true, out);
            case STRING -> value instanceof String text && writeString(text, out);
            case BYTES ->
                value instanceof byte[] bytes
                        ? writeBytes(bytes, out)
                        : value instanceof ByteBuffer buffer && writeBytes(buffer.array(), out);
            case ARRAY -> value instanceof Collection<?> list && writeList(list, out);
            case STRUCT ->
                value instanceof Struct row
                        && (row.schema() == schema || row.schema().equals(schema))
                        && writeStruct(row, out);
            case MAP -> false;
        };
    }

    private static boolean writeInteger(long number, JsonBytes out) {
        out.writeLong(number);
        return true;
    }

    private static boolean writeNumber(double number, JsonBytes out) {
        if (Double.isFinite(number)) {
            out.writeDouble(number);
            return true;
        }
        return writeNumber(Double.toString(number), false, out);
    }

    private static boolean writeNumber(String number, boolean unquoted, JsonBytes out) {
        if (unquoted) {
            out.writeRaw(number);
        } else {
            out.writeString(number);
        }
        return true;
    }

    private static boolean writeString(String text, JsonBytes out) {
        out.writeString(text);
        return true;
    }

    private static boolean writeBytes(byte[] bytes, JsonBytes out) {
        out.writeRaw((byte) '"');
        out.writeRaw(Base64.getEncoder().encode(bytes));
        out.writeRaw((byte) '"');
        return true;
    }

    private boolean writeList(Collection<?> list, JsonBytes out) {
        byte separator = '[';
        for (Object element : list) {
            out.writeRaw(separator);
            elements.write(element, out);
            separator = ',';
        }
        if (separator == '[') {
            out.writeRaw(separator);
        }
        out.writeRaw((byte) ']');
        return true;
    }

    private boolean writeStruct(Struct row, JsonBytes out) {
        for (Column column : columns) {
            out.writeRaw(column.name);
            // Access by index is faster than by name, but replaces null with the default.
            column.writer.write(
                    column.hasDefault ? row.getWithoutDefault(column.field.name()) : row.get(column.field), out);
        }
        if (columns.length == 0) {
            out.writeRaw((byte) '{');
        }
        out.writeRaw((byte) '}');
        return true;
    }
}
