package io.millrace.broker.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An empty file beside a new segment, which says that the previous segment ends where this one begins and is not on
 * stable storage yet. A power failure may keep the new segment and take the end of the previous one. Without the
 * marker, recovery could not tell that hole from a gap that the log has always had.
 */
final class RollMarker {

    static final String SUFFIX = ".rolled";

    private RollMarker() {}

    /** Must precede the creation of the segment's file. */
    static void create(PartitionFolder folder, long baseOffset) throws IOException {
        Files.write(file(folder, baseOffset), new byte[0]);
    }

    static boolean exists(PartitionFolder folder, long baseOffset) {
        return Files.exists(file(folder, baseOffset));
    }

    /** Must follow the fsync of the previous segment. */
    static void delete(PartitionFolder folder, long baseOffset) throws IOException {
        Files.deleteIfExists(file(folder, baseOffset));
    }

    private static Path file(PartitionFolder folder, long baseOffset) {
        return folder.path().resolve(PartitionFolder.name(baseOffset) + SUFFIX);
    }
}
