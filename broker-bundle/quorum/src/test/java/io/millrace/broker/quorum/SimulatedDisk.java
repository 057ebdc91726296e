package io.millrace.broker.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;

/** The state that survives a member's restart. */
final class SimulatedDisk {

    private ElectionState electionState = ElectionState.NONE;
    private ElectionState previousElectionState = ElectionState.NONE;
    private Snapshot snapshot = Snapshot.NONE;
    private EntryBatch log = EntryBatch.NONE;
    /** Written only occasionally. */
    Map<Uuid, Long> acknowledged = Map.of();

    static SimulatedDisk bootstrapped(Snapshot snapshot) {
        SimulatedDisk disk = new SimulatedDisk();
        disk.electionState = new ElectionState(snapshot.term(), null);
        disk.previousElectionState = disk.electionState;
        disk.snapshot = snapshot;
        disk.log = new EntryBatch(snapshot.index(), snapshot.term(), List.of());
        return disk;
    }

    ElectionState electionState() {
        return electionState;
    }

    RaftLog log(Rules rules) {
        return new RaftLog(snapshot, log, rules);
    }

    void write(Effects effects) {
        write(effects, Integer.MAX_VALUE);
    }

    /** Simulates a power loss during a write: only a prefix of the write survives. */
    void tear(Effects effects, Random random, boolean isTailLeft) {
        int entries =
                effects.entries() == null ? 0 : effects.entries().entries().size();
        int steps = random.nextInt(4 + entries);
        write(effects, steps);
        if (isTailLeft && effects.snapshot() == null && steps > 2 && steps - 3 < entries) {
            loseTail(0, true);
        }
    }

    private void write(Effects effects, int steps) {
        if (steps > 0 && effects.electionState() != null) {
            previousElectionState = electionState;
            electionState = effects.electionState();
        }
        if (steps > 1 && effects.snapshot() != null) {
            snapshot = effects.snapshot();
            if (steps > 2) {
                log = effects.entries();
            }
        } else if (steps > 2 && effects.entries() != null) {
            List<Entry> all = new ArrayList<>(
                    log.entries().subList(0, (int) (effects.entries().prevLogIndex() - log.prevLogIndex())));
            all.addAll(effects.entries()
                    .entries()
                    .subList(0, Math.min(steps - 3, effects.entries().entries().size())));
            log = new EntryBatch(log.prevLogIndex(), log.prevLogTerm(), all);
        }
    }

    SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk();
        copy.restore(this);
        return copy;
    }

    void restore(SimulatedDisk copy) {
        electionState = copy.electionState;
        previousElectionState = copy.previousElectionState;
        snapshot = copy.snapshot;
        log = copy.log;
        acknowledged = copy.acknowledged;
    }

    /**
     * Drops the last entries.
     *
     * @param isDetectable whether a damaged record remains, as after a flipped bit
     */
    void loseTail(int entries, boolean isDetectable) {
        log = new EntryBatch(
                log.prevLogIndex(),
                log.prevLogTerm(),
                log.entries().subList(0, Math.max(0, log.entries().size() - entries)));
        electionState = electionState.withIncomplete(electionState.isIncomplete() || isDetectable);
    }

    /** Simulates a file rename whose directory was not synced. */
    void forgetVote() {
        electionState = previousElectionState;
    }
}
