package io.millrace.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.Type;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.millrace.schemas.format.Roles;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The rules of "Updating A Message Type" in the Protobuf language guide. */
final class ProtobufCompatibility {

    private static final List<Set<Type>> INTERCHANGEABLE = List.of(
            EnumSet.of(Type.INT32, Type.UINT32, Type.INT64, Type.UINT64, Type.BOOL, Type.ENUM),
            EnumSet.of(Type.SINT32, Type.SINT64),
            EnumSet.of(Type.STRING, Type.BYTES),
            EnumSet.of(Type.FIXED32, Type.SFIXED32),
            EnumSet.of(Type.FIXED64, Type.SFIXED64));

    private final Roles roles;
    private final List<String> problems = new ArrayList<>();
    private final Set<List<Descriptor>> compared = new HashSet<>();

    private ProtobufCompatibility(Roles roles) {
        this.roles = roles;
    }

    static List<String> problems(FileDescriptor reader, FileDescriptor writer, Roles roles) {
        ProtobufCompatibility check = new ProtobufCompatibility(roles);
        check.compareDeclarations(reader.getMessageTypes(), writer.getMessageTypes());
        return check.problems;
    }

    /** A record may have any message of the writer's file as its type. */
    private void compareDeclarations(List<Descriptor> readers, List<Descriptor> writers) {
        Map<String, Descriptor> byName = readers.stream().collect(Collectors.toMap(Descriptor::getName, type -> type));
        for (Descriptor writer : writers) {
            if (writer.getOptions().getMapEntry()) {
                continue;
            }
            Descriptor reader = byName.get(writer.getName());
            if (reader == null) {
                problems.add(
                        "message " + name(writer) + ": it is in " + roles.writer() + " but not in " + roles.reader());
            } else {
                compareMessages(reader, writer);
                compareDeclarations(reader.getNestedTypes(), writer.getNestedTypes());
            }
        }
    }

    private void compareMessages(Descriptor reader, Descriptor writer) {
        if (!compared.add(List.of(reader, writer))) {
            return;
        }
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            FieldDescriptor sameName = reader.findFieldByName(written.getName());
            if (sameName != null && sameName.getNumber() != written.getNumber()) {
                reportChange(written, "number", sameName.getNumber(), written.getNumber());
            } else if (read != null) {
                compareFields(read, written);
            } else if (written.getRealContainingOneof() != null) {
                report(
                        written,
                        "it is in the oneof " + written.getRealContainingOneof().getName() + " of " + roles.writer()
                                + " but not in " + roles.reader());
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                report(read, "it is required in " + roles.reader() + " but not in " + roles.writer());
            }
        }
        reader.getRealOneofs().forEach(oneOf -> checkOneOf(oneOf, writer));
    }

    private void compareFields(FieldDescriptor read, FieldDescriptor written) {
        if (written.isRepeated() && !read.isRepeated()) {
            report(written, "it is repeated in " + roles.writer() + " but not in " + roles.reader());
        } else if (read.getType() == Type.MESSAGE
                && written.getType() == Type.MESSAGE
                && (read.isMapField() || written.isMapField() || typeName(read).equals(typeName(written)))) {
            compareMessages(read.getMessageType(), written.getMessageType());
        } else if (!isReadable(read.getType(), written.getType())) {
            reportChange(written, "type", typeName(read), typeName(written));
        }
    }

    private static boolean isReadable(Type read, Type written) {
        return read == written && read != Type.MESSAGE
                || INTERCHANGEABLE.stream().anyMatch(types -> types.contains(read) && types.contains(written));
    }

    /** A reader keeps only one field of a oneof, so the writer must not be able to set two of them. */
    private void checkOneOf(OneofDescriptor oneOf, Descriptor writer) {
        List<FieldDescriptor> written = oneOf.getFields().stream()
                .map(field -> writer.findFieldByNumber(field.getNumber()))
                .filter(Objects::nonNull)
                .toList();
        long independent = written.stream()
                .map(field -> Objects.requireNonNullElse(field.getRealContainingOneof(), field))
                .distinct()
                .count();
        if (independent > 1) {
            problems.add("oneof " + name(writer) + "." + oneOf.getName() + ": " + roles.reader()
                    + " allows only one of the fields "
                    + written.stream().map(FieldDescriptor::getName).toList() + ", but " + roles.writer()
                    + " allows several");
        }
    }

    private void reportChange(FieldDescriptor field, String attribute, Object read, Object written) {
        report(
                field,
                "its " + attribute + " is " + read + " in " + roles.reader() + " and " + written + " in "
                        + roles.writer());
    }

    private void report(FieldDescriptor field, String problem) {
        problems.add("field " + name(field.getContainingType()) + "." + field.getName() + ": " + problem);
    }

    private static String typeName(FieldDescriptor field) {
        return field.getType() == Type.MESSAGE
                ? name(field.getMessageType())
                : field.getType().name().toLowerCase(Locale.ROOT);
    }

    /** Omits the package, which is not on the wire. */
    private static String name(Descriptor message) {
        return message.getContainingType() == null
                ? message.getName()
                : name(message.getContainingType()) + "." + message.getName();
    }
}
