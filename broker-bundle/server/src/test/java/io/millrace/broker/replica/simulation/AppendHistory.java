package io.millrace.broker.replica.simulation;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.PartitionState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Everything that was ever appended to one partition, on any node. */
final class AppendHistory {

    private record End(int leaderEpoch, long nextOffset) {}

    private final Map<End, AppendedBatch> batches = new HashMap<>();
    /** The replicas that have been in the ISR since the last unclean election. */
    private final Set<Integer> followed = new HashSet<>();
    /** The offsets that a leader had compacted when a follower copied them. */
    private final Set<Long> skippedInCopies = new HashSet<>();
    /** The last batch that was acknowledged; null if there is none. */
    private AppendedBatch acknowledged;

    private long deletedBefore;
    private boolean hasInterruptedRepair;
    private int uncleanElections;
    /** The leader epoch of the last unclean election. */
    private int uncleanEpoch;

    void appended(AppendedBatch batch) {
        if (batches.put(new End(batch.leaderEpoch, batch.nextOffset), batch) != null) {
            throw new Violation(batch + " was appended twice");
        }
    }

    /** Returns null if no such batch was appended. */
    AppendedBatch find(int leaderEpoch, long nextOffset) {
        return batches.get(new End(leaderEpoch, nextOffset));
    }

    /** Returns the batch with which a complete log ends, even if it is deleted; null if the log is new. */
    AppendedBatch last(PartitionLog log) {
        long end = log.endOffset();
        if (log.startOffset() < end || (log.config().tiered() && find(log.epochAt(end - 1), end) != null)) {
            return Optional.ofNullable(find(log.epochAt(end - 1), end))
                    .orElseThrow(() -> new Violation(
                            log.topicPartition() + " ends at offset " + end + ", where no batch of its epoch ended"));
        }
        // A log whose records are all deleted may have forgotten their leader epochs, and may end inside a batch.
        return batches.values().stream()
                .filter(batch -> batch.baseOffset < end
                        && batch.nextOffset >= end
                        && (acknowledged == null || batch.follows(acknowledged)))
                .max(Comparator.comparingInt(batch -> batch.leaderEpoch))
                .orElse(null);
    }

    /** What earlier leaders acknowledge may be lost. */
    void electUncleanly(int leaderEpoch) {
        uncleanElections += leaderEpoch > uncleanEpoch ? 1 : 0;
        uncleanEpoch = leaderEpoch;
        acknowledged = null;
    }

    /**
     * After an unclean election, the controller's recovery may choose a longer log that has never followed that leader.
     * This counts as another unclean election, but must keep what is acknowledged.
     */
    void observe(PartitionState state) {
        if (uncleanElections == 0) {
            return;
        }
        if (state.leaderEpoch() <= uncleanEpoch) {
            followed.clear();
        } else if (state.hasLeader() && !followed.contains(state.leader())) {
            uncleanElections++;
        }
        followed.addAll(state.isr());
        followed.addAll(state.elr());
    }

    void copiedWithout(Set<Long> offsets) {
        skippedInCopies.addAll(offsets);
    }

    void interruptRepair() {
        hasInterruptedRepair = true;
    }

    /** Whether a replica can lack the record without knowing, as "Unclean elections" in the manual describes. */
    boolean mayBeMissedUnnoticed(long offset) {
        return hasInterruptedRepair || skippedInCopies.contains(offset);
    }

    /** Whether the key has a later record that an unclean election has taken from the path, or whose marker it may have. */
    boolean hasLostSuccessor(AppendedBatch batch, int key, AppendedBatch last) {
        return uncleanElections > 0
                && batches.values().stream()
                        .anyMatch(other -> other.content.entries().stream().anyMatch(entry -> entry.key() == key)
                                && other.follows(batch)
                                && (other.transaction != null || !last.follows(other)));
    }

    int uncleanElections() {
        return uncleanElections;
    }

    void acknowledge(AppendedBatch batch, int byLeaderEpoch) {
        if (byLeaderEpoch < uncleanEpoch) {
            return;
        }
        if (acknowledged == null || batch.follows(acknowledged)) {
            acknowledged = batch;
        } else if (!acknowledged.follows(batch)) {
            throw new Violation(
                    "both " + acknowledged + " and " + batch + " are acknowledged, but no log can have both");
        }
    }

    Optional<AppendedBatch> lastAcknowledged() {
        return Optional.ofNullable(acknowledged);
    }

    void deleteBefore(long offset) {
        deletedBefore = Math.max(deletedBefore, offset);
    }

    /** Returns the highest offset that DeleteRecords has asked for. */
    long deletedBefore() {
        return deletedBefore;
    }
}
