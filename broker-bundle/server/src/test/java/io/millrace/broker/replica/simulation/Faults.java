package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Injects faults. Each run uses only some kinds, so that they do not mask each other. */
final class Faults {

    private enum Kind {
        KILL,
        POWER,
        POWER_EVERYWHERE,
        DISK,
        PAUSE,
        SLOW_DISK,
        CUT_ONE_WAY,
        ISOLATE,
        LATE_METADATA,
        DISTURB,
        OTHER_CONTROLLER
    }

    private final SimulatedCluster cluster;
    private final List<Kind> kinds;
    private boolean stopped;

    Faults(SimulatedCluster cluster) {
        this.cluster = cluster;
        Set<Kind> chosen = EnumSet.noneOf(Kind.class);
        for (int kinds = 1 + cluster.random.nextInt(5); kinds > 0; kinds--) {
            chosen.add(Kind.values()[cluster.random.nextInt(Kind.values().length)]);
        }
        this.kinds = new ArrayList<>(chosen);
    }

    void start() {
        cluster.traceAll("faults: %s", kinds);
        next();
    }

    void stop() {
        stopped = true;
    }

    private void next() {
        cluster.scheduler.schedule(50 + cluster.random.nextInt(500), () -> {
            if (!stopped && !kinds.isEmpty()) {
                inject(
                        kinds.get(cluster.random.nextInt(kinds.size())),
                        cluster.machines.get(cluster.random.nextInt(cluster.machines.size())));
                next();
            }
        });
    }

    private void inject(Kind kind, Machine machine) {
        int duration = 50 + cluster.random.nextInt(cluster.random.nextBoolean() ? 400 : 5_000);
        switch (kind) {
            case KILL -> {
                machine.kill();
                cluster.scheduler.schedule(duration, machine::start);
                cluster.mayNoticeDeath(machine);
            }
            case POWER -> {
                machine.losePower();
                cluster.scheduler.schedule(duration, machine::start);
            }
            case POWER_EVERYWHERE ->
                cluster.machines.forEach(each -> {
                    each.losePower();
                    cluster.scheduler.schedule(cluster.random.nextInt(duration), each::start);
                });
            case DISK -> {
                if (mayLoseDisk(machine)) {
                    machine.loseDisk();
                    cluster.scheduler.schedule(duration, machine::start);
                }
            }
            case PAUSE -> {
                machine.pause(duration);
                maybeDelayMetadata(machine, duration);
            }
            case SLOW_DISK -> machine.slowDisk(duration);
            case CUT_ONE_WAY -> cut(machine.id, cluster.random.nextInt(cluster.machines.size()), duration);
            case ISOLATE -> {
                cluster.trace(machine.id, "is isolated for %d ms", duration);
                cluster.machines.forEach(other -> {
                    cut(machine.id, other.id, duration);
                    cut(other.id, machine.id, duration);
                });
                maybeDelayMetadata(machine, duration);
            }
            case LATE_METADATA -> machine.delayMetadata(duration);
            case DISTURB -> {
                cluster.traceAll("messages are dropped, delayed and duplicated for %d ms", duration);
                cluster.network.disturb(cluster.random.nextInt(300), cluster.random.nextInt(300));
                cluster.scheduler.schedule(duration, () -> cluster.network.disturb(0, 0));
            }
            case OTHER_CONTROLLER -> cluster.quorum.elect();
        }
    }

    /** A node that was unreachable may contact the controller before it has caught up on the metadata. */
    private void maybeDelayMetadata(Machine machine, int duration) {
        if (cluster.random.nextInt(4) == 0) {
            machine.delayMetadata(duration + cluster.random.nextInt(2_000));
        }
    }

    private void cut(int from, int to, int duration) {
        if (from != to) {
            cluster.network.cut(from, to, true);
            cluster.scheduler.schedule(duration, () -> cluster.network.cut(from, to, false));
        }
    }

    /**
     * Up to {@code min.insync.replicas} - 1 disks may be lost at a time (KIP-966). Nothing survives the loss of all.
     */
    private boolean mayLoseDisk(Machine machine) {
        // An operator may leave a single replica, or a single one in sync, at any time.
        if (cluster.hasOperator()
                || cluster.hasDiskFaults()
                || cluster.minIsr() < 2
                || cluster.machines.stream().anyMatch(other -> other.hasUnreportedLoss)) {
            return false;
        }
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            PartitionState state = cluster.state(partition);
            if (state.presumedComplete().stream().allMatch(node -> node == machine.id)) {
                return false;
            }
        }
        return true;
    }
}
