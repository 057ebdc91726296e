package io.millrace.api.objects;

import io.millrace.api.lock.ProcessLock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * The root of a {@link DirectoryStore}, and the store's own directory in it, which holds locks and unfinished writes.
 * That directory also tells the store from the empty mount point that remains when its file system is unmounted.
 */
final class StoreRoot {

    private static final int LOCKS = 64;
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ABANDONED_AFTER = Duration.ofHours(6);
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private final Path root;
    private final Path own;
    private volatile boolean seen;
    private long nextCleanupMillis;

    StoreRoot(Path root) {
        this.root = root;
        this.own = root.resolve(Keys.RESERVED);
    }

    /** Fails unless a missing file means a missing object. */
    void checkPresent() throws IOException {
        if (Files.isDirectory(own)) {
            seen = true;
        } else if (seen) {
            throw new IOException("the directory has lost its contents; mount its file system again");
        } else if (!Files.isDirectory(root) || !Files.isExecutable(root)) {
            throw new IOException("the directory does not exist or is not accessible; check its path and mount");
        }
    }

    /** Creates a new store, but never one that has vanished. */
    void create() throws IOException {
        if (!seen) {
            createDirectories(own);
        }
        checkPresent();
    }

    /** Returns an unused path for a write in progress. */
    synchronized Path temporary() throws IOException {
        create();
        long now = System.currentTimeMillis();
        if (now >= nextCleanupMillis) {
            deleteTemporariesBefore(now - ABANDONED_AFTER.toMillis());
            nextCleanupMillis = now + ABANDONED_AFTER.toMillis();
        }
        return own.resolve(now + "-" + UUID.randomUUID() + ".tmp");
    }

    /** Goes by the name, because a hard link has the times of its source. A write that still runs only fails. */
    private void deleteTemporariesBefore(long millis) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(own, "*.tmp")) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (name.matches("\\d{1,18}-.*") && Long.parseLong(name, 0, name.indexOf('-'), 10) < millis) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Excludes other threads and processes that change the key. */
    ProcessLock lock(String key) throws IOException {
        Path file = own.resolve(Math.floorMod(key.hashCode(), LOCKS) + ".lock");
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException _) {
            // Lock files stay.
        }
        long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
        while (true) {
            Optional<ProcessLock> lock = ProcessLock.take(file);
            if (lock.isPresent()) {
                return lock.get();
            }
            if (Thread.currentThread().isInterrupted() || System.nanoTime() - deadline > 0) {
                throw new InterruptedIOException(
                        "gave up waiting for " + file + "; look for a hung process that holds it");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(directory.getParent());
            createDirectory(directory);
            sync(directory.getParent());
        }
    }

    static void createDirectory(Path directory) throws IOException {
        try {
            Files.createDirectory(directory, OWNER_ONLY);
        } catch (FileAlreadyExistsException e) {
            if (Files.isRegularFile(directory)) {
                throw new IOException(directory + " is a file, not a directory; choose another path", e);
            }
        }
    }

    static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
