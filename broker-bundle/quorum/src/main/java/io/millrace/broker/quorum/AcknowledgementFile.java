package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists {@link Raft#acknowledged} across restarts. The file only helps to detect restored backups, and a stale or
 * missing file is never wrong. So it is written in the background without an fsync, and failures are ignored.
 * Thread-safe.
 */
final class AcknowledgementFile {

    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgementFile.class);
    private static final long DELAY_MILLIS = 500;

    private final Path file;
    private volatile Map<Uuid, Long> latest = Map.of();
    /** Guarded by the monitor. */
    private Map<Uuid, Long> written = Map.of();

    private boolean closed;

    AcknowledgementFile(Path directory) {
        this.file = directory.resolve("acknowledged");
    }

    Map<Uuid, Long> read() {
        try {
            byte[] content = Frame.next(ByteBuffer.wrap(Files.readAllBytes(file)));
            return content == null ? Map.of() : Encoding.readIndexes(ByteBuffer.wrap(content));
        } catch (IOException | BufferUnderflowException e) {
            LOG.debug("cannot read {}, ignoring it: {}", file, e.toString());
            return Map.of();
        }
    }

    /** Schedules a write. Called by one thread; does not block. */
    void update(Map<Uuid, Long> indexes) {
        if (!indexes.equals(latest)) {
            latest = Map.copyOf(indexes);
            CompletableFuture.delayedExecutor(DELAY_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(this::write);
        }
    }

    private synchronized void write() {
        Map<Uuid, Long> next = latest;
        if (closed || next.equals(written)) {
            return;
        }
        try {
            Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
            Files.write(
                    temporary,
                    Frame.of(Encoding.bytes(out -> Encoding.write(out, next))).array());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            written = next;
        } catch (IOException e) {
            LOG.debug("cannot write {}: {}", file, e.toString());
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    synchronized void close() {
        write();
        closed = true;
    }
}
