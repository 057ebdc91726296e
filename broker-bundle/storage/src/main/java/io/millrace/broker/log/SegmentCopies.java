package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Keeps the records that a truncation is about to remove, in files that the log does not read. */
final class SegmentCopies {

    /** Suffix of segments that are kept until the log has been copied again from its leader. */
    static final String REPAIRING = ".repairing";
    /** Suffix of committed records that the leader does not have. They stay until the user deletes them. */
    static final String TRUNCATED = ".truncated";

    private static final int DIGITS = 20;

    private SegmentCopies() {}

    /** Durable on return. Whole segments are hard-linked, so that they take no extra space. */
    static List<Path> keep(PartitionFolder directory, Segments segments, long offset, String suffix)
            throws IOException {
        List<Path> copies = new ArrayList<>();
        for (Segment segment : segments.from(offset)) {
            if (Files.notExists(segment.logFile()) || segment.bytes() == 0) {
                continue;
            }
            Path copy = unusedName(directory, Math.max(offset, segment.baseOffset()), suffix);
            if (segment.baseOffset() >= offset) {
                link(segment.logFile(), copy);
                copies.add(copy);
            } else if (suffix.equals(TRUNCATED)) {
                copyTail(segment.logFile(), segment.positionBefore(offset), copy);
                copies.add(copy);
            }
        }
        DurableFile.syncFolder(directory.path());
        return copies;
    }

    /**
     * Deletes the segments that were kept for a repair, unless one of them starts at or after the offset. They may then
     * be the only copy of their records, and all are renamed to {@link #TRUNCATED}.
     *
     * @return the renamed files
     */
    static List<Path> endRepair(PartitionFolder directory, long repairedUntil) throws IOException {
        List<Path> copies = new ArrayList<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(directory.path(), "[0-9]".repeat(DIGITS) + ".log*" + REPAIRING)) {
            files.forEach(copies::add);
        }
        boolean keeps = copies.stream().anyMatch(copy -> offsetOf(copy) >= repairedUntil);
        List<Path> kept = new ArrayList<>();
        for (Path copy : copies) {
            if (keeps) {
                kept.add(Files.move(copy, unusedName(directory, offsetOf(copy), TRUNCATED)));
            } else {
                Files.deleteIfExists(copy);
            }
        }
        if (keeps) {
            DurableFile.syncFolder(directory.path());
        }
        return kept;
    }

    private static long offsetOf(Path copy) {
        return Long.parseLong(copy.getFileName().toString().substring(0, DIGITS));
    }

    private static Path unusedName(PartitionFolder directory, long offset, String suffix) {
        String name = directory.log(offset).getFileName().toString();
        Path copy = directory.path().resolve(name + suffix);
        for (int number = 2; Files.exists(copy); number++) {
            copy = directory.path().resolve(name + "." + number + suffix);
        }
        return copy;
    }

    private static void link(Path segment, Path copy) throws IOException {
        try {
            Files.createLink(copy, segment);
        } catch (UnsupportedOperationException | FileSystemException _) {
            copyTail(segment, 0, copy);
        }
    }

    private static void copyTail(Path segment, long position, Path copy) throws IOException {
        try (FileChannel from = FileChannel.open(segment);
                FileChannel to = FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (long at = position; at < from.size(); ) {
                at += from.transferTo(at, from.size() - at, to);
            }
            to.force(true);
        } catch (IOException e) {
            Files.deleteIfExists(copy);
            throw e;
        }
    }
}
