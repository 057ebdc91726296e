package io.millrace.broker.replica.simulation;

import java.util.OptionalLong;
import java.util.function.Consumer;

/** Producers and consumers, which trust any node that claims to lead. The offsets that consumers see never decrease. */
final class Clients {

    private final SimulatedCluster cluster;
    private long records;
    private boolean stopped;

    Clients(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        produce();
        consume();
    }

    void stop() {
        stopped = true;
    }

    private void produce() {
        int partition = cluster.random.nextInt(cluster.partitions());
        boolean acksAll = cluster.random.nextInt(4) > 0;
        long record = ++records;
        toLeader(partition, leader -> leader.produce(record, acksAll));
        if (!stopped) {
            cluster.scheduler.schedule(1 + cluster.random.nextInt(50), this::produce);
        }
    }

    private void consume() {
        int partition = cluster.random.nextInt(cluster.partitions());
        long atLeast = cluster.history(partition).latest();
        toLeader(partition, leader -> {
            OptionalLong latest = cluster.defect == Defect.LATEST_OFFSET_TOO_EARLY
                    ? OptionalLong.of(leader.state().highWatermark())
                    : leader.state().latestOffset();
            if (leader.serves()
                    && latest.isPresent()
                    && !cluster.quorum.wasHandedOver(partition, leader.state().leaderEpoch())) {
                cluster.history(partition).latest(latest.getAsLong(), atLeast, "the leader");
            }
        });
        if (!stopped) {
            cluster.scheduler.schedule(1 + cluster.random.nextInt(60), this::consume);
        }
    }

    private void toLeader(int partition, Consumer<SimulatedLeader> action) {
        Machine machine = cluster.machines.get(cluster.random.nextInt(cluster.machines.size()));
        if (cluster.random.nextInt(3) > 0
                && cluster.state(partition) != null
                && cluster.state(partition).hasLeader()) {
            machine = cluster.machines.get(cluster.state(partition).leader());
        }
        Machine target = machine;
        cluster.scheduler.schedule(
                cluster.random.nextInt(3),
                () -> target.run(process -> {
                    SimulatedLeader leader =
                            process.machine.model().replicas[partition].asLeader();
                    if (leader != null) {
                        action.accept(leader);
                    }
                }));
    }
}
