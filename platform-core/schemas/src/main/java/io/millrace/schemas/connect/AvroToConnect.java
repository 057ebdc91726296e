package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.AvroSchemaGenerator.DOC;
import static io.millrace.schemas.connect.AvroSchemaGenerator.INTERNAL_TYPE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.MAP_ENTRY;
import static io.millrace.schemas.connect.AvroSchemaGenerator.NAME;
import static io.millrace.schemas.connect.AvroSchemaGenerator.NAMESPACE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.PARAMETERS;
import static io.millrace.schemas.connect.AvroSchemaGenerator.TYPE;
import static io.millrace.schemas.connect.AvroSchemaGenerator.UNNAMED;
import static io.millrace.schemas.connect.AvroSchemaGenerator.VERSION;

import io.millrace.schemas.avro.AvroInput;
import io.millrace.schemas.avro.AvroSchema;
import io.millrace.schemas.avro.BareBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;

/** Decodes the data of one Avro schema to Connect values. Immutable. */
final class AvroToConnect implements RecordDecoder {

    /** A union of several types is a struct of this name, with an optional field per type. */
    private static final String UNION = NAMESPACE + "Union";

    private final Schema avro;
    private final org.apache.kafka.connect.data.Schema connect;

    /** @throws DataException if the schema is recursive, which a Connect schema cannot be */
    AvroToConnect(AvroSchema schema) {
        this.avro = schema.avro();
        this.connect = translate(avro, new HashSet<>()).build();
    }

    @Override
    public SchemaAndValue decode(ByteBuffer payload) {
        ByteBuffer encoded = avro.getType() == Schema.Type.BYTES ? BareBytes.withLength(payload) : payload;
        return new SchemaAndValue(connect, AvroInput.read(encoded, input -> read(avro, connect, input)));
    }

    /** @param enclosing the names of the records around this schema */
    private static SchemaBuilder translate(Schema avro, Set<String> enclosing) {
        SchemaBuilder builder = switch (avro.getType()) {
            case NULL -> SchemaBuilder.string().optional();
            case BOOLEAN -> SchemaBuilder.bool();
            case INT ->
                switch (Objects.toString(avro.getProp(TYPE))) {
                    case "int8" -> SchemaBuilder.int8();
                    case "int16" -> SchemaBuilder.int16();
                    default -> SchemaBuilder.int32();
                };
            case LONG -> SchemaBuilder.int64();
            case FLOAT -> SchemaBuilder.float32();
            case DOUBLE -> SchemaBuilder.float64();
            case STRING, ENUM -> SchemaBuilder.string();
            case BYTES, FIXED -> SchemaBuilder.bytes();
            case ARRAY -> array(avro.getElementType(), enclosing);
            case MAP ->
                SchemaBuilder.map(
                        SchemaBuilder.string().build(),
                        translate(avro.getValueType(), enclosing).build());
            case RECORD -> struct(avro, enclosing);
            case UNION -> union(avro, enclosing);
        };
        return avro.isUnion() ? builder : withMetadata(builder, avro);
    }

    private static SchemaBuilder array(Schema element, Set<String> enclosing) {
        boolean isMapEntry = element.getType() == Schema.Type.RECORD
                && element.getFields().size() == 2
                && (MAP_ENTRY.equals(element.getProp(INTERNAL_TYPE))
                        || element.getFullName().equals(NAMESPACE + MAP_ENTRY));
        SchemaBuilder item = translate(element, enclosing);
        return isMapEntry
                ? SchemaBuilder.map(
                        item.fields().getFirst().schema(),
                        item.fields().getLast().schema())
                : SchemaBuilder.array(item.build());
    }

    private static SchemaBuilder struct(Schema record, Set<String> enclosing) {
        if (!enclosing.add(record.getFullName())) {
            throw new DataException(
                    "record " + record.getFullName() + " is recursive, which Kafka Connect cannot represent");
        }
        SchemaBuilder struct = SchemaBuilder.struct();
        for (Schema.Field field : record.getFields()) {
            SchemaBuilder type = translate(field.schema(), enclosing);
            defaultValue(field, type).ifPresent(type::defaultValue);
            struct.field(Objects.requireNonNullElse(field.getProp(NAME), field.name()), type.build());
        }
        enclosing.remove(record.getFullName());
        return struct;
    }

    /** Encodes the default and reads it like data, so that both follow the same rules. */
    private static Optional<Object> defaultValue(Schema.Field field, SchemaBuilder type) {
        if (!field.hasDefaultValue()) {
            return Optional.empty();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new GenericDatumWriter<>(field.schema())
                    .write(
                            GenericData.get().getDefaultValue(field),
                            EncoderFactory.get().directBinaryEncoder(bytes, null));
            return Optional.ofNullable(
                    AvroInput.read(ByteBuffer.wrap(bytes.toByteArray()), input -> read(field.schema(), type, input)));
        } catch (IOException | RuntimeException _) {
            // Other registries have accepted invalid defaults, and the data is readable without them.
            return Optional.empty();
        }
    }

