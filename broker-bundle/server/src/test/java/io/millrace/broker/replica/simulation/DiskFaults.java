package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.NodeRemoval;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Disks that lose part of their data, and operators who restore or replace them. One disk is affected at a time, often
 * while all nodes are down. The next fault comes only after every replica is intact and in sync again.
 */
final class DiskFaults {

    enum Kind {
        RESTORE,
        SHORT_FILE,
        HOLE,
        FLIPPED_BIT,
        UNREGISTER
    }

    private final SimulatedCluster cluster;
    private final Random random;
    private final Runnable[] backups;
    private Machine affected;
    private boolean stopped;

    DiskFaults(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.backups = new Runnable[cluster.machines.size()];
    }

    void start() {
        cluster.scheduler.schedule(50 + random.nextInt(1_500), () -> {
            if (!stopped) {
                act(cluster.machines.get(random.nextInt(cluster.machines.size())));
                start();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    private void act(Machine machine) {
        if (!isRepaired() || cluster.quorum.latest().nodes().metadataVersion() < MetadataVersion.UNCLEAN_RECOVERY) {
            return;
        }
        if (backups[machine.id] == null || random.nextInt(4) == 0) {
            backUp(machine);
            return;
        }
        affected = machine;
        // The others stop at the same time, a moment before or after, or not at all.
        for (Machine other : cluster.machines) {
            if (other != machine && random.nextInt(4) > 0) {
                cluster.scheduler.schedule(random.nextBoolean() ? 0 : random.nextInt(300), () -> restart(other, 4_000));
            }
        }
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        restart(machine, 1_000);
        damage(machine, kind);
    }

    private void backUp(Machine machine) {
        if (random.nextBoolean()) {
            restart(machine, 200);
        }
        backups[machine.id] = machine.backUp();
    }

    private void restart(Machine machine, int within) {
        if (stopped) {
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> machine.shutDown();
            case 1 -> machine.kill();
            default -> machine.losePower();
        }
        cluster.scheduler.schedule(1 + random.nextInt(within), machine::start);
    }

    private void damage(Machine machine, Kind kind) {
        int partition = random.nextInt(cluster.partitions());
        Optional<Runnable> damage = machine.storage.damage(kind, partition, random);
        cluster.trace(machine.id, "has the disk fault %s (partition %d)", kind, partition);
        machine.hasUnreportedLoss = kind != Kind.FLIPPED_BIT || damage.isEmpty();
        if (kind == Kind.UNREGISTER) {
            machine.loseDisk();
            backups[machine.id] = null;
            unregister(machine, machine.logDir, 10);
        } else {
            damage.orElse(backups[machine.id]).run();
        }
    }

    private void unregister(Machine machine, Object disk, int attempts) {
        int leader = cluster.quorum.leader();
        if (attempts == 0 || !machine.hasUnreportedLoss || machine.logDir != disk) {
            return;
        }
        if (leader >= 0) {
            cluster.machines
                    .get(leader)
                    .run(process -> process.sendToController(active -> active.submit(
                            controller -> {
                                try {
                                    return new Decision(
                                            Errors.NONE,
                                            DefectInjection.unregistered(
                                                    NodeRemoval.of(controller.image(), machine.id),
                                                    machine.id,
                                                    cluster.defect));
                                } catch (ApiException _) {
                                    return new Decision(Errors.NONE, List.of());
                                }
                            },
                            _ -> {})));
        }
        cluster.scheduler.schedule(100, () -> unregister(machine, disk, attempts - 1));
    }

    /** Whether no disk is affected any more. */
    boolean isRepaired() {
        if (cluster.machines.stream().anyMatch(machine -> machine.hasUnreportedLoss)) {
            return false;
        }
        for (int partition = 0; affected != null && partition < cluster.partitions(); partition++) {
            PartitionState state = cluster.state(partition);
            boolean inSync = state.isr().size() == state.replicas().size();
            if (!inSync || state.replicas().contains(affected.id) && affected.storage.isCorrupt(partition)) {
                return false;
            }
        }
        affected = null;
        return true;
    }
}
