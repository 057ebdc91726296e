package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.replica.PartitionAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** One partition on one node: leader, follower, or neither. */
final class Replica {

    /** Small, so that an empty replica needs time to catch up. */
    private static final int MAX_FETCH_RECORDS = 3;

    final NodeProcess process;
    final int partition;
    final SimulatedLog log;
    private final SimulatedCluster cluster;
    private int leaderEpoch = -1;
    /** At first it may have a log from before the start. */
    private boolean isReplica = true;

    private SimulatedLeader asLeader;
    private SimulatedFollower asFollower;
    private boolean isOffline;
    /** Whether this process knows that the log has a corrupt record. */
    private boolean isDamaged;

    private long nextLeaveIsrAt;
    /** Whether another sync was requested while the disk was busy. */
    private boolean syncAgain;
    /** The producers that were still waiting when this node last led. A correct leader has failed them. */
    private List<SimulatedLeader.Producer> staleProducers = List.of();

    Replica(NodeProcess process, int partition) {
        this.process = process;
        this.partition = partition;
        this.cluster = process.cluster;
        this.log = process.machine.model().logs[partition];
        this.isDamaged = log.hasHole() && cluster.defect != Defect.DAMAGE_IGNORED;
    }

    /** Null unless this node leads the partition, as far as it knows. */
    SimulatedLeader asLeader() {
        return asLeader;
    }

    /** Null unless it follows. */
    SimulatedFollower asFollower() {
        return asFollower;
    }

    void applyImage(ClusterImage image) {
        image.topic(SimulatedCluster.TOPIC).ifPresent(topic -> {
            PartitionAssignment next = PartitionAssignment.of(image, topic, partition);
            boolean wasReplica = isReplica;
            isReplica = next.state().replicas().contains(process.machine.id);
            if (!isReplica) {
                leave(wasReplica);
            } else if (next.state().leaderEpoch() != leaderEpoch) {
                changeRole(next);
            } else if (asLeader != null) {
                asLeader.update(next);
            }
        });
    }

    /** A node deletes the log of a partition that is not assigned to it. */
    private void leave(boolean wasReplica) {
        staleProducers = asLeader == null ? staleProducers : asLeader.end();
        asLeader = null;
        asFollower = null;
        leaderEpoch = -1;
        isOffline = false;
        isDamaged = false;
        if (wasReplica) {
            cluster.trace(process.machine.id, "deletes its log of %d", partition);
            log.clear();
            process.machine.model().directory.checkpoint(partition, log);
            cluster.touch(partition);
        }
    }

    private void changeRole(PartitionAssignment next) {
        PartitionState state = next.state();
        leaderEpoch = state.leaderEpoch();
        long known = highWatermark();
        staleProducers = asLeader == null ? staleProducers : asLeader.end();
        asLeader = null;
        asFollower = null;
        int self = process.machine.id;
        isOffline = !state.hasLeader();
        if (isOffline) {
            journal();
        }
        if (state.leader() == self && next.nodes().isLive(self, process.epoch())) {
            cluster.trace(self, "leads %d in epoch %d from %d on", partition, leaderEpoch, log.endOffset());
            asLeader = new SimulatedLeader(this, next, known);
            if (cluster.defect == Defect.WAITERS_OUTLIVE_LEADERSHIP) {
                staleProducers.forEach(asLeader::waitOn);
            }
        } else if (state.hasLeader()
                && state.leader() != self
                && state.replicas().contains(self)) {
            if (isDamaged && !state.presumedComplete().contains(self)) {
                truncateDamage();
                known = Math.min(known, log.endOffset());
            }
            cluster.trace(
                    self,
                    "follows %d in %d in epoch %d with %d records",
                    state.leader(),
                    partition,
                    leaderEpoch,
                    log.endOffset());
            asFollower = new SimulatedFollower(this, cluster.machines.get(state.leader()), leaderEpoch, known);
        }
        cluster.touch(partition);
    }

    private void truncateDamage() {
        if (log.isCorrupt()) {
            cluster.trace(process.machine.id, "truncates its damaged log of %d to %d", partition, log.corruptOffset());
            truncate(log.corruptOffset(), true);
        }
        isDamaged = false;
    }

    void truncate(long offset, boolean journaled) {
        log.truncate(offset, journaled);
        process.machine.model().directory.checkpoint(partition, log);
    }

