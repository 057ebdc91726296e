package io.millrace.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Sorts the parts of a qualified descriptor whose order has no meaning. Messages keep their places, because a record
 * selects its message by index.
 */
final class NormalForm {

    private NormalForm() {}

    /** Returns a value for comparisons, which need not be a valid descriptor. */
    static FileDescriptorProto of(FileDescriptorProto qualified, boolean sortsConstants) {
        FileDescriptorProto.Builder file = qualified.toBuilder();
        List<String> imports =
                qualified.getDependencyList().stream().distinct().sorted().toList();
        List<Integer> publicImports = qualified.getPublicDependencyList().stream()
                .map(index -> imports.indexOf(qualified.getDependency(index)))
                .distinct()
                .sorted()
                .toList();
        file.clearDependency().addAllDependency(imports).clearPublicDependency().addAllPublicDependency(publicImports);
        file.clearExtension().addAllExtension(sortedExtensions(qualified.getExtensionList()));
        file.getMessageTypeBuilderList().forEach(message -> sort(message, sortsConstants));
        file.getEnumTypeBuilderList().forEach(enumeration -> sort(enumeration, sortsConstants));
        return file.build();
    }

    private static void sort(DescriptorProto.Builder message, boolean sortsConstants) {
        DescriptorProto original = message.build();
        int declared = original.getNestedTypeCount()
                - ProtoPrinter.trailingMapEntries(original).size();
        List<OneofDescriptorProto> oneOfs = sorted(original.getOneofDeclList(), OneofDescriptorProto::getName);
        List<String> oneOfNames =
                oneOfs.stream().map(OneofDescriptorProto::getName).toList();
        message.clearField()
                .addAllField(sorted(original.getFieldList(), FieldDescriptorProto::getNumber))
                .clearOneofDecl()
                .addAllOneofDecl(oneOfs)
                .clearNestedType()
                .addAllNestedType(original.getNestedTypeList().subList(0, declared))
                .addAllNestedType(sorted(ProtoPrinter.trailingMapEntries(original), DescriptorProto::getName))
                .clearExtension()
                .addAllExtension(sortedExtensions(original.getExtensionList()))
                .clearExtensionRange()
                .addAllExtensionRange(sorted(original.getExtensionRangeList(), range -> range.getStart()))
                .clearReservedRange()
                .addAllReservedRange(sorted(original.getReservedRangeList(), range -> range.getStart()))
                .clearReservedName()
                .addAllReservedName(sorted(original.getReservedNameList(), name -> name));
        message.getFieldBuilderList().stream()
                .filter(FieldDescriptorProto.Builder::hasOneofIndex)
                .forEach(field -> field.setOneofIndex(Collections.binarySearch(
                        oneOfNames, original.getOneofDecl(field.getOneofIndex()).getName())));
        message.getNestedTypeBuilderList().forEach(nested -> sort(nested, sortsConstants));
        message.getEnumTypeBuilderList().forEach(enumeration -> sort(enumeration, sortsConstants));
    }

    private static void sort(EnumDescriptorProto.Builder enumeration, boolean sortsConstants) {
        EnumDescriptorProto original = enumeration.build();
        enumeration
                .clearReservedRange()
                .addAllReservedRange(sorted(original.getReservedRangeList(), range -> range.getStart()))
                .clearReservedName()
                .addAllReservedName(sorted(original.getReservedNameList(), name -> name));
        if (sortsConstants) {
            enumeration.clearValue().addAllValue(sorted(original.getValueList(), EnumValueDescriptorProto::getName));
        }
    }

    private static List<FieldDescriptorProto> sortedExtensions(List<FieldDescriptorProto> extensions) {
        return sorted(extensions, FieldDescriptorProto::getName);
    }

    private static <T, K extends Comparable<K>> List<T> sorted(List<T> items, Function<T, K> key) {
        return items.stream().sorted(Comparator.comparing(key)).toList();
    }

    /** Moves each map entry behind the other nested messages, where the syntax {@code map<K, V>} puts it. */
    static FileDescriptorProto withMapEntriesLast(FileDescriptorProto qualified) {
        FileDescriptorProto.Builder file = qualified.toBuilder();
        file.getMessageTypeBuilderList().forEach(NormalForm::moveMapEntries);
        return file.build();
    }

    private static void moveMapEntries(DescriptorProto.Builder message) {
        List<DescriptorProto> nested =
                sorted(message.getNestedTypeList(), type -> type.getOptions().getMapEntry());
        message.clearNestedType()
                .addAllNestedType(nested)
                .getNestedTypeBuilderList()
                .forEach(NormalForm::moveMapEntries);
    }
}
