package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.millrace.schemas.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;

/** Translates the syntax tree of one file to a descriptor. Type names stay as they were written. */
final class DescriptorBuilder {

    static final int MAX_FIELD_NUMBER = (1 << 29) - 1;
    /** The limit of protoc. */
    private static final int MAX_NESTING = 32;

    private static final Pattern MAP = Pattern.compile("map<\\s*(\\w+)\\s*,\\s*([\\w.]+)\\s*>");
    private static final Map<String, Type> SCALARS =
            EnumSet.complementOf(EnumSet.of(Type.TYPE_GROUP, Type.TYPE_MESSAGE, Type.TYPE_ENUM)).stream()
                    .collect(Collectors.toUnmodifiableMap(DescriptorBuilder::keyword, type -> type));

    private final Map<String, Map<String, String>> parameters = new HashMap<>();
    private boolean isProto3;

    /** Returns a scalar type's name in a {@code .proto} file. */
    static String keyword(Type type) {
        return type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Returns the {@link MetaOptions} of messages and fields, by their name without the package. */
    Map<String, Map<String, String>> parameters() {
        return parameters;
    }

    FileDescriptorProto file(String name, ProtoFileElement tree) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName(name);
        isProto3 = tree.getSyntax() == Syntax.PROTO_3;
        if (isProto3) {
            file.setSyntax("proto3");
        }
        if (tree.getPackageName() != null) {
            file.setPackage(tree.getPackageName());
        }
        file.addAllDependency(tree.getImports()).addAllDependency(tree.getWeakImports());
        tree.getPublicImports()
                .forEach(path ->
                        file.addPublicDependency(file.getDependencyCount()).addDependency(path));
        setOptions(file::getOptionsBuilder, tree.getOptions(), "");
        for (TypeElement type : tree.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message, "", 1));
            } else {
                file.addEnumType(enumeration((EnumElement) type, ""));
            }
        }
        // Wire moves nested extend declarations here, too.
        tree.getExtendDeclarations().forEach(extend -> file.addAllExtension(extensions(extend)));
        tree.getServices().forEach(service -> file.addService(service(service)));
        return file.build();
    }

    private DescriptorProto message(MessageElement tree, String scope, int depth) {
        String path = scope + tree.getName();
        if (depth > MAX_NESTING) {
            throw new InvalidSchemaException("messages are nested more than " + MAX_NESTING + " levels deep");
        }
        if (!tree.getGroups().isEmpty()
                || tree.getOneOfs().stream()
                        .anyMatch(oneOf -> !oneOf.getGroups().isEmpty())) {
            throw new InvalidSchemaException("message " + path + " has a group, and groups are not supported");
        }
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(tree.getName());
        setOptions(message::getOptionsBuilder, tree.getOptions(), path);
        for (TypeElement type : tree.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                message.addNestedType(message(nested, path + ".", depth + 1));
            } else {
                message.addEnumType(enumeration((EnumElement) type, path + "."));
            }
        }
        addFields(message, tree, path);
        tree.getExtendDeclarations().forEach(extend -> message.addAllExtension(extensions(extend)));
        tree.getExtensions().stream()
                .flatMap(extensions -> extensions.getValues().stream())
                .map(DescriptorBuilder::range)
                .forEach(range -> message.addExtensionRangeBuilder()
                        .setStart(range.getFirst())
                        .setEnd(end(range)));
        tree.getReserveds().stream()
                .flatMap(reserved -> reserved.getValues().stream())
                .forEach(value -> reserve(message, value, path));
        return message.build();
    }

    private void addFields(DescriptorProto.Builder message, MessageElement tree, String path) {
        for (OneOfElement oneOf : tree.getOneOfs()) {
            oneOf.getFields()
                    .forEach(field -> message.addField(field(field, path).setOneofIndex(message.getOneofDeclCount())));
            OneofDescriptorProto.Builder declaration =
                    message.addOneofDeclBuilder().setName(oneOf.getName());
            setOptions(declaration::getOptionsBuilder, oneOf.getOptions(), path + "." + oneOf.getName());
        }
        int position = 0;
        for (FieldElement element : tree.getFields()) {
            FieldDescriptorProto.Builder field = field(element, path);
            Matcher map = MAP.matcher(element.getType());
            if (map.matches()) {
                DescriptorProto entry = mapEntry(element.getName(), map.group(1), map.group(2));
                message.addNestedType(entry);
                field.setLabel(Label.LABEL_REPEATED).setTypeName(entry.getName());
            } else if (isProto3 && element.getLabel() == Field.Label.OPTIONAL) {
                // Presence is modeled as a oneof of one field, which must follow all real ones.
                field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName("_" + element.getName());
            }
            message.addField(position++, field);
        }
    }

    private FieldDescriptorProto.Builder field(FieldElement tree, String scope) {
        FieldDescriptorProto.Builder field = field(tree.getName(), tree.getTag(), tree.getType());
        if (tree.getLabel() == Field.Label.REPEATED) {
            field.setLabel(Label.LABEL_REPEATED);
        } else if (tree.getLabel() == Field.Label.REQUIRED) {
            field.setLabel(Label.LABEL_REQUIRED);
        }
        if (tree.getDefaultValue() != null) {
            field.setDefaultValue(tree.getDefaultValue());
        }
        if (tree.getJsonName() != null) {
            field.setJsonName(tree.getJsonName());
        }
        setOptions(field::getOptionsBuilder, tree.getOptions(), scope + "." + tree.getName());
        return field;
    }

    private static FieldDescriptorProto.Builder field(String name, int number, String type) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(Label.LABEL_OPTIONAL);
        return SCALARS.containsKey(type) ? field.setType(SCALARS.get(type)) : field.setTypeName(type);
    }

    private static DescriptorProto mapEntry(String fieldName, String keyType, String valueType) {
        String name = Stream.of(fieldName.split("_"))
                .filter(word -> !word.isEmpty())
                .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
                .collect(Collectors.joining());
        DescriptorProto.Builder entry = DescriptorProto.newBuilder().setName(name + "Entry");
        entry.getOptionsBuilder().setMapEntry(true);
        return entry.addField(field("key", 1, keyType))
                .addField(field("value", 2, valueType))
                .build();
    }

    private List<FieldDescriptorProto> extensions(ExtendElement extend) {
        return extend.getFields().stream()
                .map(field -> field(field, extend.getName())
                        .setExtendee(extend.getName())
                        .build())
                .toList();
    }

    private static void reserve(DescriptorProto.Builder message, Object value, String path) {
        Predicate<FieldDescriptorProto> isReserved;
        if (value instanceof String name) {
            message.addReservedName(name);
            isReserved = field -> field.getName().equals(name);
        } else {
            IntRange range = range(value);
            message.addReservedRangeBuilder().setStart(range.getFirst()).setEnd(end(range));
            isReserved = field -> range.contains(field.getNumber());
        }
        message.getFieldList().stream().filter(isReserved).findFirst().ifPresent(field -> {
            throw new InvalidSchemaException(
                    "field " + path + "." + field.getName() + " uses a reserved name or number");
        });
    }

    private static IntRange range(Object numberOrRange) {
        return numberOrRange instanceof Integer number ? new IntRange(number, number) : (IntRange) numberOrRange;
    }

    /** The ranges of a message exclude their end; those of an enum include it. */
    private static int end(IntRange range) {
        return Math.min(range.getLast(), MAX_FIELD_NUMBER) + 1;
    }

    /** The parser reads {@code max} as the highest field number, in an enum too. */
    private static int enumEnd(IntRange range) {
        return range.getLast() == MAX_FIELD_NUMBER ? Integer.MAX_VALUE : range.getLast();
    }

    private EnumDescriptorProto enumeration(EnumElement tree, String scope) {
        String path = scope + tree.getName();
        EnumDescriptorProto.Builder enumeration =
                EnumDescriptorProto.newBuilder().setName(tree.getName());
        setOptions(enumeration::getOptionsBuilder, tree.getOptions(), path);
        tree.getConstants().forEach(constant -> {
            EnumValueDescriptorProto.Builder value =
                    enumeration.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag());
            setOptions(value::getOptionsBuilder, constant.getOptions(), path + "." + constant.getName());
        });
        tree.getReserveds().stream()
                .flatMap(reserved -> reserved.getValues().stream())
                .forEach(value -> {
                    if (value instanceof String name) {
                        enumeration.addReservedName(name);
                    } else {
                        enumeration
                                .addReservedRangeBuilder()
                                .setStart(range(value).getFirst())
                                .setEnd(enumEnd(range(value)));
                    }
                });
        return enumeration.build();
    }

    private ServiceDescriptorProto service(ServiceElement tree) {
        ServiceDescriptorProto.Builder service =
                ServiceDescriptorProto.newBuilder().setName(tree.getName());
        setOptions(service::getOptionsBuilder, tree.getOptions(), tree.getName());
        tree.getRpcs().forEach(rpc -> {
            MethodDescriptorProto.Builder method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType())
                    .setClientStreaming(rpc.getRequestStreaming())
                    .setServerStreaming(rpc.getResponseStreaming());
            setOptions(method::getOptionsBuilder, rpc.getOptions(), tree.getName() + "." + rpc.getName());
        });
        return service.build();
    }

    /** @param target creates the options on first use, so that an element without options has none */
    private void setOptions(Supplier<Message.Builder> target, List<OptionElement> options, String path) {
        List<OptionElement> custom = new ArrayList<>();
        for (OptionElement option : options) {
            FieldDescriptor field = option.isParenthesized()
                    ? null
                    : target.get().getDescriptorForType().findFieldByName(option.getName());
            Object value = field == null || field.isRepeated()
                    ? null
                    : optionValue(field, option.getValue().toString());
            if (value == null) {
                custom.add(option);
            } else {
                target.get().setField(field, value);
            }
        }
        if (!custom.isEmpty()) {
            OptionValues values = OptionValues.of(custom);
            values.names()
                    .forEach(name -> values.print(name).forEach(value -> CustomOptions.add(target.get(), name, value)));
            parameters.put(path, MetaOptions.read(values));
        }
    }

    private static Object optionValue(FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> Boolean.valueOf(text);
            case STRING -> text;
            case ENUM -> field.getEnumType().findValueByName(text);
            default -> null;
        };
    }
}
