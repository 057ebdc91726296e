package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.replica.Assigned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** One partition on one node: leader, follower, or neither. */
final class Replica {

    /** Small, so that an empty replica needs time to catch up. */
    private static final int RECORDS_AT_ONCE = 3;

    final Process process;
    final int partition;
    final SimulatedLog log;
    private final SimulatedCluster cluster;
    private int leaderEpoch = -1;
    /** At first it may have a log from before the start. */
    private boolean isReplica = true;
    private Leading leading;
    private Following following;
    private boolean isOffline;
    /** Whether this process knows that the log has a corrupt record. */
    private boolean isDamaged;
    private long withdrawAt;
    /** Whether another sync was requested while the disk was busy. */
    private boolean again;
    /** The producers that were still waiting when this node last led. A correct leader has failed them. */
    private List<Leading.Producer> left = List.of();

    Replica(Process process, int partition) {
        this.process = process;
        this.partition = partition;
        this.cluster = process.cluster;
        this.log = process.machine.logs[partition];
        this.isDamaged = log.hasHole() && cluster.defect != Defect.DAMAGE_IGNORED;
    }

    /** Null unless this node leads the partition, as far as it knows. */
    Leading leading() {
        return leading;
    }

    /** Null unless it follows. */
    Following following() {
        return following;
    }

    void follow(ClusterImage image) {
        image.topic(SimulatedCluster.TOPIC).ifPresent(topic -> {
            Assigned next = Assigned.of(image, topic, partition);
            boolean wasReplica = isReplica;
            isReplica = next.state().replicas().contains(process.machine.id);
            if (!isReplica) {
                leave(wasReplica);
            } else if (next.state().leaderEpoch() != leaderEpoch) {
                become(next);
            } else if (leading != null) {
                leading.follow(next);
            }
        });
    }

    /** A node deletes the log of a partition that is not assigned to it. */
    private void leave(boolean wasReplica) {
        left = leading == null ? left : leading.end();
        leading = null;
        following = null;
        leaderEpoch = -1;
        isOffline = false;
        isDamaged = false;
        if (wasReplica) {
            cluster.trace(process.machine.id, "deletes its log of %d", partition);
            log.clear();
            process.machine.directory.checkpoint(partition, log);
            cluster.touch(partition);
        }
    }

    private void become(Assigned next) {
        PartitionState state = next.state();
        leaderEpoch = state.leaderEpoch();
        long known = highWatermark();
        left = leading == null ? left : leading.end();
        leading = null;
        following = null;
        int self = process.machine.id;
        isOffline = !state.hasLeader();
        if (isOffline) {
            journal();
        }
        if (state.leader() == self && next.nodes().isLive(self, process.epoch())) {
            cluster.trace(self, "leads %d in epoch %d from %d on", partition, leaderEpoch, log.endOffset());
            leading = new Leading(this, next, known);
            if (cluster.defect == Defect.WAITERS_OUTLIVE_LEADERSHIP) {
                left.forEach(leading::waitOn);
            }
        } else if (state.hasLeader() && state.leader() != self && state.replicas().contains(self)) {
            if (isDamaged && !state.presumedComplete().contains(self)) {
                truncateDamage();
                known = Math.min(known, log.endOffset());
            }
            cluster.trace(self, "follows %d in %d in epoch %d with %d records", state.leader(), partition, leaderEpoch, log.endOffset());
            following = new Following(this, cluster.machines.get(state.leader()), leaderEpoch, known);
        }
        cluster.touch(partition);
    }

    private void truncateDamage() {
        if (log.isCorrupt()) {
            cluster.trace(process.machine.id, "truncates its damaged log of %d to %d", partition, log.corruptOffset());
            cut(log.corruptOffset(), true);
        }
        isDamaged = false;
    }

    void cut(long offset, boolean marked) {
        log.cut(offset, marked);
        process.machine.directory.checkpoint(partition, log);
    }

