package io.millrace.schemas.avro;

import io.millrace.schemas.format.FieldTypes;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** The SQL types of an Avro record's fields. */
final class AvroFieldTypes {

    private AvroFieldTypes() {}

    static Map<String, String> of(Schema schema) {
        return FieldTypes.of(fields(withoutNull(schema)), AvroFieldTypes::fields, AvroFieldTypes::type);
    }

    private static Map<String, Schema> fields(Schema schema) {
        return schema.getType() != Schema.Type.RECORD
                ? Map.of()
                : schema.getFields().stream()
                        .collect(Collectors.toMap(Schema.Field::name, field -> withoutNull(field.schema())));
    }

    private static Schema withoutNull(Schema schema) {
        List<Schema> branches = schema.isUnion()
                ? schema.getTypes().stream()
                        .filter(branch -> !branch.isNullable())
                        .toList()
                : List.of();
        return branches.size() == 1 ? branches.getFirst() : schema;
    }

    private static String type(Schema schema) {
        TemporalType temporal = TemporalType.of(schema);
        if (temporal != null) {
            return switch (temporal) {
                case DATE -> "date";
                case TIME_MILLIS, TIME_MICROS -> "time";
                case TIMESTAMP_MILLIS, TIMESTAMP_MICROS, TIMESTAMP_NANOS -> "timestamptz";
                case LOCAL_TIMESTAMP_MILLIS, LOCAL_TIMESTAMP_MICROS, LOCAL_TIMESTAMP_NANOS -> "timestamp";
            };
        }
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal) {
            return "numeric";
        }
        String name = schema.getProp("connect.name");
        if (name != null && name.startsWith("io.debezium.")) {
            return name;
        }
        return switch (schema.getType()) {
            case BOOLEAN -> "boolean";
            case INT -> "integer";
            case LONG -> "bigint";
            case FLOAT -> "real";
            case DOUBLE -> "float8";
            case STRING, ENUM -> "text";
            case BYTES, FIXED -> "bytea";
            case RECORD, MAP -> "jsonb";
            case ARRAY -> arrayType(withoutNull(schema.getElementType()));
            case UNION, NULL -> null;
        };
    }

    private static String arrayType(Schema element) {
        return element.getType() == Schema.Type.RECORD || element.getType() == Schema.Type.MAP
                ? "jsonb"
                : FieldTypes.arrayOf(type(element));
    }
}
