package io.millrace.broker.log.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Linux's {@code sync_file_range}, which the JDK does not offer. */
public final class SyncFileRange {

    private static final Logger LOG = LoggerFactory.getLogger(SyncFileRange.class);
    private static final int O_RDONLY = 0;
    private static final int O_CLOEXEC = 0x80000;
    /** The flags that wait would also consume a write error, which a later fsync must report. */
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    private record Libc(MethodHandle open, MethodHandle syncFileRange, MethodHandle close) {}

    /** Null where the function does not exist or native access is denied. */
    private static final Libc LIBC = link();

    private SyncFileRange() {}

    /**
     * Has the kernel start to write the range's dirty pages, as it may at any time by itself. This makes nothing
     * durable; it leaves less work for the next fsync.
     *
     * @return false if that was not possible, for example because the file has been deleted
     */
    public static boolean startWriteback(Path file, long position, long bytes) {
        if (!file.getFileSystem().equals(FileSystems.getDefault()) || LIBC == null) {
            return false;
        }
        // A channel does not reveal its file descriptor.
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) LIBC.open().invokeExact(arena.allocateFrom(file.toString()), O_RDONLY | O_CLOEXEC);
            if (descriptor < 0) {
                return false;
            }
            int result = (int) LIBC.syncFileRange().invokeExact(descriptor, position, bytes, SYNC_FILE_RANGE_WRITE);
            return (int) LIBC.close().invokeExact(descriptor) == 0 && result == 0;
        } catch (Throwable failure) {
            throw new IllegalStateException("cannot call sync_file_range for " + file, failure);
        }
    }

    private static Libc link() {
        try {
            return new Libc(
                    function(
                            "open",
                            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
                            Linker.Option.firstVariadicArg(2)),
                    function(
                            "sync_file_range",
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)),
                    function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT)));
        } catch (RuntimeException | LinkageError unavailable) {
            LOG.info(
                    "sync_file_range is not available, so commits may wait longer for the disk: {}",
                    unavailable.toString());
            return null;
        }
    }

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static MethodHandle function(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }
}
