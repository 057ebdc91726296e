package io.millrace.testing.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A disk in memory with the guarantees of POSIX and no more: a file's content is durable after its own fsync, and a name
 * after the fsync of its directory. Code under test uses it through the {@link Path}s of {@link #mount}. Thread-safe.
 */
public final class SimulatedDisk {

    private final LongSupplier clock;
    private DirectoryInode root = new DirectoryInode();
    /** Null while the disk is not mounted. */
    private SimulatedFileSystem mounted;

    private int changesUntilFailure;
    private Runnable onFailure = () -> {};

    /** @param clock gives the modification times, in milliseconds */
    public SimulatedDisk(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns a durable directory, created if necessary. Paths and channels of earlier mounts fail from now on. */
    public synchronized Path mount(String directory) {
        unmount();
        mounted = new SimulatedFileSystem(this);
        if (root.get(directory) == null) {
            root.put(directory, new DirectoryInode());
            root.sync();
        }
        return mounted.getPath("/", directory);
    }

    /** Ends all access, as the death of a process does. Unsynced writes stay in the page cache. */
    public synchronized void unmount() {
        mounted = null;
        changesUntilFailure = 0;
    }

    public synchronized boolean isMounted() {
        return mounted != null;
    }

    /**
     * Unmounts the disk in the middle of whatever makes that many further changes.
     *
     * @param changes 0 cancels the failure
     * @param listener runs inside the last change
     */
    public synchronized void failAfter(int changes, Runnable listener) {
        changesUntilFailure = changes;
        onFailure = listener;
    }

    /** Unmounts the disk, and loses a random part of what is not durable. */
    public synchronized void losePower(RandomGenerator random) {
        unmount();
        root.losePower(random);
    }

    /** Copies the files as they are in the page cache. The copy is durable. */
    public synchronized SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk(clock);
        copy.root = root.copy();
        return copy;
    }

    long now() {
        return clock.getAsLong();
    }

    /** Must be called with the monitor held, as must {@link #changed}. */
    DirectoryInode root(SimulatedFileSystem user) throws IOException {
        if (user != mounted) {
            throw new IOException("Input/output error");
        }
        return root;
    }

    void changed() throws IOException {
        if (changesUntilFailure > 0 && --changesUntilFailure == 0) {
            unmount();
            onFailure.run();
            throw new IOException("Input/output error");
        }
    }
}
