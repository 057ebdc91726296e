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
final class JsonForm {

    private static final Set<String> RARE = Set.of(Date.LOGICAL_NAME, Time.LOGICAL_NAME, Timestamp.LOGICAL_NAME);
    private static final byte[] NULL = {'n', 'u', 'l', 'l'};

    /** @param name the field name with its surrounding punctuation */
    private record Column(Field field, byte[] name, boolean hasDefault, JsonForm form) {}

    private final Schema schema;
    private final Schema.Type type;
    private final boolean decimal;
    private final boolean rare;
    private final Column[] columns;
    private final JsonForm elements;
    private final Object instead;
    private final JsonConverter kafkas;
/** @param fallback Kafka's converter, configured to write no schemas */
    /** @param kafkas writes no schemas */
    JsonForm(Schema schema, JsonConverterConfig config, JsonConverter kafkas) {
        this.schema = schema;
        this.kafkas = kafkas;
        type = schema.type();
        decimal = Decimal.LOGICAL_NAME.equals(schema.name());
        rare = schema.name() != null && RARE.contains(schema.name()) || decimal && config.decimalFormat() != DecimalFormat.BASE64;
        instead = config.replaceNullWithDefault() ? schema.defaultValue() : null;
        elements = type == Schema.Type.ARRAY ? new JsonForm(schema.valueSchema(), config, kafkas) : null;
        List<Field> fields = type == Schema.Type.STRUCT ? schema.fields() : List.of();
        columns = fields.stream().map(field -> new Column(field, name(field), field.schema().defaultValue() != null, new JsonForm(field.schema(), config, kafkas)))
                .toArray(Column[]::new);
    }

    private static byte[] name(Field field) {
        JsonBytes name = new JsonBytes();
        name.raw((byte) (field.index() == 0 ? '{' : ','));
        name.text(field.name());
        name.raw((byte) ':');
        return name.toArray();
    }

    void write(Object given, JsonBytes to) {
        Object value = given == null ? instead : given;
        if (value == null && schema.isOptional()) {
            to.raw(NULL);
        } else if (rare || value == null || !(decimal ? decimal(value, to) : plain(value, to))) {
            to.raw(kafkas.fromConnectData(null, schema, value));
        }
    }

    private boolean decimal(Object value, JsonBytes to) {
        return value instanceof BigDecimal number && bytes(Decimal.fromLogical(schema, number), to);
    }

    /** @return whether the value is valid for the schema */
    private boolean plain(Object value, JsonBytes to) {
        return switch (type) {
            case INT8 -> value instanceof Byte number && integer(number, to);
            case INT16 -> value instanceof Short number && integer(number, to);
            case INT32 -> value instanceof Integer number && integer(number, to);
            case INT64 -> value instanceof Long number && integer(number, to);
            case FLOAT32 -> value instanceof Float number && real(number.toString(), Float.isFinite(number), to);
            case FLOAT64 -> value instanceof Double number && real(number, to);
            case BOOLEAN -> value instanceof Boolean truth && real(truth.toString(), true, to);
            case STRING -> value instanceof String text && text(text, to);
            case BYTES -> value instanceof byte[] bytes ? bytes(bytes, to) : value instanceof ByteBuffer buffer && bytes(buffer.array(), to);
            case ARRAY -> value instanceof Collection<?> list && list(list, to);
            case STRUCT -> value instanceof Struct row && (row.schema() == schema || row.schema().equals(schema)) && row(row, to);
            case MAP -> false;
        };
    }

    private static boolean integer(long number, JsonBytes to) {
        to.number(number);
        return true;
    }

    private static boolean real(double number, JsonBytes to) {
        if (Double.isFinite(number)) {
            to.real(number);
            return true;
        }
        return real(Double.toString(number), false, to);
    }

    private static boolean real(String number, boolean bare, JsonBytes to) {
        if (bare) {
            to.raw(number);
        } else {
            to.text(number);
        }
        return true;
    }

    private static boolean text(String text, JsonBytes to) {
        to.text(text);
        return true;
    }

    private static boolean bytes(byte[] bytes, JsonBytes to) {
        to.raw((byte) '"');
        to.raw(Base64.getEncoder().encode(bytes));
        to.raw((byte) '"');
        return true;
    }

    private boolean list(Collection<?> list, JsonBytes to) {
        byte before = '[';
        for (Object element : list) {
            to.raw(before);
            elements.write(element, to);
            before = ',';
        }
        if (before == '[') {
            to.raw(before);
        }
        to.raw((byte) ']');
        return true;
    }

    private boolean row(Struct row, JsonBytes to) {
        for (Column column : columns) {
            to.raw(column.name);
            // Access by index is faster than by name, but replaces null with the default.
            column.form.write(column.hasDefault ? row.getWithoutDefault(column.field.name()) : row.get(column.field), to);
        }
        if (columns.length == 0) {
            to.raw((byte) '{');
        }
        to.raw((byte) '}');
        return true;
    }
}
