package io.millrace.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.schemas.format.FieldTypes;
import java.util.Map;
import java.util.stream.Collectors;

/** The SQL types of a message's fields. Its JSON form has 64-bit integers as strings. */
final class ProtobufFieldTypes {

    private ProtobufFieldTypes() {}

    static Map<String, String> of(Descriptor message) {
        return FieldTypes.of(
                fields(message),
                field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()
                        ? fields(field.getMessageType())
                        : Map.of(),
                ProtobufFieldTypes::type);
    }

    private static Map<String, FieldDescriptor> fields(Descriptor message) {
        return message.getFields().stream().collect(Collectors.toMap(FieldDescriptor::getName, field -> field));
    }

    private static String type(FieldDescriptor field) {
        String element = switch (field.getType()) {
            case BOOL -> "boolean";
            case INT32, SINT32, SFIXED32 -> "integer";
            case INT64, SINT64, SFIXED64, UINT32, FIXED32 -> "bigint";
            case UINT64, FIXED64 -> "numeric";
            case FLOAT -> "real";
            case DOUBLE -> "float8";
            case STRING, ENUM -> "text";
            case BYTES -> "bytea";
            case MESSAGE, GROUP -> messageType(field.getMessageType());
        };
        return field.isRepeated() && !"jsonb".equals(element) ? FieldTypes.arrayOf(element) : element;
    }

    private static String messageType(Descriptor message) {
        if (message.getFile().getName().equals("google/protobuf/wrappers.proto")
                && message.getFields().size() == 1
                && message.getFields().getFirst().getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return type(message.getFields().getFirst());
        }
        return switch (message.getFullName()) {
            case "google.protobuf.Timestamp" -> "timestamptz";
            // Both have the fields scale and value.
            case "confluent.type.Decimal" -> "io.debezium.data.VariableScaleDecimal";
            default -> "jsonb";
        };
    }
}
