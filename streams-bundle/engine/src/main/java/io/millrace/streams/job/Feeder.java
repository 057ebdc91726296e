package io.millrace.streams.job;

import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.streams.checkpoint.BatchIdentity;
import io.millrace.streams.checkpoint.TruncationDetector;
import io.millrace.streams.flow.Chunk;
import io.millrace.streams.flow.CommittedRecords;
import io.millrace.streams.flow.InputPartition;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one input partition ahead of its task, on a virtual thread. */
final class Feeder {

    private static final Logger LOG = LoggerFactory.getLogger(Feeder.class);
    /** Below half a G1 region, so that a slice is an ordinary young object. */
    private static final int SLICE_BYTES = 500 * 1024;
    /** With the slice size, what a partition may hold in memory ahead of its task. */
    private static final int SLICES_AHEAD = 2;
    private static final Duration LOOK_UP = Duration.ofMillis(500);

    private static final RuntimeException OUT_OF_MEMORY = new IllegalStateException("the node had no memory left to read the job's input");

    private final TruncationDetector reader;
    private final InputPartition input;
    private final Runnable signal;
    private final BlockingQueue<Chunk> ahead = new ArrayBlockingQueue<>(SLICES_AHEAD);
    /** Where the next read begins; written after the slice before it was queued, so that the worker never sees the position without the slice. */
    private volatile long position;
    /** Of what can be read, as of the last look: the worker is not to wait for a partition that has no leader for a moment. */
    private volatile long end;
    private volatile RuntimeException failure;
    private volatile Thread thread;
    /** Holds until the worker's next delivery, as the other inputs' records are older than that check. Saves a request per record if the leader is remote. */
    private boolean caughtUp;

    Feeder(TruncationDetector reader, InputPartition input, long offset, BooleanSupplier settled, Runnable signal) {
        this.reader = reader;
        this.input = input;
        this.position = offset;
        this.signal = signal;
        input.start(offset, this::isCaughtUp, () -> reader.endOffset(Isolation.READ_COMMITTED), settled);
    }

    void start(String job) {
        thread = Thread.ofVirtual().name(job + "-" + input.topic() + "-" + input.partition()).start(this::run);
    }

    void stop() throws InterruptedException {
        if (thread != null) {
            thread.interrupt();
            thread.join();
        }
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                look();
            }
        } catch (InterruptedException e) {
            // stopped
        } catch (RuntimeException e) {
            failure = e;
            signal.run();
        } catch (OutOfMemoryError e) {
            // Without the cause, which would fail the job for good: any job may have filled the heap.
            failure = OUT_OF_MEMORY;
            signal.run();
        }
    }

    private void look() throws InterruptedException {
        LogSlice slice;
        try {
            // For a partition on another node, waiting costs a fetch of its own.
            if (position >= end && !reader.awaitBeyond(position, Isolation.READ_COMMITTED, LOOK_UP)) {
                return;
            }
            slice = reader.read(position, SLICE_BYTES, Isolation.READ_COMMITTED);
        } catch (OffsetOutOfRangeException e) {
            long start = reader.startOffset();
            if (start <= position) {
                throw e;
            }
            input.onRecordsLost(position, start);
            LOG.warn("{}-{}: offset {} was deleted by retention before the job read it; resuming at offset {}",
                    input.topic(), input.partition(), position, start);
            put(new Chunk(Collections.emptyIterator(), start));
            position = start;
            return;
        }
        end = slice.endOffset();
        if (slice.nextOffset() > position) {
            put(new Chunk(new CommittedRecords(slice), slice.nextOffset()));
            position = slice.nextOffset();
            signal.run();
        } else {
            Thread.sleep(1);
        }
    }

    private void put(Chunk chunk) throws InterruptedException {
        while (!ahead.offer(chunk, LOOK_UP.toMillis(), TimeUnit.MILLISECONDS)) {
            end = reader.endOffset(Isolation.READ_COMMITTED);
        }
    }

    /** Hands what is ready to the task. Called by the worker. @return whether the task skipped records */
    boolean deliver() {
        if (failure != null) {
            throw failure;
        }
        caughtUp = false;
        // Aborted records move the position without a commit, and their batches must not pile up.
        lastBatch();
        long skipped = input.skipped();
        while (input.waitingChunks() < SLICES_AHEAD) {
            Chunk chunk = ahead.poll();
            if (chunk == null) {
                break;
            }
            input.add(chunk);
        }
        return input.skipped() > skipped;
    }

    private boolean isCaughtUp() {
        long read = position;
        caughtUp = caughtUp || ahead.isEmpty() && end <= read && reader.endOffset(Isolation.READ_COMMITTED) <= read;
        return caughtUp;
    }

    /** Returns the last batch before the task's position. Called by the worker. */
    Optional<BatchIdentity> lastBatch() {
        return reader.lastBatchBefore(input.position());
    }

    long lag() {
        return Math.max(0, end - input.position());
    }

    InputPartition input() {
        return input;
    }
}
