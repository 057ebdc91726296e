package io.millrace.hosted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** What this node keeps of a job's state beside its topics. */
record StateFolder(Path path) {

    /**
     * The state is built anew from its changelogs: to what is here, deletions may be missing that are in no log any more.
     *
     * @return how many bytes the tasks had here; global tables are on disk always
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
            throw new IllegalStateException("old state of job " + job + " in " + path + " cannot be removed: " + e
                    + "; remove the folder and restart the job", e);
        }
    }
}
