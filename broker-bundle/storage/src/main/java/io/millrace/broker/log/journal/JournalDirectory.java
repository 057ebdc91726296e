package io.millrace.broker.log.journal;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The journal's files in a log directory, by number.
 *
 * <p>A complete {@code journal-N} has a marker with its size, {@code .journal-N.expected}. Without it, recovery could
 * not tell a deleted file from one that was never needed. Earlier releases neither write nor delete markers.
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
        DurableFile.replace(marker(number), ByteBuffer.wrap(markerContent(number)));
    }

    /** Returns whether an existing file differs from what its marker says. */
    boolean contradictsMarker(long number) throws IOException {
        return isExpected(number) && !Arrays.equals(Files.readAllBytes(marker(number)), markerContent(number));
    }

    private byte[] markerContent(long number) throws IOException {
        return ("version=1\nbytes=" + Files.size(file(number)) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Durable on return, because a file that came back after a power failure could restore truncated records. */
    void delete(long number) throws IOException {
        Files.deleteIfExists(path.resolve(marker(number).getFileName() + ".tmp"));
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
