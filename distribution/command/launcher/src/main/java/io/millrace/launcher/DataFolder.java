package io.millrace.launcher;

import io.millrace.api.lock.ProcessLock;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;

/**
 * A data folder that this process has for itself: it holds a lock on {@code run/lock}, which the system lets go when the process ends, however
 * it ends.
 */
final class DataFolder implements AutoCloseable {

    /** Below this nothing useful can be stored by a node that begins. One that has something serves it, however full the disk is. */
    private static final long LEAST_FREE_BYTES = 16L << 20;

    private static final int LOCK_TRIES = 5;
    private static final long LOCK_PAUSE_NANOS = 20_000_000L;

    private final Path folder;
    private final ProcessLock lock;
    private final FrameworkCache cache;
    private NativeLibraries libraries;

    private DataFolder(Path folder, ProcessLock lock, FrameworkCache cache) {
        this.folder = folder;
        this.lock = lock;
        this.cache = cache;
    }

    static DataFolder claim(Path folder) throws StartFailure {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new StartFailure("data directory " + folder + " is a file; specify another one with --data");
        }
        if (Files.exists(folder.resolve(Instance.RESTORE_MARKER))) {
            throw new StartFailure("data directory " + folder + " has a restore that is still running or was interrupted; wait for it, or empty the directory"
                    + " and restore again");
        }
        try {
            boolean used = Files.isDirectory(folder.resolve("logs"));
            Files.createDirectories(folder.resolve("run"));
            Files.createDirectories(folder.resolve("logs"));
            long free = Files.getFileStore(folder).getUsableSpace();
            if (!used && free < LEAST_FREE_BYTES) {
                throw new StartFailure("data directory " + folder + ": its disk is full (" + (free >> 20) + " MB free, at least "
                        + (LEAST_FREE_BYTES >> 20) + " needed); free some space or specify another directory with --data");
            }
            if (Files.notExists(folder.resolve("broker")) && Files.notExists(folder.resolve("run").resolve("lock"))) {
                // A default that deletes data, such as the history of a SQL source, applies only to directories with this file.
                Files.writeString(folder.resolve("defaults.properties"), "version=1\n");
            }
            ProcessLock lock = lock(folder);
            try {
                FrameworkCache cache = FrameworkCache.in(folder);
                lock.sign();
                // A killed process leaves these behind, and they would be taken for this one's.
                Files.deleteIfExists(instanceFile(folder));
                Files.deleteIfExists(StartingNode.reasonFile(folder));
                return new DataFolder(folder, lock, cache);
            } catch (IOException failed) {
                lock.close();
                throw failed;
            }
        } catch (IOException unusable) {
            throw new StartFailure("cannot write to the data directory " + folder + " (" + unusable.getMessage() + "); make it writable for user "
                    + System.getProperty("user.name") + " or specify another one with --data", unusable);
        }
    }

    private static ProcessLock lock(Path folder) throws IOException, StartFailure {
        Path file = folder.resolve("run").resolve("lock");
        Optional<ProcessLock> lock = ProcessLock.take(file);
        for (int i = 0; i < LOCK_TRIES && lock.isEmpty(); i++) {
            // Whoever asks isHeld has it for a moment.
            LockSupport.parkNanos(LOCK_PAUSE_NANOS);
            lock = ProcessLock.take(file);
        }
        if (lock.isEmpty()) {
            throw new StartFailure("data directory " + folder + " is in use by process " + ProcessLock.owner(file) + "; stop that process or specify another directory with --data");
        }
        return lock.get();
    }

    /** Whether a running process has this folder for itself. */
    static boolean isHeld(Path folder) {
        return ProcessLock.isHeld(folder.resolve("run").resolve("lock"));
    }

    Path framework() {
        return cache.folder();
    }

    /** The framework has cleared its folder. */
    void begun() throws IOException {
        libraries = NativeLibraries.in(cache.folder());
    }

    /** Tells other processes where this one is. */
    void announce(String listen, String http, Path etc) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("pid", Long.toString(ProcessHandle.current().pid()));
        properties.setProperty("listen", listen);
        properties.setProperty("http", http);
        properties.setProperty("etc", etc.toString());
        Path part = folder.resolve("run").resolve("instance.properties.part");
        try (OutputStream file = Files.newOutputStream(part)) {
            properties.store(file, null);
        }
        Files.move(part, instanceFile(folder), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    static Path instanceFile(Path folder) {
        return folder.resolve("run").resolve("instance.properties");
    }

    @Override
    public void close() throws IOException {
        NativeLibraries used = libraries;
        try (lock; cache; used) {
            Files.deleteIfExists(instanceFile(folder));
        }
    }
}
