package io.millrace.hosted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The directory that holds a job's local state on this node. */
record JobStateDirectory(Path path) {

    /**
     * Deletes the local state, so that it is restored from the changelogs. Local state may have missed tombstones that
     * compaction has since removed.
     *
     * @return the size of the tasks' state in bytes, excluding global tables, which are always on disk
     */
    long delete(String job) {
        if (!Files.isDirectory(path)) {
            return 0;
        }
        Path global = path.resolve("global");
        long bytes = 0;
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                bytes += Files.isRegularFile(file) && !file.startsWith(global) ? Files.size(file) : 0;
                Files.delete(file);
            }
            return bytes;
        } catch (IOException | UncheckedIOException e) {
            throw new IllegalStateException(
                    "cannot delete the stale state of job " + job + " in " + path + ": " + e
                            + "; delete the directory and restart the job",
                    e);
        }
    }
}
