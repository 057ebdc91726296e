package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.util.List;
import java.util.Random;

/** An operator who makes replicas that are out of sync the leaders of real logs. */
final class UncleanElections {

    private final SimulatedCluster cluster;
    private final RealLogs logs;

    UncleanElections(SimulatedCluster cluster, RealLogs logs) {
        this.cluster = cluster;
        this.logs = logs;
    }

    void start() {
        // An unclean leader has the only copy, so a disk fault would leave the partition offline.
        if (cluster.hasDiskFaults()) {
            return;
        }
        Random random = cluster.random;
        for (int elections = 1 + random.nextInt(3); elections > 0; elections--) {
            cluster.scheduler.schedule(random.nextInt(10_000), () -> elect(random.nextInt(cluster.partitions())));
        }
        electAgainIfOffline();
    }

    /** Waits for a replica that is out of sync. The former leader goes on until it learns of the election. */
    private void elect(int partition) {
        if (laggards(cluster.quorum.latest(), partition).isEmpty()) {
            if (!cluster.isQuiet()) {
                cluster.scheduler.schedule(200, () -> elect(partition));
            }
            return;
        }
        cluster.submit((image, topic) -> laggards(image, partition).stream()
                .limit(1)
                .<MetadataRecord>map(node -> {
                    PartitionState next = image.partition(topic, partition)
                            .withLeader(node, List.of(node), List.of())
                            .withLastKnownElr(List.of());
                    logs.history(partition).electUncleanly(next.leaderEpoch());
                    return new MetadataRecord.PartitionSet(topic.id(), partition, next);
                })
                .toList());
    }

    /** An unclean leader that crashes may leave no replica that the controller trusts. */
    private void electAgainIfOffline() {
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            PartitionState state = cluster.state(partition);
            if (state.presumedComplete().isEmpty() && logs.history(partition).uncleanElections() > 0) {
                elect(partition);
            }
        }
        cluster.scheduler.schedule(1_000, this::electAgainIfOffline);
    }

    private static List<Integer> laggards(ClusterImage image, int partition) {
        PartitionState state = image.partition(SimulatedCluster.topic(image), partition);
        return state.replicas().stream()
                .filter(node -> image.nodes().isLive(node) && !state.isr().contains(node) && node != state.leader())
                .toList();
    }
}
