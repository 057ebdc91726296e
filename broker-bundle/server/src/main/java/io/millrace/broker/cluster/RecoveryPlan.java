package io.millrace.broker.cluster;

import io.millrace.broker.control.Controller;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The metadata with which a surviving node continues after the majority is lost.
 *
 * @param offline the partitions for which the survivor is not known to have every acknowledged record
 */
public record RecoveryPlan(ClusterImage image, int partitions, List<Offline> offline) {

    /**
     * The lost nodes may have kept running for a while. Any epochs and producer ids that they may have issued are
     * skipped, because clients and the logs of returning nodes still hold them and they must never be reused.
     */
    private static final int SKIPPED_EPOCHS = 100_000;

    private static final long SKIPPED_PRODUCER_IDS = 1L << 32;

    /**
     * @param hasReplica whether the survivor has a replica, which an unclean leader election can make the leader
     * @param complete the nodes that have every acknowledged record
     */
    public record Offline(String partition, boolean hasReplica, List<Integer> complete) {}

    static RecoveryPlan of(ClusterImage last, int survivor) {
        // Fence all nodes at once, including the survivor. Fenced one by one, the survivor would leave each ISR to the
        // lost nodes.
        Controller controller = new Controller(last, 0, LeaseTimes.DEFAULT, 0);
        ClusterImage fenced = last.with(
                controller.fenceExpired(2 * LeaseTimes.DEFAULT.sessionTimeout()).records());
        List<MetadataRecord> skips = new ArrayList<>();
        skips.add(new MetadataRecord.NodeEpochsCounted(fenced.nodes().lastEpoch() + SKIPPED_EPOCHS));
        skips.add(new MetadataRecord.ProducerIdsTaken(fenced.nextProducerId() + SKIPPED_PRODUCER_IDS));
        List<Offline> offline = new ArrayList<>();
        int partitions = 0;
        for (TopicImage topic : fenced.topics().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .toList()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = fenced.partition(topic, index);
                int epoch = Math.addExact(state.leaderEpoch(), SKIPPED_EPOCHS);
                skips.add(new MetadataRecord.PartitionSet(topic.id(), index, state.withLeaderEpoch(epoch)));
                List<Integer> complete = state.presumedComplete();
                if (!complete.contains(survivor)) {
                    offline.add(new Offline(
                            topic.name() + "-" + index, state.replicas().contains(survivor), complete));
                }
            }
            partitions += topic.partitions();
        }
        return new RecoveryPlan(fenced.with(skips), partitions, List.copyOf(offline));
    }
}