    /** Empty unless it knows that the partition has no leader. */
    Optional<ReplicaLogInfo> describe() {
        return isOffline && log.journaledEnd() == log.endOffset() ? Optional.of(log.describe(leaderEpoch, isDamaged)) : Optional.empty();
    }

    private void withdraw() {
        int self = process.machine.id;
        if (cluster.defect == Defect.REPAIRED_WHILE_IN_SYNC && following != null) {
            truncateDamage();
            cluster.touch(partition);
            return;
        }
        withdrawAt = cluster.agenda.now() + 500;
        process.ask(there -> there.ask(controller -> new Decision(Errors.NONE, process != process.machine.process || !isDamaged ? List.of()
                : DiskFailure.onLogDamage(controller.image(), controller.image().topic(SimulatedCluster.TOPIC).orElseThrow(), partition, self)), _ -> { }));
    }

    private long highWatermark() {
        long known = leading != null ? leading.state().highWatermark() : following != null ? following.highWatermark() : log.highWatermark();
        log.checkpoint(known);
        return known;
    }

    /**
     * Injects the defect that acknowledges a stale producer once its offset is committed, whichever record is there.
     */
    void tellLeft(long highWatermark) {
        if (cluster.defect == Defect.WAITERS_OUTLIVE_LEADERSHIP) {
            left.stream().filter(producer -> producer.offset() <= highWatermark)
                    .forEach(producer -> cluster.told(partition).acknowledged(producer.offset() - 1, producer.record()));
            left = left.stream().filter(producer -> producer.offset() > highWatermark).toList();
        }
    }

    void tick() {
        if (cluster.random.nextInt(20) == 0) {
            highWatermark();
            process.machine.directory.checkpoint(partition, log);
            journal();
            // The scrubber.
            isDamaged = log.isCorrupt() && cluster.defect != Defect.DAMAGE_IGNORED;
        }
        if (isDamaged && leaderEpoch >= 0 && cluster.agenda.now() >= withdrawAt) {
            withdraw();
        }
        if (leading != null) {
            leading.tick();
        } else if (following != null) {
            following.tick();
        }
    }

    /** Writes everything to stable storage. */
    void journal() {
        int started = log.startWriting();
        again = started < 0;
        if (started >= 0) {
            process.in(process.machine.diskDelay(), () -> {
                log.written(started);
                cluster.touch(partition);
                if (again) {
                    journal();
                }
                if (leading != null) {
                    leading.journaled();
                } else if (following != null) {
                    following.journaled();
                }
            });
        }
    }

    /** Sends an ISR change to the controller and handles the response. */
    void ask(IsrChangeRequest wish) {
        process.in(500, () -> answered(wish, Errors.REQUEST_TIMED_OUT));
        IsrChangeRequest asked = cluster.defect == Defect.ANY_NODE_EPOCH ? null : wish;
        process.ask(there -> there.ask(controller -> {
            IsrChangeRequest now = asked != null ? asked : Wrong.withNodeEpochs(wish, controller.image());
            return controller.alterIsr(cluster.defect == Defect.ANY_PARTITION_EPOCH ? Wrong.withPartitionEpoch(now, controller.image()) : now);
        }, decision -> process.reply(there.process, () -> answered(wish, decision.error()))));
    }

    private void answered(IsrChangeRequest wish, Errors error) {
        if (leading != null) {
            leading.answered(wish, error);
        }
    }

    /** Returns a few records from that offset on. */
    List<long[]> read(long offset) {
        List<long[]> records = new ArrayList<>();
        for (long at = offset; at < Math.min(log.endOffset(), offset + RECORDS_AT_ONCE); at++) {
            if (at == log.corruptOffset()) {
                isDamaged = cluster.defect != Defect.DAMAGE_IGNORED;
                break;
            }
            records.add(new long[] {log.record(at), log.epoch(at)});
        }
        return records;
    }
}
