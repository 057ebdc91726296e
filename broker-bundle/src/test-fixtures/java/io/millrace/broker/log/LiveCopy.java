package io.millrace.broker.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Copies the directory of an open log store, whose background threads rename and delete files at any moment. */
public final class LiveCopy {

    private static final int ATTEMPTS = 100;

    private LiveCopy() {}

    /** Starts over when a file vanishes, since leaving it out could give a state that no crash leaves. */
    public static void copy(Path source, Path target, Predicate<String> fileNames, CopyOption... options)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            List<Path> copied = new ArrayList<>();
            try {
                copyOnce(source, target, fileNames, options, copied);
                return;
            } catch (NoSuchFileException | UncheckedIOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                for (Path file : copied) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void copyOnce(
            Path source, Path target, Predicate<String> fileNames, CopyOption[] options, List<Path> copied)
            throws IOException {
        List<Path> paths;
        try (Stream<Path> all = Files.walk(source)) {
            paths = all.filter(path -> !path.startsWith(target)).toList();
        }
        List<Path> directories = new ArrayList<>();
        for (Path path : paths) {
            Path to = target.resolve(source.relativize(path));
            if (Files.isDirectory(path)) {
                Files.createDirectories(to);
                directories.add(path);
            } else if (fileNames.test(path.getFileName().toString())) {
                copied.add(Files.copy(path, to, options));
            }
        }
        if (List.of(options).contains(StandardCopyOption.COPY_ATTRIBUTES)) {
            for (Path directory : directories) {
                Files.setLastModifiedTime(
                        target.resolve(source.relativize(directory)), Files.getLastModifiedTime(directory));
            }
        }
    }
}
