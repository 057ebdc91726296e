package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.ProtobufParameters.MAP_ENTRY;
import static io.millrace.schemas.connect.ProtobufParameters.MESSAGE;
import static io.millrace.schemas.connect.ProtobufParameters.STRUCT;
import static io.millrace.schemas.connect.ProtobufParameters.WRAPPER;

import com.google.protobuf.CodedOutputStream;
import io.millrace.schemas.protobuf.MessageFraming;
import io.millrace.schemas.protobuf.MetaOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;

/**
 * Encodes the values of one Connect schema as Protobuf, and describes them in a proto3 file. Fields are numbered by
 * their position. Immutable once constructed.
 */
final class ConnectToProtobuf implements RecordEncoder {

    private static final String UNNAMED = "ConnectDefault";
    private static final int BUFFER_BYTES = 128;

    private interface FieldWriter {
        void write(int number, Object value, CodedOutputStream out) throws IOException;
    }

    private interface MessageWriter {
        void write(Object value, CodedOutputStream out) throws IOException;
    }

    /** @param declaration what precedes a field's name, such as {@code repeated int32} */
    private record FieldType(String declaration, Map<String, String> parameters, FieldWriter writer) {}

    /** @param accessor extracts the field's value from that of the message */
    private record Member(String identifier, String name, Schema schema, Function<Object, Object> accessor) {}

    private record MessageType(String fullName, MessageWriter writer) {}

    private final boolean keepsNulls;
    private final boolean wrapsNullables;
    private final String packageName;
    private final SortedSet<String> imports = new TreeSet<>(Set.of(MetaOptions.FILE));
    private final List<String> declarations = new ArrayList<>();
    private final Set<String> usedNames = new HashSet<>();
    private final Map<List<Object>, MessageType> structs = new HashMap<>();
    private final MessageType root;
    /** Null until a field needs that message. */
    private String decimalName;

    ConnectToProtobuf(Schema schema, ConverterSettings settings) {
        keepsNulls = settings.keepsNulls();
        wrapsNullables = settings.wrapsNullables();
        boolean isStruct = schema.type() == Schema.Type.STRUCT;
        String name = isStruct && schema.name() != null ? Identifiers.qualified(schema.name()) : UNNAMED;
        packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
        root = isStruct ? struct(schema, UNNAMED, ProtobufParameters.of(schema)) : wrapper(schema, UNNAMED, false);
    }

    @Override
    public String schemaText() {
        StringBuilder text = new StringBuilder("syntax = \"proto3\";\n");
        if (!packageName.isEmpty()) {
            text.append("package ").append(packageName).append(";\n");
        }
        imports.forEach(file -> text.append("import \"").append(file).append("\";\n"));
        declarations.forEach(declaration -> text.append('\n').append(declaration));
        return text.toString();
    }

    @Override
    public Optional<String> recordName() {
        return Optional.of(root.fullName());
    }

