package io.millrace.cdc;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The compiled main classes of this module, for tests that scan them. */
public final class ProductClasses {

    private ProductClasses() {}

    public static List<ClassModel> all() {
        try (Stream<Path> files = Files.walk(directory())) {
            List<ClassModel> classes = files.filter(file -> file.toString().endsWith(".class"))
                    .sorted()
                    .filter(file -> Files.exists(source(directory().relativize(file))))
                    .map(ProductClasses::parse)
                    .toList();
            if (classes.isEmpty()) {
                throw new IllegalStateException("no compiled classes in " + directory());
            }
            return classes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The build also copies classes of libraries into the output directory; those have no source here. */
    private static Path source(Path classFile) {
        return Path.of("src/main/java").resolve(classFile.toString().replaceFirst("(\\$.*)?\\.class$", ".java"));
    }

    private static Path directory() {
        try {
            return Path.of(CdcSourceConnector.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ClassModel parse(Path file) {
        try {
            return ClassFile.of().parse(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] read(URL resource) throws IOException {
        try (InputStream in = resource.openStream()) {
            return in.readAllBytes();
        }
    }
}
