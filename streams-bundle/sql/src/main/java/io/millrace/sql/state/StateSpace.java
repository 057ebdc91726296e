package io.millrace.sql.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heap that all SQL state of a node shares, and the directory for state that exceeds it. Thread-safe. */
public final class StateSpace {

    private static final Logger LOG = LoggerFactory.getLogger(StateSpace.class);

    /** A smaller state stays on the heap, because RocksDB would take more memory than it frees. */
    private static final long SMALL_BYTES = 1 << 20;

    private final Path directory;
    private final long heapBytes;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong directories = new AtomicLong();

    /** Removes what an earlier process has left in the directory. */
    public StateSpace(Path directory, long heapBytes) {
        this.directory = directory;
        this.heapBytes = heapBytes;
        delete(directory);
    }

    /** Accounts for the growth of a state, and returns whether it must move to disk. */
    boolean grow(long growth, long size) {
        return used.addAndGet(growth) > heapBytes && growth > 0 && size > Math.min(SMALL_BYTES, heapBytes);
    }

    long step() {
        return Math.min(64 << 10, heapBytes);
    }

    Path newDirectory() {
        return directory.resolve(Long.toString(directories.incrementAndGet()));
    }

    static void delete(Path directory) {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("cannot delete {}: {}", directory, e.toString());
            }
        }
    }
}
