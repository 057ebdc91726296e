package io.millrace.schemas.connect;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schemas.avro.BareBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;

/** Encodes the values of one Connect schema directly, without building Avro's records. Immutable. */
final class ConnectToAvro implements RecordEncoder {

    private interface ValueWriter {
        void write(Object value, Encoder out) throws IOException;
    }

    private final JsonNode avroSchema;
    private final boolean isBareBytes;
    private final boolean keepsNulls;
    private final ValueWriter writer;

    /** @param keepsNulls whether null in an optional field stays null although the field has a default */
    ConnectToAvro(Schema schema, boolean keepsNulls) {
        this.avroSchema = AvroSchemaGenerator.generate(schema);
        this.isBareBytes = schema.type() == Schema.Type.BYTES;
        this.keepsNulls = keepsNulls;
        this.writer = required(schema);
    }

    @Override
    public String schemaText() {
        return avroSchema.toString();
    }

    /** Returns the full name of a record, or else the name of the type. */
    @Override
    public Optional<String> recordName() {
        return Optional.of(
                avroSchema.path("name").asText(avroSchema.path("type").asText(avroSchema.asText())));
    }

    @Override
    public byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try {
            writer.write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return isBareBytes ? BareBytes.withoutLength(bytes.toByteArray()) : bytes.toByteArray();
    }

    private ValueWriter writer(Schema schema, String name) {
        ValueWriter present = required(schema);
        int nullBranch = AvroSchemaGenerator.nullBranch(schema);
        Object fallback = schema.isOptional() && keepsNulls ? null : schema.defaultValue();
        return (given, out) -> {
            Object value = given == null ? fallback : given;
            if (schema.isOptional()) {
                out.writeIndex(value == null ? nullBranch : 1 - nullBranch);
            } else if (value == null) {
                throw new DataException(name + " is null, but its schema is not optional");
            }
            if (value != null) {
                present.write(value, out);
            }
        };
    }

    private ValueWriter required(Schema schema) {
        return switch (schema.type()) {
            case BOOLEAN -> (value, out) -> out.writeBoolean((Boolean) value);
            case INT8 -> (value, out) -> out.writeInt((Byte) value);
            case INT16 -> (value, out) -> out.writeInt((Short) value);
            case INT32 -> (value, out) -> out.writeInt((Integer) LogicalValues.toPrimitive(schema, value));
            case INT64 -> (value, out) -> out.writeLong((Long) LogicalValues.toPrimitive(schema, value));
            case FLOAT32 -> (value, out) -> out.writeFloat((Float) value);
            case FLOAT64 -> (value, out) -> out.writeDouble((Double) value);
            case STRING -> (value, out) -> out.writeString((String) value);
            case BYTES -> (value, out) -> out.writeBytes((byte[]) LogicalValues.toPrimitive(schema, value));
            case ARRAY -> {
                ValueWriter item = writer(schema.valueSchema(), "an array element");
                yield (value, out) -> writeItems((Collection<?>) value, item, out);
            }
            case MAP -> map(schema);
            case STRUCT -> struct(schema);
        };
    }

    /** A map and an array of key-value records have the same encoding. */
    private ValueWriter map(Schema schema) {
        ValueWriter keys = writer(schema.keySchema(), "a map key");
        ValueWriter values = writer(schema.valueSchema(), "a map value");
        ValueWriter entries = (entry, out) -> {
            keys.write(((Map.Entry<?, ?>) entry).getKey(), out);
            values.write(((Map.Entry<?, ?>) entry).getValue(), out);
        };
        return (value, out) -> writeItems(((Map<?, ?>) value).entrySet(), entries, out);
    }

    private static void writeItems(Collection<?> items, ValueWriter writer, Encoder out) throws IOException {
        out.writeArrayStart();
        out.setItemCount(items.size());
        for (Object item : items) {
            out.startItem();
            writer.write(item, out);
        }
        out.writeArrayEnd();
    }

    private ValueWriter struct(Schema schema) {
        List<Field> fields = schema.fields();
        List<ValueWriter> writers = fields.stream()
                .map(field -> writer(field.schema(), "field " + field.name()))
                .toList();
        return (value, out) -> {
            for (Field field : fields) {
                writers.get(field.index()).write(((Struct) value).getWithoutDefault(field.name()), out);
            }
        };
    }
}
