package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.ProtobufParameters.MAP_ENTRY;
import static io.millrace.schemas.connect.ProtobufParameters.MESSAGE;
import static io.millrace.schemas.connect.ProtobufParameters.WRAPPER;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.protobuf.ProtobufSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;

/** Decodes the messages of one {@code .proto} file to Connect values. Not thread-safe. */
final class ProtobufToConnect implements RecordDecoder {

    /** @param reader converts a Protobuf value, given the schema in its final form */
    private record Type(SchemaBuilder schema, BiFunction<Schema, Object, Object> reader) {

        Built build() {
            return new Built(schema.build(), reader);
        }
    }

    private record Built(Schema schema, BiFunction<Schema, Object, Object> reader) {

        Object read(Object value) {
            return reader.apply(schema, value);
        }
    }

    private final ProtobufSchema source;
    private final ConverterSettings settings;
    private final Map<Descriptor, Built> roots = new HashMap<>();
    private Expansion expansion;

    ProtobufToConnect(ProtobufSchema source, ConverterSettings settings) {
        this.source = source;
        this.settings = settings;
    }

    @Override
    public SchemaAndValue decode(ByteBuffer payload) {
        Message message = source.readMessage(payload);
        Built root = roots.computeIfAbsent(message.getDescriptorForType(), type -> {
            expansion = new Expansion();
            return message(type, source.parameters(type), true).build();
        });
        return new SchemaAndValue(root.schema(), root.read(message));
    }

    private Type message(Descriptor type, Map<String, String> parameters, boolean unwraps) {
        if (unwraps && isStandardWrapper(type)) {
            FieldDescriptor field = type.getFields().getFirst();
            Type value = single(field, parameters);
            return new Type(
                    value.schema(),
                    (schema, wrapper) -> value.reader().apply(schema, ((Message) wrapper).getField(field)));
        }
        if (role(type).equals(WRAPPER) && type.getFields().size() == 1) {
            return field(type.getFields().getFirst());
        }
        String standardName = role(type).equals(ProtobufParameters.DECIMAL)
                ? ProtobufLogicalType.DECIMAL.message()
                : type.getFullName();
        Optional<ProtobufLogicalType> logical = ProtobufLogicalType.ofMessage(standardName)
                // Connect's decimals have a fixed scale.
                .filter(found -> found != ProtobufLogicalType.DECIMAL || parameters.containsKey(Decimal.SCALE_FIELD));
        if (logical.isPresent()) {
            SchemaBuilder schema = SchemaBuilder.type(logical.get().connectType());
            ProtobufParameters.apply(parameters, schema, logical.get().connectName());
            return new Type(schema, (built, value) -> logical.get().read(built, (Message) value));
        }
        Type struct = struct(members(type));
        ProtobufParameters.apply(parameters, struct.schema(), role(type).isEmpty() ? type.getFullName() : null);
        return struct;
    }

    private static boolean isStandardWrapper(Descriptor type) {
        return type.getFullName().matches("google\\.protobuf\\.(Bool|Bytes|Double|Float|String|U?Int(32|64))Value")
                && type.getFields().size() == 1
                && !type.getFields().getFirst().isRepeated()
                && type.getFields().getFirst().getJavaType() != FieldDescriptor.JavaType.MESSAGE;
    }

    /** Returns the role of a message that the converter generated; empty for any other. */
    private String role(Descriptor type) {
        return source.parameters(type).getOrDefault(MESSAGE, "");
    }