    @Override
    public byte[] encode(Object value) {
        try {
            return MessageFraming.writeFirst(serialize(root.writer(), value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] serialize(MessageWriter writer, Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(BUFFER_BYTES);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        writer.write(value, out);
        out.flush();
        return bytes.toByteArray();
    }

    private MessageType struct(Schema schema, String fallbackName, Map<String, String> parameters) {
        List<Object> definition = Arrays.asList(schema.name(), schema.fields());
        if (!structs.containsKey(definition)) {
            List<String> identifiers = Identifiers.ofFields(schema);
            List<Member> members = new ArrayList<>();
            for (Field field : schema.fields()) {
                members.add(new Member(
                        identifiers.get(field.index()),
                        field.name(),
                        field.schema(),
                        struct -> ((Struct) struct).getWithoutDefault(field.name())));
            }
            String name = Objects.requireNonNullElse(schema.name(), fallbackName);
            structs.put(
                    definition, message(name.substring(name.lastIndexOf('.') + 1), STRUCT, parameters, members, true));
        }
        return structs.get(definition);
    }

    private MessageType wrapper(Schema schema, String name, boolean holdsNull) {
        return message(
                name, WRAPPER, Map.of(), List.of(new Member("value", "value", schema, value -> value)), holdsNull);
    }

    /** @param holdsNull whether the members' optional schemas make their fields optional */
    private MessageType message(
            String wantedName, String role, Map<String, String> parameters, List<Member> members, boolean holdsNull) {
        String name = Identifiers.unique(Identifiers.of(wantedName), usedNames);
        // The record's own message must be the first.
        int position = declarations.size();
        declarations.add("");
        Map<String, String> options = new TreeMap<>(parameters);
        options.put(MESSAGE, role);
        StringBuilder text =
                new StringBuilder("message " + name + " {\n  option " + MetaOptions.forMessage(options) + ";\n");
        List<MessageWriter> writers = new ArrayList<>();
        for (Member member : members) {
            boolean isOptional = holdsNull && member.schema().isOptional();
            FieldType type = fieldType(member.schema(), isOptional, name + "_" + member.identifier());
            int number = writers.size() + 1;
            text.append(declaration(member, type, number));
            writers.add(memberWriter(member, type.writer(), number));
        }
        declarations.set(position, text.append("}\n").toString());
        return new MessageType(qualified(name), (value, out) -> {
            for (MessageWriter writer : writers) {
                writer.write(value, out);
            }
        });
    }

    private static String declaration(Member member, FieldType type, int number) {
        Map<String, String> parameters = new TreeMap<>(type.parameters());
        if (!member.identifier().equals(member.name())) {
            parameters.put(ProtobufParameters.FIELD, member.name());
        }
        String options = parameters.isEmpty() ? "" : " [" + MetaOptions.forField(parameters) + "]";
        return "  " + type.declaration() + " " + member.identifier() + " = " + number + options + ";\n";
    }

    private MessageWriter memberWriter(Member member, FieldWriter writer, int number) {
        Schema schema = member.schema();
        Object fallback = schema.isOptional() && keepsNulls ? null : schema.defaultValue();
        return (message, out) -> {
            Object given = member.accessor().apply(message);
            Object value = given == null ? fallback : given;
            if (value != null) {
                writer.write(number, value, out);
            } else if (!schema.isOptional()) {
                throw new DataException("field " + member.name() + " is null, but its schema is not optional");
            }
        };
    }

    /** @param name for a message that the field needs */
    private FieldType fieldType(Schema schema, boolean isOptional, String name) {
        if (!isOptional) {
            return isContainer(schema) ? repeated(schema, name) : single(schema, name);
        }
        // A repeated field cannot tell null from empty.
        FieldType type = isContainer(schema) ? embedded(wrapper(schema, name, false), Map.of()) : single(schema, name);
        if (wrapsNullables && !type.declaration().startsWith(".")) {
            imports.add("google/protobuf/wrappers.proto");
            String scalar = type.declaration();
            FieldWriter writer = type.writer();
            String wrapper =
                    "google.protobuf." + Character.toUpperCase(scalar.charAt(0)) + scalar.substring(1) + "Value";
            type = embedded(new MessageType(wrapper, (value, out) -> writer.write(1, value, out)), type.parameters());
        }
        return new FieldType("optional " + type.declaration(), type.parameters(), type.writer());
    }

    private static boolean isContainer(Schema schema) {
        return schema.type() == Schema.Type.ARRAY || schema.type() == Schema.Type.MAP;
    }

    /** Repeated entries have the encoding of a Protobuf map, and allow any type of key. */
    private FieldType repeated(Schema schema, String name) {
        Schema values = schema.valueSchema();
        FieldType item;
        if (schema.type() == Schema.Type.MAP) {
            List<Member> members = List.of(
                    new Member("key", "key", schema.keySchema(), entry -> ((Map.Entry<?, ?>) entry).getKey()),
                    new Member("value", "value", values, entry -> ((Map.Entry<?, ?>) entry).getValue()));
            item = embedded(message(name + "_entry", MAP_ENTRY, Map.of(), members, true), Map.of());
        } else if (values.isOptional() || isContainer(values)) {
            item = embedded(wrapper(values, name + "_item", true), Map.of());
        } else {
            item = single(values, name + "_item");
        }
        Map<String, String> parameters = ProtobufParameters.ofContainer(schema);
        parameters.putAll(item.parameters());
        FieldWriter writer = item.writer();
        return new FieldType("repeated " + item.declaration(), parameters, (number, container, out) -> {
            for (Object element : container instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) container) {
                if (element == null && !values.isOptional()) {
                    throw new DataException("an array element is null, but its schema is not optional");
                }
                writer.write(number, element, out);
            }
        });
    }

    private FieldType single(Schema schema, String name) {
        Map<String, String> parameters = ProtobufParameters.of(schema);
        Optional<ProtobufLogicalType> logical = ProtobufLogicalType.of(schema);
        if (logical.isPresent()) {
            return embedded(
                    new MessageType(
                            declare(logical.get()),
                            (value, out) -> logical.get().write(schema, value, out)),
                    parameters);
        }
        return switch (schema.type()) {
            case BOOLEAN -> new FieldType("bool", parameters, (n, value, out) -> out.writeBool(n, (Boolean) value));
            case INT8 -> new FieldType("int32", parameters, (n, value, out) -> out.writeInt32(n, (Byte) value));
            case INT16 -> new FieldType("int32", parameters, (n, value, out) -> out.writeInt32(n, (Short) value));
            case INT32 -> new FieldType("int32", parameters, (n, value, out) -> out.writeInt32(n, (Integer) value));
            case INT64 -> new FieldType("int64", parameters, (n, value, out) -> out.writeInt64(n, (Long) value));
            case FLOAT32 -> new FieldType("float", parameters, (n, value, out) -> out.writeFloat(n, (Float) value));
            case FLOAT64 -> new FieldType("double", parameters, (n, value, out) -> out.writeDouble(n, (Double) value));
            case STRING -> new FieldType("string", parameters, (n, value, out) -> out.writeString(n, (String) value));
            case BYTES ->
                new FieldType(
                        "bytes",
                        parameters,
                        (n, value, out) -> out.writeByteArray(n, (byte[]) LogicalValues.toPrimitive(schema, value)));
            case STRUCT -> embedded(struct(schema, name, Map.of()), parameters);
            case ARRAY, MAP -> throw new IllegalArgumentException(schema.type() + " needs a repeated field");
        };
    }

    /**
     * Returns the name of the type's message. Confluent's clients disagree on the path of their decimal's file, so a
     * message of the same form is declared here.
     */
    private String declare(ProtobufLogicalType type) {
        if (type != ProtobufLogicalType.DECIMAL) {
            imports.add(type.file());
            return type.message();
        }
        if (decimalName == null) {
            decimalName = Identifiers.unique("Decimal", usedNames);
            declarations.add("message " + decimalName + " {\n  option "
                    + MetaOptions.forMessage(Map.of(MESSAGE, ProtobufParameters.DECIMAL))
                    + ";\n  bytes value = 1;\n  uint32 precision = 2;\n  int32 scale = 3;\n}\n");
        }
        return qualified(decimalName);
    }

    private String qualified(String name) {
        return packageName.isEmpty() ? name : packageName + "." + name;
    }

    private static FieldType embedded(MessageType message, Map<String, String> parameters) {
        return new FieldType(
                "." + message.fullName(),
                parameters,
                (number, value, out) -> out.writeByteArray(number, serialize(message.writer(), value)));
    }
}
