package io.millrace.broker.log.file;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a file after a failed fsync ("fsyncgate"). Linux marks pages as clean when their writeback fails, and reports
 * the error only once. The next process reads them from the page cache, and its fsync succeeds without writing them.
 * Only a direct read shows that the disk lacks them.
 */
public final class FailedWriteback {

    private static final Logger LOG = LoggerFactory.getLogger(FailedWriteback.class);
    private static final int CHUNK_BYTES = 256 * 1024;

    private FailedWriteback() {}

    /**
     * Compares the page cache with the disk, from a position to the end of the file, and writes what differs again.
     * Does nothing on a file system without direct I/O. Nobody may write to the file meanwhile.
     *
     * @return whether anything was written; it is durable after the file's next fsync
     */
    public static boolean repair(Path file, long position) throws IOException {
        long size = Files.size(file);
        if (position >= size || !file.getFileSystem().equals(FileSystems.getDefault())) {
            return false;
        }
        int blockBytes;
        FileChannel disk;
        try {
            blockBytes = Math.toIntExact(Files.getFileStore(file).getBlockSize());
            if (Integer.bitCount(blockBytes) != 1) {
                throw new IOException("no buffer can be aligned to blocks of " + blockBytes + " bytes");
            }
            disk = FileChannel.open(file, READ, ExtendedOpenOption.DIRECT);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("{}: direct I/O is not available, so the page cache is trusted: {}", file, e.toString());
            return false;
        }
        try (disk;
                FileChannel cache = FileChannel.open(file, READ, WRITE);
                Arena arena = Arena.ofConfined()) {
            // A direct read takes whole, aligned blocks. For a heap buffer, the JDK would leak its temporary copy.
            long from = position - position % blockBytes;
            long chunkBytes = Math.ceilDiv(Math.min(CHUNK_BYTES, size - from), blockBytes) * blockBytes;
            ByteBuffer stored = arena.allocate(chunkBytes, blockBytes).asByteBuffer();
            long rewritten = rewriteDifferences(cache, disk, from, size, stored);
            if (rewritten > 0) {
                LOG.warn("{}: wrote {} bytes again, because an earlier write did not reach the disk", file, rewritten);
            }
            return rewritten > 0;
        }
    }

    private static long rewriteDifferences(FileChannel cache, FileChannel disk, long from, long to, ByteBuffer stored)
            throws IOException {
        ByteBuffer cached = ByteBuffer.allocate(stored.capacity());
        long rewritten = 0;
        for (long position = from; position < to; position += cached.capacity()) {
            cached.clear();
            while (cached.hasRemaining() && cache.read(cached, position + cached.position()) >= 0) {
                // Until the chunk is full or the file ends.
            }
            cached.flip();
            if (!tryRead(disk, stored, position) || !stored.equals(cached)) {
                while (cached.hasRemaining()) {
                    rewritten += cache.write(cached, position + cached.position());
                }
            }
        }
        return rewritten;
    }

    /** A sector that could not be written may be unreadable too, until it is written again. */
    private static boolean tryRead(FileChannel disk, ByteBuffer into, long position) {
        try {
            disk.read(into.clear(), position);
            into.flip();
            return true;
        } catch (IOException e) {
            LOG.debug("cannot read byte {} from the disk: {}", position, e.toString());
            return false;
        }
    }
}
