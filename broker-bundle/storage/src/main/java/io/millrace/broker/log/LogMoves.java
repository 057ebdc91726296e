package io.millrace.broker.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves of logs between folders, one at a time. Thread-safe. */
final class LogMoves {

    private static final Logger LOG = LoggerFactory.getLogger(LogMoves.class);

    private volatile long bytesPerSecond;
    private final Map<TopicPartition, LogMove> moves = new ConcurrentHashMap<>();
    private final MaintenanceFailures failures = new MaintenanceFailures("move");
    private ExecutorService mover;

    LogMoves(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Those under way go on at that rate. */
    void rate(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** A move of the same log to elsewhere is given up. */
    synchronized void begin(SegmentedLog log, LogDir to) {
        LogMove before = moves.get(log.topicPartition());
        if (before != null && before.to() == to) {
            return;
        }
        cancel(log.topicPartition());
        if (log.dir() == to) {
            return;
        }
        submit(new LogMove(log, to, () -> bytesPerSecond));
    }

    private synchronized void submit(LogMove move) {
        moves.put(move.log().topicPartition(), move);
        try {
            move.persist();
        } catch (IOException e) {
            failed(move, e);
            return;
        }
        if (mover == null) {
            mover = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("log-mover").factory());
        }
        mover.execute(() -> run(move));
    }

    /**
     * Begins anew what a stop cut off.
     *
     * @param log that was being moved, or null if it is in no log folder that works
     */
    void resume(SegmentedLog log, LogLoader.Arriving arriving) {
        Path copy = arriving.copy();
        if (log == null || !log.isOnline()) {
            LOG.warn("{} is an unfinished copy whose original is in no online log directory; it is ignored", copy);
            return;
        }
        if (log.dir() == arriving.to()) {
            LogMove.discard(copy);
            return;
        }
        LOG.info("{}: restarting the interrupted move to {}", arriving.partition(), arriving.to().path());
        cancel(arriving.partition());
        submit(new LogMove(log, arriving.to(), copy, () -> bytesPerSecond));
    }

    private void run(LogMove move) {
        try {
            move.run();
        } catch (CancellationException calledOff) {
            LOG.info("{} stays in {}: its move to {} {}", move.log().topicPartition(), move.log().dir().path(), move.to().path(),
                    move.isStopped() ? "restarts at the next start" : "was cancelled");
        } catch (IOException | RuntimeException e) {
            failed(move, e);
        } finally {
            moves.remove(move.log().topicPartition(), move);
        }
    }

    private void failed(LogMove move, Exception cause) {
        LOG.error("{} stays in {}: cannot move it to {}", move.log().topicPartition(), move.log().dir().path(), move.to().path(), cause);
        fail(move, cause);
        move.log().dir().suspect(cause);
        move.to().suspect(cause);
    }

    /** A move that was cancelled or replaced meanwhile is not reported. */
    private synchronized void fail(LogMove move, Exception cause) {
        if (moves.remove(move.log().topicPartition(), move)) {
            failures.add(move.log(), "the move to " + move.to().path() + " failed; repeat it, or assign the partition to " + move.log().dir().path()
                    + ", where it stays; last error: " + cause);
        }
    }

    List<LogTrouble> troubles() {
        return failures.troubles();
    }

    /** On return the log will not be moved any more. */
    void cancel(TopicPartition partition) {
        failures.clear(partition);
        LogMove move = moves.remove(partition);
        if (move != null) {
            move.cancel();
        }
    }

    /** Those under way to the folder. */
    List<LogMove> to(LogDir dir) {
        return moves.values().stream().filter(move -> move.to() == dir).toList();
    }

    int arrivingAt(LogDir dir) {
        return to(dir).size();
    }

    /** Stops; the thread is not interrupted, since it uses files. */
    void close() {
        ExecutorService running;
        synchronized (this) {
            running = mover;
            moves.values().forEach(LogMove::stop);
        }
        if (running != null) {
            running.shutdown();
            try {
                if (!running.awaitTermination(10, TimeUnit.SECONDS)) {
                    LOG.warn("a move between log directories is still running");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
