package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.Map;

/**
 * A linked {@code .proto} file.
 *
 * @param parameters the {@link MetaOptions} of the file and its imports, by the full name of a message or field
 */
record ProtoFile(FileDescriptor descriptor, Map<String, Map<String, String>> parameters) {

    /** Returns the descriptor in which every field has its type, and names are fully qualified, as protoc writes them. */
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
        return new CustomOptions(descriptor).qualify(file.build());
    }

    /** Returns the descriptor for clients, whose libraries read custom options only in their binary form. */
    FileDescriptorProto compiled() {
        return new CustomOptions(descriptor, MetaOptions.declarations()).compile(qualified());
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
        if (field.hasDefaultValue() && field.getDefaultValue() instanceof Number) {
            proto.setDefaultValue(OptionValues.number(proto.getDefaultValue()));
        }
        if (field.isExtension()) {
            proto.setExtendee("." + field.getContainingType().getFullName());
        }
        return proto.setJsonName(field.getJsonName()).build();
    }
}
