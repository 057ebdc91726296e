package io.millrace.broker.log.journal;

import io.millrace.broker.log.journal.FrameReader.Frame;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the file that the journal writes to, and prepares the next one in the background.
 *
 * <pre>
 * created --> standby --> active --> retired: its logs are synced --> deleted, if it has the wrong size
 *                ^                      |                         --> kept for the next start, if a log needs it
 *                +------ recycled ------+
 * </pre>
 *
 * <p>Files lose their content durably and oldest first, so no record outlives the marker that truncated it.
 *
 * <p>Called by one thread at a time, the writer. Any thread may call {@link #active}.
 */
final class JournalRotation implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JournalRotation.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CLOSE_TIMEOUT_SECONDS = 10;
    private static final int GENERATION_STEP = 1 << 29;

    private final JournalDirectory directory;
    private final JournalSize size;
    private final ExecutorService background;
    /** Files with a lower number are from earlier runs. */
    private final long firstNumber;
    /** Null until the first file is needed and created. Does not change during a background task. */
    private volatile JournalFile active;

    /** While this is set, a background task owns the fields below. Otherwise the writer does. */
    private volatile boolean isPreparing;

    private JournalFile standby;
    private long targetBytes;
    private long nextNumber;
    private long lastGeneration;
    private boolean creationFailed;
    private long retryAtNanos;

    JournalRotation(JournalDirectory directory, JournalSize size, ExecutorService background) throws IOException {
        this.directory = directory;
        this.size = size;
        this.background = background;
        NavigableSet<Long> existing = directory.list();
        this.firstNumber = Math.max(JournalDirectory.FIRST_NUMBER, existing.isEmpty() ? 0 : existing.last() + 1);
        this.nextNumber = firstNumber;
        for (long number : existing) {
            if (directory.exists(number)) {
                try (FrameReader reader = new FrameReader(directory.file(number))) {
                    long generation = reader.next().map(Frame::generation).orElse(0L);
                    lastGeneration = Math.max(lastGeneration, generation);
                }
            }
        }
    }

    /** Returns whether the active file has room for a frame, after a rotation if one is due. Does not block. */
    boolean ensureRoom(int waitingLogs) {
        boolean hasRoom = active != null && active.hasRoom(size.frameBytes());
        if (isPreparing) {
            return hasRoom;
        }
        long neededBytes = size.fileBytes(Math.max(waitingLogs, active == null ? 0 : active.logCount()), 0);
        targetBytes = Math.max(targetBytes, neededBytes);
        // Retiring a file syncs all of its logs, so one that is too small goes before many have used it.
        boolean isOutgrown = hasRoom && JournalSize.isTooSmall(active.bytes(), neededBytes);
        if (standby == null) {
            boolean mayTry = !creationFailed || System.nanoTime() - retryAtNanos >= 0;
            if (mayTry && (!hasRoom || isOutgrown || active.isHalfFull())) {
                prepare(this::createStandby);
            }
            return hasRoom;
        }
        if (!hasRoom || (isOutgrown && standby.bytes() > active.bytes())) {
            rotate();
        }
        return true;
    }

    JournalFile active() {
        return active;
    }

    /** Returns whether a recovery might find entries on the disk. */
    boolean mayHaveEntries() throws IOException {
        return active != null || directory.list().lower(firstNumber) != null;
    }

    private void rotate() {
        JournalFile retired = active;
        active = standby;
        standby = null;
        if (retired != null) {
            prepare(() -> retire(retired));
        }
    }

    private void prepare(Runnable task) {
        isPreparing = true;
        background.execute(() -> {
            try {
                task.run();
            } finally {
                isPreparing = false;
            }
        });
    }

    private void createStandby() {
        try {
            long bytes = JournalSize.limitToFreeSpace(targetBytes, directory.usableBytes());
            if (bytes < size.minFileBytes()) {
                throw new IOException("only " + bytes + " bytes of the free disk space are available for the journal");
            }
            standby = JournalFile.create(directory, nextNumber, bytes, nextGeneration());
            nextNumber++;
            creationFailed = false;
        } catch (IOException e) {
            if (!creationFailed) {
                LOG.warn(
                        "cannot create {}; syncing each partition's segment instead for now: {}",
                        directory.file(nextNumber),
                        e.getMessage());
            }
            creationFailed = true;
            retryAtNanos = System.nanoTime() + RETRY_NANOS;
        }
    }

    /** A recycled file still holds producers' bytes. If they could predict a generation, those could pass for a frame. */
    private long nextGeneration() {
        lastGeneration += ThreadLocalRandom.current().nextInt(GENERATION_STEP, 2 * GENERATION_STEP);
        return lastGeneration;
    }

    private void retire(JournalFile file) {
        file.syncLogs();
        try {
            targetBytes = JournalSize.limitToFreeSpace(
                    size.fileBytes(file.logCount(), file.unpaddedBytes()), directory.usableBytes());
            if (!isNeeded(file) && size.isReusable(file.bytes(), targetBytes, active.bytes())) {
                file.reset(nextGeneration());
                standby = file;
                return;
            }
        } catch (IOException e) {
            LOG.warn("cannot reuse {}: {}", directory.file(file.number()), e.toString());
        }
        release(file);
    }

    /** Returns whether a log needs the file's records, or an older file its truncation markers. */
    private boolean isNeeded(JournalFile file) throws IOException {
        if (file.hasUnsyncedRecords()) {
            return true;
        }
        Set<Long> mayBeTruncated = file.hasTruncations() ? directory.list() : Set.of();
        return mayBeTruncated.stream().anyMatch(number -> number != file.number() && number != active.number());
    }

    /** Closes the file, and deletes it unless it is needed. */
    private void release(JournalFile file) {
        file.close();
        try {
            if (isNeeded(file)) {
                LOG.info(
                        "{} is kept until the next start, which may restore records from it",
                        directory.file(file.number()));
            } else {
                directory.delete(file.number());
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot remove {}; the next start will replay it: {}", directory.file(file.number()), e.toString());
        }
    }

    private void releaseAll() {
        if (standby != null) {
            release(standby);
        }
        if (active != null) {
            release(active);
        }
    }

    /** After a failure, syncs the logs and deletes the files in the background. Only {@link #close} may follow. */
    void abandon() {
        background.execute(() -> {
            active.syncLogs();
            releaseAll();
        });
    }

    @Override
    public void close() {
        background.shutdown();
        try {
            if (background.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                releaseAll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
