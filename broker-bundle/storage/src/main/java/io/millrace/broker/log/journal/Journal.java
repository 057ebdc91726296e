package io.millrace.broker.log.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Makes the new records of many logs durable with one write, where syncing their segments would take a file system
 * transaction each. While one frame is being written, entries collect in the next.
 *
 * <p>The journal is not ready before its first file exists, while both files are full, and after a failure. The
 * caller then syncs the segments instead.
 *
 * <p>{@link #isReady}, {@link #write}, {@link #truncate}, {@link #stopIfRemoved} and {@link #close} are for one thread
 * at a time, the writer. The other methods are thread-safe.
 */
public final class Journal implements AutoCloseable {

    /** The smallest size limit. */
    public static final long MIN_BYTES = 1024 * 1024;

    /** Supplies the batches of an entry. */
    public interface Source {
        /** Fills the buffer and flips it. */
        void readInto(ByteBuffer buffer) throws IOException;
    }

    private enum State {
        /** No file is active yet. */
        NEW,
        OPEN,
        /** Closed, or failed. */
        STOPPED
    }

    private final JournalDirectory directory;
    private final JournalRotation rotation;
    private final int frameBytes;
    /** Guards {@link #collecting}. */
    private final ReentrantLock lock = new ReentrantLock();

    private FrameBuilder collecting;
    private FrameBuilder writing;
    private volatile State state = State.NEW;
    private volatile String failure;

    /**
     * @param maxBytes the limit for its files together, at least {@link #MIN_BYTES}
     * @param background runs one task at a time, and is shut down with the journal
     */
    public Journal(Path logDirectory, long maxBytes, ExecutorService background) throws IOException {
        JournalSize size = new JournalSize(maxBytes);
        this.directory = new JournalDirectory(logDirectory);
        this.rotation = new JournalRotation(directory, size, background);
        this.frameBytes = size.frameBytes();
        this.collecting = new FrameBuilder(frameBytes);
        this.writing = new FrameBuilder(frameBytes);
    }

    /** Returns the size of the largest write. */
    public int frameBytes() {
        return frameBytes;
    }

    /** Returns the failure that stopped the journal. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns whether one frame can be written now, and prepares a file in the background if one is needed. */
    public boolean isReady(int waitingLogs) {
        if (state == State.STOPPED || !rotation.ensureRoom(waitingLogs)) {
            return false;
        }
        state = State.OPEN;
        return true;
    }

    /**
     * Adds whole batches to the next frame. A log's entries must be added in order.
     *
     * @return false if they do not fit, or the journal has never been ready or has stopped
     * @throws IOException if the source fails
     */
    public boolean add(JournaledLog log, long baseOffset, long endOffset, int bytes, Source source) throws IOException {
        lock.lock();
        try {
            return state == State.OPEN && collecting.add(log, baseOffset, endOffset, bytes, source);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes all entries added so far durable. Must follow a successful {@link #isReady}.
     *
     * @throws IOException if the write fails, which stops the journal for good
     */
    public void write() throws IOException {
        swapFrames();
        if (writing.isEmpty()) {
            return;
        }
        try {
            rotation.active().append(writing);
        } catch (IOException | RuntimeException | Error e) {
            // Logs do not add their entries again, so later frames would leave a gap.
            stop("cannot be written: " + e.getMessage());
            throw new IOException(failure, e);
        } finally {
            writing.clear();
        }
    }

    /** Writes to a removed file succeed, but no start can read them. Only the writer gets a reliable answer. */
    public boolean isActiveFileRemoved() {
        return state == State.OPEN && Files.notExists(activeFile());
    }

    /** Stops the journal for good if its active file was removed, and then syncs the logs that depend on the file. */
    public boolean stopIfRemoved() {
        boolean isRemoved = isActiveFileRemoved();
        if (isRemoved) {
            stop("was removed while in use");
        }
        return isRemoved;
    }

    private void stop(String cause) {
        state = State.STOPPED;
        failure = activeFile() + " " + cause;
        rotation.abandon();
    }

    private Path activeFile() {
        return directory.file(rotation.active().number());
    }

    private void swapFrames() {
        lock.lock();
        try {
            FrameBuilder empty = writing;
            writing = collecting;
            collecting = empty;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Durably cancels the log's entries from the offset on. Nothing may be added for the log meanwhile.
     *
     * @return false if the caller must retry. A stopped journal succeeds only once its files are gone
     */
    public boolean truncate(JournaledLog log, long endOffset) throws IOException {
        if (state == State.STOPPED) {
            return directory.list().isEmpty();
        }
        if (!rotation.mayHaveEntries()) {
            return true;
        }
        if (!isReady(1)) {
            return false;
        }
        boolean added = add(log, endOffset, endOffset, 0, ByteBuffer::flip);
        write();
        return added;
    }

    /** Deletes the files, except those that an unsynced log needs. */
    @Override
    public void close() {
        state = State.STOPPED;
        rotation.close();
    }
}
