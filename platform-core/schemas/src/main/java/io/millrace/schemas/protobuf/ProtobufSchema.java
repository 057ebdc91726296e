package io.millrace.schemas.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.millrace.api.schema.JsonStyle;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.InvalidSchemaException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.Roles;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.format.TextFormat;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A {@code .proto} file. A record names its message type; encoding uses the file's first message. */
public final class ProtobufSchema implements ParsedSchema {

    /** Every {@code .proto} file that declares anything has a character outside this alphabet. */
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

    private final String text;
    private final ProtoFile file;
    private final Map<String, String> imports;
    private final boolean wasSerialized;

    private ProtobufSchema(String text, Map<String, String> imports, boolean wasSerialized) {
        this.text = text;
        this.file = new ProtoLinker(imports).link(text);
        this.imports = imports;
        this.wasSerialized = wasSerialized;
    }

    /**
     * @param text a {@code .proto} file or, as Confluent's Python and Node.js clients send it, a {@code FileDescriptorProto} in Base64
     * @param imports the texts of the referenced files by import path
     * @throws InvalidSchemaException if the schema is invalid
     */
    public static ProtobufSchema parse(String text, Map<String, String> imports) {
        boolean isSerialized = BASE64.matcher(text).matches();
        return new ProtobufSchema(isSerialized ? ProtoPrinter.print(deserialize(text)) : text, imports, isSerialized);
    }

    /** Of the custom options, only Confluent's are read. Its registry drops the others, too. */
    private static FileDescriptorProto deserialize(String base64) {
        try {
            ExtensionRegistry meta = new CustomOptions(MetaOptions.declarations()).declarations();
            FileDescriptorProto file =
                    FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64), meta);
            return CustomOptions.retain(file, _ -> false);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new InvalidSchemaException("it is neither a .proto file nor a FileDescriptorProto in Base64", e);
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String text(TextFormat format) {
        return format == TextFormat.SERIALIZED
                ? Base64.getEncoder().encodeToString(file.compiled().toByteArray())
                : text;
    }

    @Override
    public List<String> recordNames() {
        return withNestedTypes(file.descriptor().getMessageTypes())
                .map(Descriptor::getFullName)
                .toList();
    }

    private static Stream<Descriptor> withNestedTypes(List<Descriptor> types) {
        return types.stream().flatMap(type -> Stream.concat(Stream.of(type), withNestedTypes(type.getNestedTypes())));
    }

    /** A serializer that normalizes does not count map entries in the indexes of its records. */
    @Override
    public ProtobufSchema normalized() {
        FileDescriptorProto qualified = file.qualified();
        FileDescriptorProto moved = NormalForm.withMapEntriesLast(qualified);
        return moved.equals(qualified) ? this : new ProtobufSchema(ProtoPrinter.print(moved), imports, wasSerialized);
    }

    @Override
    public Object canonicalForm(boolean normalize) {
        return normalize ? NormalForm.of(file.qualified(), true) : file.qualified();
    }

    /**
     * Always ignores the order of fields, because a client has only the compiled form of the file that somebody else
     * registered as text. Custom options count unless they were lost with the conversion from a descriptor.
     */
    @Override
    public boolean isSameAs(ParsedSchema stored, boolean normalize) {
        Function<FileDescriptorProto, FileDescriptorProto> form = qualified -> NormalForm.of(
                wasSerialized ? CustomOptions.retain(qualified, MetaOptions::isMeta) : qualified, normalize);
        FileDescriptorProto ours = file.qualified();
        FileDescriptorProto theirs = form.apply(((ProtobufSchema) stored).file.qualified());
        return theirs.equals(form.apply(ours))
                || (normalize && theirs.equals(form.apply(NormalForm.withMapEntriesLast(ours))));
    }

    @Override
    public List<String> problemsReading(ParsedSchema writer, Roles roles) {
        return ProtobufCompatibility.problems(file.descriptor(), ((ProtobufSchema) writer).file.descriptor(), roles);
    }

    /**
     * Deserializes the bytes that follow the schema id of a record.
     *
     * @throws InvalidDataException if they were not written with this schema
     */
    public DynamicMessage readMessage(ByteBuffer payload) {
        return MessageFraming.read(file.descriptor(), payload);
    }

    @Override
    public JsonNode decode(ByteBuffer payload, JsonStyle style) {
        JsonFormat.Printer printer = JsonFormat.printer()
                .usingTypeRegistry(types())
                .omittingInsignificantWhitespace()
                .alwaysPrintFieldsWithNoPresence();
        DynamicMessage message = readMessage(payload);
        try {
            return Json.parse(
                    (style == JsonStyle.READABLE ? printer.preservingProtoFieldNames() : printer).print(message));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new InvalidDataException("the Protobuf data has no JSON form: " + e.getMessage(), e);
        }
    }

    @Override
    public Map<String, String> fieldTypes(ByteBuffer payload) {
        return ProtobufFieldTypes.of(readMessage(payload).getDescriptorForType());
    }

    @Override
    public byte[] encode(JsonNode value, JsonStyle style) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(firstMessage());
        try {
            JsonFormat.parser().usingTypeRegistry(types()).merge(value.toString(), message);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidDataException(e.getMessage(), e);
        }
        if (!message.isInitialized()) {
            throw new InvalidDataException("the fields " + message.findInitializationErrors() + " are required");
        }
        return MessageFraming.writeFirst(message.build().toByteArray());
    }

    /** Returns the {@link MetaOptions} of a message or a field. */
    public Map<String, String> parameters(GenericDescriptor element) {
        return file.parameters().getOrDefault(element.getFullName(), Map.of());
    }

    /** @throws InvalidDataException if the file declares no message */
    public Descriptor firstMessage() {
        if (file.descriptor().getMessageTypes().isEmpty()) {
            throw new InvalidDataException("the schema declares no message");
        }
        return file.descriptor().getMessageTypes().getFirst();
    }

    /** The types that a {@code google.protobuf.Any} may hold. */
    private JsonFormat.TypeRegistry types() {
        return JsonFormat.TypeRegistry.newBuilder()
                .add(file.descriptor().getMessageTypes())
                .build();
    }
}
