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
    private boolean isPlanned;
    private boolean isOver;

    DiskDamage(RaftSimulation cluster) {
        this.cluster = cluster;
    }

    void start() {
        isPlanned = cluster.random.nextBoolean() && cluster.defect != RaftDefect.LOSS_NOT_TOLD;
        if (isPlanned) {
            cluster.in(cluster.random.nextInt(2_000), this::strike);
        }
    }

    /** If enabled, no whole disk is lost: an election that needs every voter would then wait for an operator. */
    boolean isPlanned() {
        return isPlanned;
    }

    void end() {
        isOver = true;
    }

    private void strike() {
        if (isOver) {
            return;
        }
        SimulatedMember victim = cluster.members.get(cluster.random.nextInt(cluster.members.size()));
        switch (cluster.random.nextInt(3)) {
            case 0 -> backups.put(victim, victim.disk.copy());
            case 1 -> loseEnd(victim, 1);
            default -> loseEnd(victim, 1 + cluster.random.nextInt(12));
        }
        cluster.in(cluster.random.nextInt(600), this::strike);
    }

    private void loseEnd(SimulatedMember victim, int entries) {
        RaftLog log = victim.disk.log(cluster.rules);
        // The only voter waits for its learners for a limited time, so its lost entries may be lost permanently.
        boolean isOnlyVoter = log.members().votes(victim.self.id()) && log.members().voters().size() == 1;
        if (victim.raft() == null || victim.isWriting() || isOnlyVoter || !replaced.isEmpty() || !hasAnotherVoterAll(victim, log)) {
            return;
        }
        victim.crash(false);
        victim.disk.loseEnd(entries, cluster.defect != RaftDefect.CUT_NOT_MARKED);
        cluster.trace(victim, "loses up to %d entries", entries);
        cluster.in(cluster.random.nextInt(500), victim::start);
    }

    private boolean hasAnotherVoterAll(SimulatedMember victim, RaftLog log) {
        return cluster.members.stream().anyMatch(other -> other != victim && log.members().votes(other.self.id())
                && !other.disk.ballot().isIncomplete()
                && other.disk.log(cluster.rules).term(log.last()) == log.lastTerm());
    }

    /** Restores a backup only when the leader can detect it. Otherwise it looks exactly like a lagging member. */
    void arrives(SimulatedMember member, Message message) {
        SimulatedDisk backup = backups.get(member);
        if (isOver || backup == null || member.raft() == null || member.isWriting() || !replaced.isEmpty()
                || !(message instanceof Message.Append append) || append.term() != member.raft().term()
                || cluster.random.nextInt(20) > 0 || append.receipt().matched() <= backup.log(cluster.rules).last()
                || !hasAnotherVoterAll(member, member.disk.log(cluster.rules))) {
            return;
        }
        member.crash(false);
        acknowledged = append.receipt().matched();
        replaced.put(member, member.disk.copy());
        member.disk.restore(backups.remove(member));
        cluster.trace(member, "is restored from a backup");
        member.start();
    }

    void wrote(SimulatedMember member) {
        if (replaced.remove(member) != null && !member.disk.ballot().isIncomplete()
                && member.disk.log(cluster.rules).last() < acknowledged) {
            throw new RaftInvariants.Violation("%s is a full voter without entry %d, which it had", member, acknowledged);
        }
    }

    /** The member restarted before it persisted what the leader reported, so the restore is undone. */
    void restarts(SimulatedMember member) {
        SimulatedDisk disk = replaced.remove(member);
        if (disk != null) {
            member.disk.restore(disk);
        }
    }
}
