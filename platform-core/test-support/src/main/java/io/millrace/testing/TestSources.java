package io.millrace.testing;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the test sources of all modules, for the tests that check other tests. */
public final class TestSources {

    private TestSources() {}

    /** Returns the Java files below every {@code src/test/java}, relative to the project. */
    public static List<Path> of(Path project) throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(project, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean skip =
                        Stream.of("target", ".git", "src/main", "demo-data").anyMatch(directory::endsWith);
                return skip ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                Path source = project.relativize(file);
                if (source.toString().matches(".*src/test/java/.*\\.java")) {
                    sources.add(source);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return sources;
    }
}