    private static SchemaBuilder union(Schema union, Set<String> enclosing) {
        List<Schema> branches = nonNullBranches(union);
        SchemaBuilder builder = branches.size() == 1
                ? translate(branches.getFirst(), enclosing)
                : SchemaBuilder.struct().name(UNION);
        if (branches.size() != 1) {
            branches.forEach(branch -> builder.field(
                    branch.getName(), translate(branch, enclosing).optional().build()));
        }
        return union.isNullable() ? builder.optional() : builder;
    }

    private static List<Schema> nonNullBranches(Schema union) {
        return union.getTypes().stream()
                .filter(branch -> branch.getType() != Schema.Type.NULL)
                .toList();
    }

    private static SchemaBuilder withMetadata(SchemaBuilder builder, Schema avro) {
        builder.name(avro.getProp(NAME) == null ? impliedName(avro) : avro.getProp(NAME))
                .doc(avro.getProp(DOC));
        if (avro.getObjectProp(VERSION) instanceof Integer version) {
            builder.version(version);
        }
        if (avro.getObjectProp(PARAMETERS) instanceof Map<?, ?> parameters) {
            parameters.forEach((name, value) -> builder.parameter(name.toString(), value.toString()));
        } else if (avro.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            builder.parameter(Decimal.SCALE_FIELD, Integer.toString(decimal.getScale()))
                    .parameter("connect.decimal.precision", Integer.toString(decimal.getPrecision()));
        }
        return builder;
    }

    /** Returns the name of a schema that no converter wrote; null if it has none. */
    private static String impliedName(Schema avro) {
        return switch (avro.getLogicalType() == null
                ? ""
                : avro.getLogicalType().getName()) {
            case "decimal" -> Decimal.LOGICAL_NAME;
            case "date" -> Date.LOGICAL_NAME;
            case "time-millis" -> Time.LOGICAL_NAME;
            case "timestamp-millis" -> Timestamp.LOGICAL_NAME;
            default ->
                avro.getType() == Schema.Type.RECORD && !avro.getFullName().startsWith(UNNAMED)
                        ? avro.getFullName()
                        : null;
        };
    }

    private static Object read(Schema avro, org.apache.kafka.connect.data.Schema connect, AvroInput input) {
        return switch (avro.getType()) {
            case NULL -> null;
            case BOOLEAN -> input.readBoolean();
            case INT ->
                switch (connect.type()) {
                    case INT8 -> Byte.valueOf((byte) input.readInt());
                    case INT16 -> Short.valueOf((short) input.readInt());
                    default -> LogicalValues.toLogical(connect, input.readInt());
                };
            case LONG -> LogicalValues.toLogical(connect, input.readLong());
            case FLOAT -> input.readFloat();
            case DOUBLE -> input.readDouble();
            case STRING -> input.readString();
            case ENUM -> input.readChoice(avro.getEnumSymbols());
            case BYTES -> LogicalValues.toLogical(connect, input.readBytes());
            case FIXED -> LogicalValues.toLogical(connect, input.readFixed(avro.getFixedSize()));
            case ARRAY -> readArray(avro.getElementType(), connect, input);
            case MAP -> readMap(Schema.create(Schema.Type.STRING), avro.getValueType(), connect, input);
            case RECORD -> readStruct(avro, connect, input);
            case UNION -> readUnion(avro, connect, input);
        };
    }

    private static Object readArray(Schema element, org.apache.kafka.connect.data.Schema connect, AvroInput input) {
        if (connect.type() == org.apache.kafka.connect.data.Schema.Type.MAP) {
            return readMap(
                    element.getFields().getFirst().schema(),
                    element.getFields().getLast().schema(),
                    connect,
                    input);
        }
        List<Object> items = new ArrayList<>();
        input.readItems(() -> items.add(read(element, connect.valueSchema(), input)));
        return items;
    }

    private static Object readMap(
            Schema keys, Schema values, org.apache.kafka.connect.data.Schema connect, AvroInput input) {
        Map<Object, Object> map = new LinkedHashMap<>();
        input.readItems(
                () -> map.put(read(keys, connect.keySchema(), input), read(values, connect.valueSchema(), input)));
        return map;
    }

    private static Struct readStruct(Schema record, org.apache.kafka.connect.data.Schema connect, AvroInput input) {
        Struct struct = new Struct(connect);
        input.enter(record.getFields().size());
        for (Field field : connect.fields()) {
            struct.put(field, read(record.getFields().get(field.index()).schema(), field.schema(), input));
        }
        input.leave();
        return struct;
    }

    private static Object readUnion(Schema union, org.apache.kafka.connect.data.Schema connect, AvroInput input) {
        Schema branch = input.readChoice(union.getTypes());
        if (branch.getType() == Schema.Type.NULL || union.getTypes().size() == (union.isNullable() ? 2 : 1)) {
            return read(branch, connect, input);
        }
        Field field = connect.field(branch.getName());
        return new Struct(connect).put(field, read(branch, field.schema(), input));
    }
}