    /** Empty unless it knows that the partition has no leader. */
    Optional<ReplicaLogInfo> describe() {
        return isOffline && log.journaledEnd() == log.endOffset()
                ? Optional.of(log.describe(leaderEpoch, isDamaged))
                : Optional.empty();
    }

    private void leaveIsr() {
        int self = process.machine.id;
        if (cluster.defect == Defect.REPAIRED_WHILE_IN_SYNC && asFollower != null) {
            truncateDamage();
            cluster.touch(partition);
            return;
        }
        nextLeaveIsrAt = cluster.scheduler.now() + 500;
        process.sendToController(active -> active.submit(
                controller -> new Decision(
                        Errors.NONE,
                        process != process.machine.process || !isDamaged
                                ? List.of()
                                : DiskFailure.onLogDamage(
                                        controller.image(),
                                        controller
                                                .image()
                                                .topic(SimulatedCluster.TOPIC)
                                                .orElseThrow(),
                                        partition,
                                        self)),
                _ -> {}));
    }

    private long highWatermark() {
        long known = asLeader != null
                ? asLeader.state().highWatermark()
                : asFollower != null ? asFollower.highWatermark() : log.highWatermark();
        log.checkpoint(known);
        return known;
    }

    /**
     * Injects the defect that acknowledges a stale producer once its offset is committed, whichever record is there.
     */
    void acknowledgeStale(long highWatermark) {
        if (cluster.defect == Defect.WAITERS_OUTLIVE_LEADERSHIP) {
            staleProducers.stream()
                    .filter(producer -> producer.offset() <= highWatermark)
                    .forEach(producer ->
                            cluster.history(partition).acknowledged(producer.offset() - 1, producer.record()));
            staleProducers = staleProducers.stream()
                    .filter(producer -> producer.offset() > highWatermark)
                    .toList();
        }
    }

    void tick() {
        if (cluster.random.nextInt(20) == 0) {
            highWatermark();
            process.machine.model().directory.checkpoint(partition, log);
            journal();
            // The scrubber.
            isDamaged = log.isCorrupt() && cluster.defect != Defect.DAMAGE_IGNORED;
        }
        if (isDamaged && leaderEpoch >= 0 && cluster.scheduler.now() >= nextLeaveIsrAt) {
            leaveIsr();
        }
        if (asLeader != null) {
            asLeader.tick();
        } else if (asFollower != null) {
            asFollower.tick();
        }
    }

    /** Writes everything to stable storage. */
    void journal() {
        int started = log.startWriting();
        syncAgain = started < 0;
        if (started >= 0) {
            process.schedule(process.machine.diskDelay(), () -> {
                log.written(started);
                cluster.touch(partition);
                if (syncAgain) {
                    journal();
                }
                if (asLeader != null) {
                    asLeader.journaled();
                } else if (asFollower != null) {
                    asFollower.journaled();
                }
            });
        }
    }

    /** Sends an ISR change to the controller and handles the response. */
    void requestIsrChange(IsrChangeRequest request) {
        process.schedule(500, () -> onIsrChangeResponse(request, Errors.REQUEST_TIMED_OUT));
        IsrChangeRequest unchanged = cluster.defect == Defect.ANY_NODE_EPOCH ? null : request;
        process.sendToController(active -> active.submit(
                controller -> {
                    IsrChangeRequest effective =
                            unchanged != null ? unchanged : DefectInjection.withNodeEpochs(request, controller.image());
                    return controller.alterIsr(
                            cluster.defect == Defect.ANY_PARTITION_EPOCH
                                    ? DefectInjection.withPartitionEpoch(effective, controller.image())
                                    : effective);
                },
                decision -> process.reply(active.process, () -> onIsrChangeResponse(request, decision.error()))));
    }

    private void onIsrChangeResponse(IsrChangeRequest request, Errors error) {
        if (asLeader != null) {
            asLeader.onIsrChangeResponse(request, error);
        }
    }

    /** Returns a few records from that offset on. */
    List<long[]> read(long offset) {
        List<long[]> records = new ArrayList<>();
        for (long at = offset; at < Math.min(log.endOffset(), offset + MAX_FETCH_RECORDS); at++) {
            if (at == log.corruptOffset()) {
                isDamaged = cluster.defect != Defect.DAMAGE_IGNORED;
                break;
            }
            records.add(new long[] {log.record(at), log.epoch(at)});
        }
        return records;
    }
}
