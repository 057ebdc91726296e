package io.millrace.broker.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Selects the logs that a directory's checkpoint visits: those that have changed, and a few of the idle ones that still
 * lack a sync or their final index and snapshot. Any other log costs nothing until it changes.
 *
 * <p>Any thread may call {@link #add}. The other methods are for the housekeeping thread.
 */
final class CheckpointQueue {

    /** The number of checkpoints without an append after which a log is prepared for a shutdown. */
    static final int IDLE_ROUNDS = 60;

    private record LastAppend(long endOffset, long round) {}

    private final Map<TopicPartition, SegmentedLog> logs;
    private final Queue<SegmentedLog> changed = new ConcurrentLinkedQueue<>();
    private final List<SegmentedLog> deferred = new ArrayList<>();
    /** The longest idle log is first, as in the next field. */
    private final Set<SegmentedLog> unsynced = new LinkedHashSet<>();

    private final Map<SegmentedLog, LastAppend> incomplete = new LinkedHashMap<>();
    private long round;
    private boolean hadChanges;

    /** @param logs a live view of the directory's logs */
    CheckpointQueue(Map<TopicPartition, SegmentedLog> logs) {
        this.logs = logs;
    }

    /** The log has changed, or has entered or left the directory. */
    void add(SegmentedLog log) {
        changed.add(log);
    }

    /** Returns whether any log may have changed since the last call. */
    boolean takeHasChanges() {
        boolean hasChanges = hadChanges || !changed.isEmpty();
        hadChanges = false;
        return hasChanges;
    }

    /** Starts a checkpoint, and returns its logs. Each must be passed to {@link #visited} or {@link #defer}. */
    List<SegmentedLog> nextRound(int maxSynced, int maxCompleted) {
        round++;
        Set<SegmentedLog> due = new LinkedHashSet<>(deferred);
        deferred.clear();
        // A busy log returns to the queue at once.
        for (int left = changed.size(); left > 0; left--) {
            SegmentedLog log = changed.remove();
            log.dequeued();
            hadChanges = true;
            due.add(log);
        }
        due.forEach(this::observe);
        List<SegmentedLog> idle = Stream.concat(
                        unsynced.stream().limit(maxSynced),
                        incomplete.keySet().stream().limit(maxCompleted).filter(log -> idleRounds(log) >= IDLE_ROUNDS))
                .toList();
        idle.forEach(this::observe);
        due.addAll(idle);
        return due.stream().filter(incomplete::containsKey).toList();
    }

    private void observe(SegmentedLog log) {
        LastAppend last = incomplete.get(log);
        if (!log.isOnline() || logs.get(log.topicPartition()) != log) {
            forget(log);
        } else if (last == null || last.endOffset != log.endOffset()) {
            forget(log);
            incomplete.put(log, new LastAppend(log.endOffset(), round));
        } else if (isSynced(log)) {
            unsynced.remove(log);
        }
    }

    /** Returns for how many checkpoints nothing was appended to a log of this round. */
    int idleRounds(SegmentedLog log) {
        return (int) Math.min(round - incomplete.get(log).round, Integer.MAX_VALUE);
    }

    /** Whether the time has come to {@link LogCheckpoint#complete} a log of this round. */
    boolean isIdle(SegmentedLog log) {
        return idleRounds(log) >= IDLE_ROUNDS
                && incomplete.get(log).endOffset == log.endOffset()
                && isSynced(log)
                && !log.checkpoint().isComplete();
    }

    /** The checkpoint has done all that was due for the log. */
    void visited(SegmentedLog log) {
        if (!isSynced(log)) {
            unsynced.add(log);
        } else if (log.checkpoint().isComplete()) {
            forget(log);
        } else {
            unsynced.remove(log);
        }
    }

    /** The next checkpoint visits the log first. */
    void defer(SegmentedLog log) {
        deferred.add(log);
    }

    private void forget(SegmentedLog log) {
        unsynced.remove(log);
        incomplete.remove(log);
    }

    private static boolean isSynced(SegmentedLog log) {
        return log.flush().syncedOffset() >= log.endOffset();
    }
}
