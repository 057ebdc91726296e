package io.millrace.broker.quorum;

import java.util.HashMap;
import java.util.Map;

/**
 * Simulates disks that lose data: a truncated file, a flipped bit, a restored backup. The damage stays within the
 * guarantees: another member has the lost entries, and the loss is detectable.
 */
final class DiskDamage {

    private final RaftSimulation cluster;
    private final Map<SimulatedMember, SimulatedDisk> backups = new HashMap<>();
    /** The disks that backups replaced, kept until the member has persisted its reaction to the leader's request. */
    private final Map<SimulatedMember, SimulatedDisk> replaced = new HashMap<>();
    /** The leader's match index for the restored member. */
    private long acknowledged;

    private boolean isEnabled;
    private boolean isStopped;

    DiskDamage(RaftSimulation cluster) {
        this.cluster = cluster;
    }

    void start() {
        isEnabled = cluster.random.nextBoolean() && cluster.defect != RaftDefect.MEMBER_ID_REUSED;
        if (isEnabled) {
            cluster.schedule(cluster.random.nextInt(2_000), this::injectFault);
        }
    }

    /** If enabled, no whole disk is lost: an election that needs every voter would then wait for an operator. */
    boolean isEnabled() {
        return isEnabled;
    }

    void stop() {
        isStopped = true;
    }

    private void injectFault() {
        if (isStopped) {
            return;
        }
        SimulatedMember victim = cluster.members.get(cluster.random.nextInt(cluster.members.size()));
        switch (cluster.random.nextInt(3)) {
            case 0 -> backups.put(victim, victim.disk.copy());
            case 1 -> loseTail(victim, 1);
            default -> loseTail(victim, 1 + cluster.random.nextInt(12));
        }
        cluster.schedule(cluster.random.nextInt(600), this::injectFault);
    }

    private void loseTail(SimulatedMember victim, int entries) {
        RaftLog log = victim.disk.log(cluster.rules);
        // The only voter waits for its learners for a limited time, so its lost entries may be lost permanently.
        boolean isOnlyVoter = log.members().isVoter(victim.self.id())
                && log.members().voters().size() == 1;
        if (victim.raft() == null
                || victim.isWriting()
                || isOnlyVoter
                || !replaced.isEmpty()
                || !anotherVoterHasWholeLog(victim, log)) {
            return;
        }
        victim.crash(false);
        victim.disk.loseTail(entries, cluster.defect != RaftDefect.TRUNCATION_NOT_MARKED);
        cluster.trace(victim, "loses up to %d entries", entries);
        cluster.schedule(cluster.random.nextInt(500), victim::start);
    }

    private boolean anotherVoterHasWholeLog(SimulatedMember victim, RaftLog log) {
        return cluster.members.stream()
                .anyMatch(other -> other != victim
                        && log.members().isVoter(other.self.id())
                        && !other.disk.electionState().isIncomplete()
                        && other.disk.log(cluster.rules).term(log.lastIndex()) == log.lastTerm());
    }

    /** Restores a backup only when the leader can detect it. Otherwise it looks exactly like a lagging member. */
    void beforeDelivery(SimulatedMember member, Message message) {
        SimulatedDisk backup = backups.get(member);
        if (isStopped
                || backup == null
                || member.raft() == null
                || member.isWriting()
                || !replaced.isEmpty()
                || !(message instanceof Message.AppendEntriesRequest append)
                || append.term() != member.raft().term()
                || cluster.random.nextInt(20) > 0
                || append.ackState().matchIndex() <= backup.log(cluster.rules).lastIndex()
                || !anotherVoterHasWholeLog(member, member.disk.log(cluster.rules))) {
            return;
        }
        member.crash(false);
        acknowledged = append.ackState().matchIndex();
        replaced.put(member, member.disk.copy());
        member.disk.restore(backups.remove(member));
        cluster.trace(member, "is restored from a backup");
        member.start();
    }

    void afterWrite(SimulatedMember member) {
        if (replaced.remove(member) != null
                && !member.disk.electionState().isIncomplete()
                && member.disk.log(cluster.rules).lastIndex() < acknowledged) {
            throw new RaftInvariants.Violation(
                    "%s is a full voter without entry %d, which it had", member, acknowledged);
        }
    }

    /** The member restarted before it persisted what the leader reported, so the restore is undone. */
    void onRestart(SimulatedMember member) {
        SimulatedDisk disk = replaced.remove(member);
        if (disk != null) {
            member.disk.restore(disk);
        }
    }
}
