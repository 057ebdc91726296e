package io.millrace.structure;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.ArrayList;
import java.util.List;

/** Reads the string constants of a compiled class, in which the compiler has already joined constant expressions. */
final class StringConstants {

    private StringConstants() {}

    static List<String> of(JavaClass type) {
        String resource = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream bytes = StringConstants.class.getResourceAsStream(resource)) {
            List<String> constants = new ArrayList<>();
            for (PoolEntry entry : ClassFile.of().parse(bytes.readAllBytes()).constantPool()) {
                if (entry instanceof StringEntry string) {
                    constants.add(string.stringValue());
                }
            }
            return constants;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
