package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.millrace.schemas.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints a descriptor as a {@code .proto} file. Options that it holds as unknown fields have no name, and are omitted. */
final class ProtoPrinter {

    static final String NO_EDITIONS = "editions are not supported; use proto2 or proto3";

    private final StringBuilder text = new StringBuilder();
    private final boolean isProto3;
    private int depth;

    private ProtoPrinter(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    /** @throws InvalidSchemaException if the file uses editions or groups */
    static String print(FileDescriptorProto file) {
        if (file.hasEdition()) {
            throw new InvalidSchemaException(NO_EDITIONS);
        }
        ProtoPrinter printer = new ProtoPrinter(file.getSyntax().equals("proto3"));
        printer.file(file);
        return printer.text.toString();
    }

    private void file(FileDescriptorProto file) {
        line("syntax = " + quote(isProto3 ? "proto3" : "proto2") + ";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        for (int i = 0; i < file.getDependencyCount(); i++) {
            line("import " + (file.getPublicDependencyList().contains(i) ? "public " : "")
                    + quote(file.getDependency(i)) + ";");
        }
        optionLines(file.getOptions());
        file.getMessageTypeList().forEach(this::message);
        file.getEnumTypeList().forEach(this::enumeration);
        file.getExtensionList().forEach(this::extension);
        file.getServiceList().forEach(this::service);
    }

    private void message(DescriptorProto message) {
        // Records select a nested message by its index, so a map entry before one stays an explicit message.
        List<DescriptorProto> nested = message.getNestedTypeList();
        List<DescriptorProto> mapEntries = trailingMapEntries(message);
        block("message " + message.getName(), () -> {
            optionLines(message.getOptions());
            message.getFieldList().stream()
                    .filter(field -> !isInOneOf(field))
                    .forEach(field -> field(field, labeledType(field, message, mapEntries)));
            for (int i = 0; i < message.getOneofDeclCount(); i++) {
                oneOf(message, i);
            }
            message.getReservedRangeList()
                    .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd() - 1) + ";"));
            message.getReservedNameList().forEach(name -> line("reserved " + quote(name) + ";"));
            message.getExtensionRangeList()
                    .forEach(range -> line("extensions " + range(range.getStart(), range.getEnd() - 1) + ";"));
            nested.subList(0, nested.size() - mapEntries.size()).forEach(this::message);
            message.getEnumTypeList().forEach(this::enumeration);
            message.getExtensionList().forEach(this::extension);
        });
    }

    /** Returns the map entries that no other nested message follows. */
    static List<DescriptorProto> trailingMapEntries(DescriptorProto message) {
        return message.getNestedTypeList().reversed().stream()
                .takeWhile(type -> type.getOptions().getMapEntry() && type.getFieldCount() == 2)
                .toList();
    }

    private static boolean isInOneOf(FieldDescriptorProto field) {
        return field.hasOneofIndex() && !field.getProto3Optional();
    }

    private void oneOf(DescriptorProto message, int index) {
        List<FieldDescriptorProto> fields = message.getFieldList().stream()
                .filter(field -> isInOneOf(field) && field.getOneofIndex() == index)
                .toList();
        if (!fields.isEmpty()) {
            block("oneof " + message.getOneofDecl(index).getName(), () -> {
                optionLines(message.getOneofDecl(index).getOptions());
                fields.forEach(field -> field(field, type(field)));
            });
        }
    }

    private String labeledType(FieldDescriptorProto field, DescriptorProto message, List<DescriptorProto> mapEntries) {
        return mapEntries.stream()
                .filter(entry -> field.getTypeName().equals(entry.getName())
                        || field.getTypeName().endsWith("." + message.getName() + "." + entry.getName()))
                .findFirst()
                .map(entry -> "map<" + type(entry.getField(0)) + ", " + type(entry.getField(1)) + ">")
                .orElseGet(() -> label(field) + type(field));
    }

    private String label(FieldDescriptorProto field) {
        if (field.getLabel() == Label.LABEL_OPTIONAL) {
            return isProto3 && !field.getProto3Optional() ? "" : "optional ";
        }
        return field.getLabel() == Label.LABEL_REPEATED ? "repeated " : "required ";
    }

    private static String type(FieldDescriptorProto field) {
        if (field.getType() == Type.TYPE_GROUP) {
            throw new InvalidSchemaException("field " + field.getName() + " is a group, and groups are not supported");
        }
        return field.getTypeName().isEmpty() ? DescriptorBuilder.keyword(field.getType()) : field.getTypeName();
    }

    private void field(FieldDescriptorProto field, String type) {
        List<String> options = options(field.getOptions());
        if (field.hasDefaultValue()) {
            boolean isText = field.getType() == Type.TYPE_STRING || field.getType() == Type.TYPE_BYTES;
            options.add("default = " + (isText ? quote(field.getDefaultValue()) : field.getDefaultValue()));
        }
        if (field.hasJsonName() && !field.getJsonName().equals(defaultJsonName(field.getName()))) {
            options.add("json_name = " + quote(field.getJsonName()));
        }
        line(type + " " + field.getName() + " = " + field.getNumber() + inBrackets(options) + ";");
    }

    private static String defaultJsonName(String name) {
        return Pattern.compile("_+(.?)")
                .matcher(name)
                .replaceAll(match -> Matcher.quoteReplacement(match.group(1).toUpperCase(Locale.ROOT)));
    }

    private void extension(FieldDescriptorProto field) {
        block("extend " + field.getExtendee(), () -> field(field, label(field) + type(field)));
    }

    private void enumeration(EnumDescriptorProto enumeration) {
        block("enum " + enumeration.getName(), () -> {
            optionLines(enumeration.getOptions());
            enumeration
                    .getValueList()
                    .forEach(value -> line(value.getName() + " = " + value.getNumber()
                            + inBrackets(options(value.getOptions())) + ";"));
            enumeration
                    .getReservedRangeList()
                    .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd()) + ";"));
            enumeration.getReservedNameList().forEach(name -> line("reserved " + quote(name) + ";"));
        });
    }

    private void service(ServiceDescriptorProto service) {
        block("service " + service.getName(), () -> {
            optionLines(service.getOptions());
            service.getMethodList().forEach(this::method);
        });
    }

    private void method(MethodDescriptorProto method) {
        String signature = "rpc " + method.getName()
                + " (" + (method.getClientStreaming() ? "stream " : "") + method.getInputType()
                + ") returns (" + (method.getServerStreaming() ? "stream " : "") + method.getOutputType() + ")";
        if (options(method.getOptions()).isEmpty()) {
            line(signature + ";");
        } else {
            block(signature, () -> optionLines(method.getOptions()));
        }
    }

    private static String range(int first, int last) {
        return first == last
                ? Integer.toString(first)
                : first + " to " + (last >= DescriptorBuilder.MAX_FIELD_NUMBER ? "max" : last);
    }

    private void optionLines(Message options) {
        options(options).forEach(option -> line("option " + option + ";"));
    }

    private static List<String> options(Message options) {
        List<String> assignments = new ArrayList<>();
        options.getAllFields().forEach((field, value) -> {
            String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
            for (Object item : value instanceof List<?> items ? items : List.of(value)) {
                assignments.add(
                        item instanceof UninterpretedOption custom
                                ? CustomOptions.name(custom) + " = " + custom.getAggregateValue()
                                : name + " = " + value(item));
            }
        });
        return assignments;
    }

    private static String value(Object value) {
        return switch (value) {
            case String text -> quote(text);
            case List<?> items ->
                items.stream().map(ProtoPrinter::value).toList().toString();
            case Message message ->
                message.getAllFields().entrySet().stream()
                        .map(member -> member.getKey().getName() + ": " + value(member.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> value.toString();
        };
    }

    private static String inBrackets(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    static String quote(String value) {
        return '"' + TextFormat.escapeDoubleQuotesAndBackslashes(value).replace("\n", "\\n") + '"';
    }

    private void block(String header, Runnable body) {
        if (depth == 0) {
            text.append('\n');
        }
        line(header + " {");
        depth++;
        body.run();
        depth--;
        line("}");
    }

    private void line(String line) {
        text.repeat("  ", depth).append(line).append('\n');
    }
}
