package io.millrace.broker.log.journal;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The journal's files in a log directory, by number.
 *
 * <p>A complete {@code journal-N} has an empty marker, {@code .journal-N.expected}. Without it, recovery could not tell a
 * deleted file from one that was never needed. Earlier releases neither write nor delete markers.
 */
record JournalDirectory(Path path) {

    /** Above every partition number, because a topic may be named "journal". Earlier releases count from 1. */
    static final long FIRST_NUMBER = 10_000_000_001L;

    private static final Pattern NAME = Pattern.compile("\\.?journal-(\\d{1,18})(\\.expected)?");

    /** Returns the numbers that have a file or a marker. */
    NavigableSet<Long> list() throws IOException {
        NavigableSet<Long> numbers = new TreeSet<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
            for (Path entry : entries) {
                Matcher name = NAME.matcher(entry.getFileName().toString());
                if (name.matches()) {
                    numbers.add(Long.parseLong(name.group(1)));
                }
            }
        }
        numbers.removeIf(number -> !exists(number) && !isExpected(number));
        return numbers;
    }

    Path file(long number) {
        return path.resolve("journal-" + number);
    }

    private Path marker(long number) {
        return path.resolve(".journal-" + number + ".expected");
    }

    boolean exists(long number) {
        return Files.isRegularFile(file(number));
    }

    boolean isExpected(long number) {
        return Files.exists(marker(number));
    }

    /** Makes the name of a new file durable, and then its marker. */
    void register(long number) throws IOException {
        DurableFile.syncFolder(path);
        Files.write(marker(number), new byte[0]);
        DurableFile.syncFolder(path);
    }

    /** Durable on return, because a file that came back after a power failure could restore truncated records. */
    void delete(long number) throws IOException {
        if (Files.deleteIfExists(marker(number))) {
            DurableFile.syncFolder(path);
        }
        if (exists(number)) {
            Files.delete(file(number));
            DurableFile.syncFolder(path);
        }
    }

    long usableBytes() throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }
}