    /** A oneof is a struct, at the position of its first field. */
    private List<Map.Entry<String, Type>> members(Descriptor type) {
        List<Map.Entry<String, Type>> members = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneOf = field.getRealContainingOneof();
            if (oneOf == null || settings.flattensUnions()) {
                members.add(member(field));
            } else if (oneOf.getField(0) == field) {
                Type union = struct(oneOf.getFields().stream().map(this::member).toList());
                members.add(Map.entry(
                        oneOf.getName() + (settings.indexesUnions() ? "_" + oneOf.getIndex() : ""),
                        new Type(
                                union.schema().optional(),
                                (schema, message) -> ((Message) message).hasOneof(oneOf)
                                        ? union.reader().apply(schema, message)
                                        : null)));
            }
        }
        return members;
    }

    private Map.Entry<String, Type> member(FieldDescriptor field) {
        return Map.entry(
                source.parameters(field).getOrDefault(ProtobufParameters.FIELD, field.getName()), field(field));
    }

    private static Type struct(List<Map.Entry<String, Type>> members) {
        SchemaBuilder builder = SchemaBuilder.struct();
        List<Built> types = new ArrayList<>();
        for (Map.Entry<String, Type> member : members) {
            types.add(member.getValue().build());
            builder.field(member.getKey(), types.getLast().schema());
        }
        return new Type(builder, (schema, message) -> {
            Struct struct = new Struct(schema);
            for (Field field : schema.fields()) {
                struct.put(field, types.get(field.index()).read(message));
            }
            return struct;
        });
    }

    /** Returns a type whose reader takes the message that has the field. */
    private Type field(FieldDescriptor field) {
        return expansion.of(field, "field " + field.getFullName(), () -> {
            Map<String, String> parameters = source.parameters(field);
            Type type = field.isRepeated() ? repeated(field, parameters) : single(field, parameters);
            // Any message may lack a field that was added later, so only the converter's own are ever required.
            boolean isGenerated = !role(field.getContainingType()).isEmpty();
            if (field.toProto().getProto3Optional() || !isGenerated) {
                type.schema().optional();
            }
            // An absent proto2 field has its declared default.
            boolean mayBeNull = field.hasPresence() && !field.hasDefaultValue();
            return new Type(type.schema(), (schema, value) -> {
                Message message = (Message) value;
                return mayBeNull && !message.hasField(field)
                        ? null
                        : type.reader().apply(schema, message.getField(field));
            });
        });
    }

    private Type repeated(FieldDescriptor field, Map<String, String> parameters) {
        boolean isMap = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && (field.isMapField() || role(field.getMessageType()).equals(MAP_ENTRY))
                && field.getMessageType().getFields().size() == 2;
        Type container;
        if (isMap) {
            container = map(field);
        } else {
            Built item = single(field, parameters).build();
            container = new Type(
                    SchemaBuilder.array(item.schema()),
                    (_, items) -> ((List<?>) items).stream().map(item::read).toList());
        }
        ProtobufParameters.applyToContainer(parameters, container.schema());
        return container;
    }

    private Type map(FieldDescriptor field) {
        FieldDescriptor keyField = field.getMessageType().getFields().getFirst();
        Built key = field.isMapField() ? requiredKey(keyField) : field(keyField).build();
        Built value = field(field.getMessageType().getFields().getLast()).build();
        return new Type(SchemaBuilder.map(key.schema(), value.schema()), (_, entries) -> {
            Map<Object, Object> map = new LinkedHashMap<>();
            ((List<?>) entries).forEach(entry -> map.put(key.read(entry), value.read(entry)));
            return map;
        });
    }

    private Built requiredKey(FieldDescriptor field) {
        Built key = expansion
                .of(field, "field " + field.getFullName(), () -> single(field, Map.of()))
                .build();
        return new Built(key.schema(), (_, entry) -> key.read(((Message) entry).getField(field)));
    }

    /** Returns the type of one value of the field. */
    private Type single(FieldDescriptor field, Map<String, String> parameters) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            boolean unwraps = settings.wrapsNullables()
                    || !role(field.getContainingType()).isEmpty();
            return message(field.getMessageType(), parameters, unwraps);
        }
        Type scalar = scalar(field, parameters.getOrDefault(AvroSchemaGenerator.TYPE, ""));
        ProtobufParameters.apply(parameters, scalar.schema(), null);
        return scalar;
    }

    private Type scalar(FieldDescriptor field, String connectType) {
        return switch (field.getType()) {
            case BOOL -> unchanged(SchemaBuilder.bool());
            case INT32, SINT32, SFIXED32 ->
                switch (connectType) {
                    case "int8" -> new Type(SchemaBuilder.int8(), (_, value) -> (byte) narrow(value, Byte.SIZE));
                    case "int16" -> new Type(SchemaBuilder.int16(), (_, value) -> (short) narrow(value, Short.SIZE));
                    default -> unchanged(SchemaBuilder.int32());
                };
            case UINT32, FIXED32 ->
                new Type(SchemaBuilder.int64(), (_, value) -> Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64, UINT64, FIXED64 -> unchanged(SchemaBuilder.int64());
            case FLOAT -> unchanged(SchemaBuilder.float32());
            case DOUBLE -> unchanged(SchemaBuilder.float64());
            case STRING -> unchanged(SchemaBuilder.string());
            case BYTES -> new Type(SchemaBuilder.bytes(), (_, value) -> ((ByteString) value).toByteArray());
            case ENUM ->
                settings.hasNumericEnums()
                        ? new Type(SchemaBuilder.int32(), (_, value) -> ((EnumValueDescriptor) value).getNumber())
                        : new Type(SchemaBuilder.string(), (_, value) -> ((EnumValueDescriptor) value).getName());
            case MESSAGE, GROUP -> throw new IllegalArgumentException(field.getFullName() + " is no scalar");
        };
    }

    private static Type unchanged(SchemaBuilder schema) {
        return new Type(schema, (_, value) -> value);
    }

    private static int narrow(Object value, int bits) {
        int number = (Integer) value;
        if (number >> (bits - 1) != number >> (Integer.SIZE - 1)) {
            throw new InvalidDataException(number + " is not an int" + bits);
        }
        return number;
    }
}
