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

/** Gives the verdicts of Confluent's registry. Messages correspond by name, and their fields by number. */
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
        if (!reader.getPackage().equals(writer.getPackage())) {
            check.problems.add("the package is \"" + reader.getPackage() + "\" in " + roles.reader() + " and \""
                    + writer.getPackage() + "\" in " + roles.writer());
        }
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
            }
        }
    }

    private void compareMessages(Descriptor reader, Descriptor writer) {
        if (!compared.add(List.of(reader, writer))) {
            return;
        }
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            if (read != null) {
                compareFields(read, written);
            } else if (written.isRequired()) {
                report(written, "it is required in " + roles.writer() + " and missing in " + roles.reader());
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            if (read.isRequired() && writer.findFieldByNumber(read.getNumber()) == null) {
                report(read, "it is required in " + roles.reader() + " and missing in " + roles.writer());
            }
        }
        compareDeclarations(reader.getNestedTypes(), writer.getNestedTypes());
        writer.getRealOneofs().forEach(oneOf -> checkRemovals(oneOf, reader));
        reader.getRealOneofs().forEach(oneOf -> checkOneOf(oneOf, writer));
    }

    private void compareFields(FieldDescriptor read, FieldDescriptor written) {
        FieldDescriptor namesake = written.getContainingType().findFieldByName(read.getName());
        if (namesake != null && namesake.getNumber() != read.getNumber()) {
            // Confluent's registry takes this for two renamings, although the field gets the values of another.
            report(
                    read,
                    "its number is " + read.getNumber() + " in " + roles.reader() + " and " + namesake.getNumber()
                            + " in " + roles.writer() + ", where " + read.getNumber() + " is the field "
                            + written.getName());
        } else if (read.getType() == Type.MESSAGE
                && written.getType() == Type.MESSAGE
                && typeName(read).equals(typeName(written))) {
            compareMessages(read.getMessageType(), written.getMessageType());
        } else if (!isReadable(read.getType(), written.getType())) {
            reportChange(written, "type", typeName(read), typeName(written));
        } else if (changesLabelOfNumber(read, written)) {
            reportChange(written, "label", label(read), label(written));
        }
    }

    /** Repeated numbers may be packed. Strings and messages have one encoding for all labels. */
    private static boolean changesLabelOfNumber(FieldDescriptor read, FieldDescriptor written) {
        return read.getType() != Type.STRING
                && read.getType() != Type.BYTES
                && !label(read).isEmpty()
                && !label(written).isEmpty()
                && !label(read).equals(label(written));
    }

    /** Returns the label that the file states; empty if it has none. */
    private static String label(FieldDescriptor field) {
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated" : "required";
        }
        return field.hasPresence() && field.getRealContainingOneof() == null ? "optional" : "";
    }

    private static boolean isReadable(Type read, Type written) {
        return read == written && read != Type.MESSAGE
                || INTERCHANGEABLE.stream().anyMatch(types -> types.contains(read) && types.contains(written));
    }

    /** A reader cannot tell an unknown field of a oneof from none. It may only drop the whole oneof. */
    private void checkRemovals(OneofDescriptor written, Descriptor reader) {
        List<FieldDescriptor> missing = written.getFields().stream()
                .filter(field -> reader.findFieldByNumber(field.getNumber()) == null)
                .toList();
        if (missing.size() < written.getFieldCount() || hasOneOf(reader, written.getName())) {
            missing.forEach(field -> report(
                    field,
                    "it is in the oneof " + written.getName() + " of " + roles.writer() + " but not in "
                            + roles.reader()));
        }
    }

    private static boolean hasOneOf(Descriptor message, String name) {
        return message.getRealOneofs().stream()
                .anyMatch(oneOf -> oneOf.getName().equals(name));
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
        if (field.isMapField()) {
            return "map";
        }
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
