package io.millrace.broker.log;

import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints of a log folder: of each of its logs, and the file of recovery points, which says up to where each one need not be looked at by the next
 * start. Thread-safe.
 */
final class LogDirCheckpoint {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirCheckpoint.class);
    /** Idle logs that one checkpoint makes ready for a stop: it costs each a few syncs. */
    private static final int MOST_COMPLETED = 20;
    /** So many logs that got something are synced in their own files, and so many idle ones that have it in the journal. */
    private static final int FEW_SYNCED = 20;
    /** Logs with files to be written beside the segments: those of the others have their turn at the next checkpoint, what was appended must not wait. */
    private static final int MOST_WRITTEN = 50;
    /** One of so many recovery points that changed makes the file be written, and so does one that has waited for so many checkpoints. */
    private static final int MUCH = 10;
    private static final int MOST_OWED = 10;

    private final OffsetCheckpoint file;
    private final CleanerCheckpoint cleaner;
    private final Collection<SegmentedLog> logs;
    private final CheckpointQueue queue;
    private final DiskSpace space;
    private final Consumer<Exception> onFailure;
    /** What the file holds; guarded by this. */
    private Map<TopicPartition, Long> stored = Map.of();
    /** Of {@link #run}'s thread: how many logs the file tells of, and for how many checkpoints it may lack something. */
    private int told = -1;
    private int owed;
    /** Likewise: the partitions whose recovery points have moved since the file was written. */
    private final Set<TopicPartition> moved = new HashSet<>();
    /** A start detects a missing log only if the file lists it, so a new one is listed even if the count is unchanged. */
    private final AtomicBoolean hasNewLogs = new AtomicBoolean();

    /**
     * @param logs      those in the folder, as they come and go
     * @param onFailure told of what the disk did
     */
    LogDirCheckpoint(OffsetCheckpoint file, Collection<SegmentedLog> logs, CheckpointQueue queue, DiskSpace space, Consumer<Exception> onFailure) {
        this.file = file;
        this.cleaner = new CleanerCheckpoint(file.file().getParent());
        this.logs = logs;
        this.queue = queue;
        this.space = space;
        this.onFailure = onFailure;
    }

    CleanerCheckpoint cleaner() {
        return cleaner;
    }

    /** What a start found. */
    synchronized void begin(Map<TopicPartition, Long> points) {
        stored = points;
    }

    /** Brings to disk what was appended, and beside it what makes the next start quick. One thread does it, again and again. */
    void run() {
        run(FEW_SYNCED);
    }

    /** @param fewSynced logs that are synced in their own files rather than journaled */
    void run(int fewSynced) {
        List<SegmentedLog> due = queue.nextRound(fewSynced, MOST_COMPLETED);
        boolean large;
        try {
            large = flush(due, fewSynced);
            store(due);
        } catch (RuntimeException | Error e) {
            due.forEach(queue::defer);
            throw e;
        }
        if (hasNewLogs.getAndSet(false)) {
            told = -1;
        }
        int count = logs.size();
        if (!moved.isEmpty() || count != told) {
            owed++;
            try {
                // A file of many logs is not written for each of them: where it lags behind, the next start reads a little more.
                if (large || count != told || owed > MOST_OWED || moved.size() * MUCH >= count) {
                    write(Map.of());
                    told = count;
                    owed = 0;
                    moved.clear();
                }
            } catch (IOException e) {
                notWritten(file.file(), e);
            }
        }
    }

    private void store(List<SegmentedLog> due) {
        int completed = 0;
        int written = 0;
        for (SegmentedLog log : due) {
            if (written == MOST_WRITTEN) {
                queue.defer(log);
                continue;
            }
            try {
                if (log.flush().syncedOffset() < log.endOffset() && log.checkpoint().isActiveSegmentRemoved()) {
                    // A log that commits through the journal might not be synced, and so not be checked, for hours.
                    log.flush().sync();
                }
                boolean wrote = log.checkpoint().isOwed() && log.checkpoint().store(false);
                wrote |= log.replica().storeManifest();
                written += wrote ? 1 : 0;
                if (completed < MOST_COMPLETED && queue.isIdle(log)) {
                    log.checkpoint().complete();
                    completed++;
                }
                queue.visited(log);
            } catch (IOException | RuntimeException e) {
                queue.defer(log);
                notWritten(log.folder(), e);
            }
            if (hasMoved(log)) {
                moved.add(log.topicPartition());
            }
        }
    }

    /** @return whether there was so much of a log that the next start should not read it again */
    private boolean flush(List<SegmentedLog> due, int fewSynced) {
        List<FlushPlan.Backlog<SegmentedLog>> backlogs = new ArrayList<>();
        for (SegmentedLog log : due) {
            if (log.isOnline() && log.flush().syncedOffset() < log.endOffset()) {
                backlogs.add(new FlushPlan.Backlog<>(log, log.flush().backlog(), queue.idleRounds(log)));
            }
        }
        FlushPlan<SegmentedLog> plan = FlushPlan.of(backlogs, fewSynced);
        plan.synced().forEach(log -> log.flush().sync());
        for (List<SegmentedLog> portion : plan.journaled()) {
            List<Long> ends = portion.stream().map(SegmentedLog::endOffset).toList();
            portion.forEach(log -> log.commits().request());
            for (int i = 0; i < ends.size(); i++) {
                portion.get(i).commits().awaitRequested(ends.get(i));
            }
        }
        return backlogs.stream().anyMatch(backlog -> backlog.bytes() > FlushPlan.FEW_BYTES);
    }

    private synchronized boolean hasMoved(SegmentedLog log) {
        return stored.getOrDefault(log.topicPartition(), 0L) != log.checkpoint().recoveryPoint();
    }

    /** The next start reads the log for it. A full disk was told of once. */
    private void notWritten(Path where, Exception e) {
        if (space.isScarce()) {
            LOG.debug("{}: checkpoint not written, the disk is full: {}", where, e.toString());
            return;
        }
        LOG.warn("{}: cannot write the checkpoint that shortens the next start, will retry: {}", where, e.toString());
        if (e instanceof IOException disk && !DiskSpace.isShortage(disk)) {
            onFailure.accept(disk);
        }
    }

    /** Durable on return. @param arriving recovery points of logs that are about to be here */
    synchronized void write(Map<TopicPartition, Long> arriving) throws IOException {
        Map<TopicPartition, Long> points = new HashMap<>(arriving);
        logs.forEach(log -> points.put(log.topicPartition(), log.checkpoint().recoveryPoint()));
        if (!points.equals(stored)) {
            file.write(points);
            stored = points;
        }
    }

    /** A log is about to be cut there: the file vouches for nothing behind it on return. Its own recovery point is lower already. */
    synchronized void lower(TopicPartition partition, long offset) throws IOException {
        cleaner.lower(partition, offset);
        if (stored.getOrDefault(partition, 0L) > offset) {
            write(Map.of());
        }
    }

    /** After a start. A log that was replaced or has become shorter must not be trusted up to its former recovery point. */
    void lowerAll() {
        try {
            for (SegmentedLog log : logs) {
                lower(log.topicPartition(), log.checkpoint().recoveryPoint());
            }
        } catch (IOException e) {
            notWritten(file.file(), e);
        }
    }

    /** Logs were made. What the file says of deleted ones of the same names would vouch for bytes of theirs that nobody synced. */
    synchronized void begun(List<SegmentedLog> made) throws IOException {
        hasNewLogs.set(true);
        for (SegmentedLog log : made) {
            cleaner.lower(log.topicPartition(), 0);
        }
        if (made.stream().anyMatch(log -> stored.containsKey(log.topicPartition()))) {
            write(Map.of());
        }
    }
}
