package io.millrace.broker.local;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.LogSlice.AbortedTransaction;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Committed;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.log.ValidBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/** Reads one partition's log in process. */
final class PartitionReader implements LogReader {

    private static final Duration LONGEST_WAIT = Duration.ofDays(365);
    private static final Duration KNOWN_WITHIN = Duration.ofSeconds(10);
    private static final Duration REMOTE_WAIT = Duration.ofMillis(500);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final PartitionLog log;

    PartitionReader(PartitionLog log) {
        this.log = log;
    }

    @Override
    public long startOffset() {
        return log.startOffset();
    }

    @Override
    public long endOffset(Isolation isolation) {
        awaitKnownEnd();
        return isolation == Isolation.READ_COMMITTED ? log.lastStableOffset() : log.highWatermark();
    }

    /** Whoever reads to the end would miss records right after another leader went. It takes as long as the others need to say how far they are. */
    private void awaitKnownEnd() {
        for (long began = System.nanoTime(); !log.knowsEnd() && System.nanoTime() - began < KNOWN_WITHIN.toNanos(); ) {
            LockSupport.parkNanos(this, Duration.ofMillis(2).toNanos());
        }
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        long end = endOffset(isolation);
        if (offset >= end && offset <= log.endOffset() && offset >= log.knownStartOffset()) {
            return new LogSlice(NOTHING, offset, end, List.of());
        }
        long began = System.nanoTime();
        while (true) {
            try {
                return readUninterruptibly(offset, maxBytes, isolation, end);
            } catch (RemoteReadException notAtHand) {
                if (!awaitRetry(notAtHand, REMOTE_WAIT.minusNanos(System.nanoTime() - began))) {
                    return new LogSlice(NOTHING, offset, end, List.of());
                }
            }
        }
    }

    /** The wait is short, so that the caller can notice that it is to stop. */
    private static boolean awaitRetry(RemoteReadException notAtHand, Duration left) {
        try {
            return left.isPositive() && notAtHand.awaitRetry(left);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private LogSlice readUninterruptibly(long offset, int maxBytes, Isolation isolation, long end) {
        // An interrupt during file access closes the file for everybody, and the caller's thread may be interrupted by whoever owns it.
        FutureTask<LogSlice> task = new FutureTask<>(() -> readHere(offset, maxBytes, isolation, end));
        Thread.ofVirtual().name("reader of " + log.topicPartition()).start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException failed) {
            throw failure(failed.getCause(), offset);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private RuntimeException failure(Throwable cause, long offset) {
        return switch (cause) {
            case org.apache.kafka.common.errors.OffsetOutOfRangeException _ -> new OffsetOutOfRangeException(log.topicPartition() + " has offsets "
                    + log.knownStartOffset() + " to " + log.endOffset() + "; out of range: offset " + offset);
            case IOException unreadable -> new UncheckedIOException(log.topicPartition() + " cannot be read", unreadable);
            case RemoteReadException notAtHand -> notAtHand;
            case ApiException offline -> new UncheckedIOException(log.topicPartition() + " cannot be read: " + offline.getMessage(),
                    new IOException(offline.getMessage(), offline));
            case RuntimeException broken -> broken;
            default -> new IllegalStateException(log.topicPartition() + " cannot be read", cause);
        };
    }

    private LogSlice readHere(long offset, int maxBytes, Isolation isolation, long end) throws IOException {
        Committed read = isolation == Isolation.READ_COMMITTED ? log.readCommitted(offset, maxBytes, end, true)
                : new Committed(log.read(offset, maxBytes, end, true), List.of());
        ByteBuffer batches;
        try {
            batches = content(read.records());
        } finally {
            log.release(read.records());
        }
        if (!batches.hasRemaining()) {
            return new LogSlice(NOTHING, offset, end, List.of());
        }
        ValidBatches valid = ValidBatches.of(batches, offset, end);
        if (valid.bytes() == 0) {
            throw ValidBatches.reportCorrupt(log, offset);
        }
        long next = valid.nextOffset();
        List<AbortedTransaction> aborted = read.aborted().stream().filter(one -> one.firstOffset() < next)
                .map(one -> new AbortedTransaction(one.producerId(), one.firstOffset())).toList();
        return new LogSlice(batches.slice(batches.position(), valid.bytes()), next, end, aborted);
    }

    private static ByteBuffer content(Records records) throws IOException {
        return switch (records) {
            case FileRecords file -> {
                ByteBuffer bytes = ByteBuffer.allocate(file.sizeInBytes());
                file.readInto(bytes, 0);
                yield bytes;
            }
            case MemoryRecords memory -> memory.buffer();
            default -> throw new IllegalStateException("cannot read " + records.getClass());
        };
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        if (endOffset(isolation) > offset) {
            return true;
        }
        Thread waiting = Thread.currentThread();
        Runnable wake = () -> LockSupport.unpark(waiting);
        long deadline = System.nanoTime() + (timeout.compareTo(LONGEST_WAIT) < 0 ? timeout : LONGEST_WAIT).toNanos();
        log.addListener(wake);
        try {
            while (endOffset(isolation) <= offset) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                LockSupport.parkNanos(this, left);
                if (Thread.interrupted()) {
                    throw new InterruptedException("waiting for " + log.topicPartition() + " to grow beyond " + offset);
                }
            }
            return true;
        } finally {
            log.removeListener(wake);
        }
    }
}
