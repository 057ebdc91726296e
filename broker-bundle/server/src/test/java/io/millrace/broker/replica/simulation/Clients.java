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
        toLeader(partition, leading -> leading.produce(record, acksAll));
        if (!stopped) {
            cluster.agenda.in(1 + cluster.random.nextInt(50), this::produce);
        }
    }

    private void consume() {
        int partition = cluster.random.nextInt(cluster.partitions());
        long atLeast = cluster.told(partition).latest();
        toLeader(partition, leading -> {
            OptionalLong latest = cluster.defect == Defect.LATEST_OFFSET_TOO_EARLY ? OptionalLong.of(leading.state().highWatermark())
                    : leading.state().latestOffset();
            if (leading.serves() && latest.isPresent() && !cluster.quorum.wasHandedOver(partition, leading.state().leaderEpoch())) {
                cluster.told(partition).latest(latest.getAsLong(), atLeast, "the leader");
            }
        });
        if (!stopped) {
            cluster.agenda.in(1 + cluster.random.nextInt(60), this::consume);
        }
    }

    private void toLeader(int partition, Consumer<Leading> what) {
        Machine machine = cluster.machines.get(cluster.random.nextInt(cluster.machines.size()));
        if (cluster.random.nextInt(3) > 0 && cluster.state(partition) != null && cluster.state(partition).hasLeader()) {
            machine = cluster.machines.get(cluster.state(partition).leader());
        }
        Machine asked = machine;
        cluster.agenda.in(cluster.random.nextInt(3), () -> asked.run(process -> {
            Leading leading = process.replicas[partition].leading();
            if (leading != null) {
                what.accept(leading);
            }
        }));
    }
}
