package io.millrace.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists the directory of a running process. {@link Files#walk} fails if a file is renamed or deleted meanwhile. */
public final class LiveFiles {

    private LiveFiles() {}

    /**
     * Returns the regular files at any depth, sorted.
     *
     * @throws NoSuchFileException if the root itself is missing
     */
    public static List<Path> under(Path root) throws IOException {
        while (true) {
            try (Stream<Path> paths = Files.walk(root)) {
                return paths.filter(Files::isRegularFile).sorted().toList();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e;
                }
            }
        }
    }
}
