package io.millrace.cli.backup;

import io.millrace.backup.Repository;
import io.millrace.launcher.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps other commands out of a backup directory. Those of format 1 know no other protection against each other. */
public final class DirectoryLock {

    private DirectoryLock() {}

    /** Creates the directory if it is missing. */
    public static Closeable acquire(Path directory) throws IOException {
        Path file = directory.resolve(Repository.LOCK_FILE);
        // A schedule creates no lock file.
        if (!Directories.isEmpty(directory) && !Files.exists(file) && !isObjectStore(directory)) {
            throw new IOException(directory + " is not empty and does not contain a backup; choose another directory");
        }
        PrivateFiles.createDirectory(directory);
        FileChannel channel = PrivateFiles.open(file);
        if (channel.tryLock() == null) {
            channel.close();
            throw new IOException("another backup is writing to " + directory + "; wait until it has ended");
        }
        return channel;
    }

    /** Beside the lock file, the directories of format 1 would count as a backup's. */
    private static boolean isObjectStore(Path directory) {
        return Files.exists(directory.resolve(".millrace"))
                && Files.notExists(directory.resolve("logs"))
                && Files.notExists(directory.resolve("files"));
    }
}
