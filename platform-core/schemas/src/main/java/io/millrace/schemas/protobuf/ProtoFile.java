package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A linked {@code .proto} file.
 *
 * @param customOptions the options in parentheses with their places, which the descriptor does not hold
 * @param parameters the {@link MetaOptions} of the file and its imports, by the full name of a message or field
 */
record ProtoFile(FileDescriptor descriptor, Set<String> customOptions, Map<String, Map<String, String>> parameters) {

    /** Returns the descriptor as protoc writes it: every field has its type, and type names are fully qualified. */
    FileDescriptorProto qualified() {
        FileDescriptorProto.Builder file = descriptor.toProto().toBuilder();
        descriptor.getMessageTypes().forEach(message -> file.setMessageType(message.getIndex(), qualify(message)));
        descriptor.getExtensions().forEach(field -> file.setExtension(field.getIndex(), qualify(field)));
        descriptor
                .getServices()
                .forEach(service -> service.getMethods()
                        .forEach(method -> file.getServiceBuilder(service.getIndex())
                                .getMethodBuilder(method.getIndex())
                                .setInputType("." + method.getInputType().getFullName())
                                .setOutputType("." + method.getOutputType().getFullName())));
        return file.build();
    }

    /** Returns a value that is equal for files that differ only in the order of their imports and fields. */
    FileDescriptorProto normalized() {
        FileDescriptorProto.Builder file = qualified().toBuilder();
        List<String> imports = file.getDependencyList().stream().sorted().toList();
        List<Integer> publicImports = file.getPublicDependencyList().stream()
                .map(index -> imports.indexOf(file.getDependency(index)))
                .sorted()
                .toList();
        file.clearDependency().addAllDependency(imports).clearPublicDependency().addAllPublicDependency(publicImports);
        file.getMessageTypeBuilderList().forEach(ProtoFile::sortFields);
        return file.build();
    }

    private static void sortFields(DescriptorProto.Builder message) {
        List<FieldDescriptorProto> fields = message.getFieldList().stream()
                .sorted(Comparator.comparingInt(FieldDescriptorProto::getNumber))
                .toList();
        message.clearField().addAllField(fields).getNestedTypeBuilderList().forEach(ProtoFile::sortFields);
    }

    private static DescriptorProto qualify(Descriptor type) {
        DescriptorProto.Builder message = type.toProto().toBuilder();
        type.getNestedTypes().forEach(nested -> message.setNestedType(nested.getIndex(), qualify(nested)));
        type.getFields().forEach(field -> message.setField(field.getIndex(), qualify(field)));
        type.getExtensions().forEach(field -> message.setExtension(field.getIndex(), qualify(field)));
        return message.build();
    }

    private static FieldDescriptorProto qualify(FieldDescriptor field) {
        FieldDescriptorProto.Builder proto =
                field.toProto().toBuilder().setType(field.getType().toProto());
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            proto.setTypeName("." + field.getMessageType().getFullName());
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            proto.setTypeName("." + field.getEnumType().getFullName());
        }
        if (field.isExtension()) {
            proto.setExtendee("." + field.getContainingType().getFullName());
        }
        return proto.setJsonName(field.getJsonName()).build();
    }
}
