package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UninitializedMessageException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The custom options of a file. Its descriptor holds them as uninterpreted options, with the name and the value that
 * {@link OptionValues} prints, so that a file is valid even if it does not import their declarations.
 */
final class CustomOptions {

    private static final String UNINTERPRETED = "uninterpreted_option";

    private interface Edit {

        /** @param scope the full name of the element that has the options */
        void apply(Message.Builder standard, List<UninterpretedOption> custom, String scope);
    }

    private final ExtensionRegistry declarations = ExtensionRegistry.newInstance();
    private final Set<FileDescriptor> visited = new HashSet<>();

    /** Knows the options that these files and their imports declare. */
    CustomOptions(FileDescriptor... files) {
        List.of(files).forEach(this::declare);
    }

    private void declare(FileDescriptor file) {
        if (visited.add(file)) {
            file.getDependencies().forEach(this::declare);
            declare(file.getExtensions(), file.getMessageTypes());
        }
    }

    private void declare(List<FieldDescriptor> extensions, List<Descriptor> messages) {
        for (FieldDescriptor extension : extensions) {
            if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                declarations.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            } else {
                declarations.add(extension);
            }
        }
        messages.forEach(message -> declare(message.getExtensions(), message.getNestedTypes()));
    }

    ExtensionRegistry declarations() {
        return declarations;
    }

    static void add(Message.Builder options, String name, String value) {
        UninterpretedOption.Builder option = UninterpretedOption.newBuilder().setAggregateValue(value);
        option.addNameBuilder().setNamePart(name).setIsExtension(false);
        options.addRepeatedField(options.getDescriptorForType().findFieldByName(UNINTERPRETED), option.build());
    }

    static String name(UninterpretedOption option) {
        return option.getNameCount() == 0 ? "" : option.getName(0).getNamePart();
    }

    /** Gives the options their full names, and sorts them by name. */
    FileDescriptorProto qualify(FileDescriptorProto file) {
        record Option(String name, String value) {}
        return edit(
                file,
                (standard, custom, scope) -> custom.stream()
                        .map(option -> new Option(resolve(name(option), scope), option.getAggregateValue()))
                        .sorted(Comparator.comparing(Option::name))
                        .forEach(option -> add(standard, option.name(), option.value())));
    }

    private String resolve(String name, String scope) {
        if (!name.startsWith("(") || name.startsWith("(.")) {
            return name.replace("(.", "(");
        }
        for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
            String candidate = scope.substring(0, end) + "." + name.substring(1, name.length() - 1);
            if (declarations.findImmutableExtensionByName(candidate) != null) {
                return "(" + candidate + ")";
            }
        }
        return name;
    }

    /** Encodes qualified options as protoc does. Omits those that protoc would reject, such as undeclared ones. */
    FileDescriptorProto compile(FileDescriptorProto file) {
        return edit(
                file, (standard, custom, _) -> custom.forEach(option -> standard.mergeFrom(compile(option, standard))));
    }

    private Message compile(UninterpretedOption option, Message.Builder options) {
        Message.Builder compiled = options.getDefaultInstanceForType().newBuilderForType();
        try {
            String name = name(option).replace('(', '[').replace(')', ']');
            TextFormat.merge(name + ": " + option.getAggregateValue(), declarations, compiled);
            return compiled.build();
        } catch (TextFormat.ParseException | UninitializedMessageException _) {
            return options.getDefaultInstanceForType();
        }
    }

    /** Returns the file with only the custom options whose names match. */
    static FileDescriptorProto retain(FileDescriptorProto file, Predicate<String> isRetained) {
        return edit(
                file,
                (standard, custom, _) -> custom.stream()
                        .filter(option -> isRetained.test(name(option)))
                        .forEach(option -> add(standard, name(option), option.getAggregateValue())));
    }

    private static FileDescriptorProto edit(FileDescriptorProto file, Edit edit) {
        return (FileDescriptorProto) edit(file, file.getPackage(), edit);
    }

    private static Message edit(Message element, String scope, Edit edit) {
        Message.Builder edited = element.toBuilder();
        element.getAllFields().forEach((field, value) -> {
            if (field.getName().equals("options")) {
                Message options = editOptions((Message) value, scope, edit);
                edited.clearField(field);
                if (options.getSerializedSize() > 0) {
                    edited.setField(field, options);
                }
            } else if (field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                FieldDescriptor name = field.getMessageType().findFieldByName("name");
                for (int i = 0; name != null && i < element.getRepeatedFieldCount(field); i++) {
                    Message child = (Message) element.getRepeatedField(field, i);
                    String prefix = scope.isEmpty() ? "" : scope + ".";
                    edited.setRepeatedField(field, i, edit(child, prefix + child.getField(name), edit));
                }
            }
        });
        return edited.build();
    }

    private static Message editOptions(Message options, String scope, Edit edit) {
        FieldDescriptor custom = options.getDescriptorForType().findFieldByName(UNINTERPRETED);
        Message.Builder standard = options.toBuilder().clearField(custom);
        edit.apply(
                standard,
                ((List<?>) options.getField(custom))
                        .stream().map(UninterpretedOption.class::cast).toList(),
                scope);
        return standard.buildPartial();
    }
}
