package io.millrace.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The expected values are those that an Apache Kafka broker reports in the same state. */
class ReplicaCountsTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @Test
    void aLeaderCountsItsUnderReplicatedPartitions() {
        ClusterImage image = image(List.of(
                state(ALL, List.of(), ALL, 1),
                state(ALL, List.of(), List.of(1, 2), 1),
                state(ALL, List.of(), List.of(1), 1),
                // Node 3 is still being added and does not count as missing.
                state(ALL, List.of(3), List.of(1, 2), 1),
                state(List.of(2, 1, 3), List.of(), List.of(2), 2),
                state(List.of(3, 1, 2), List.of(), List.of(2), 2),
                state(List.of(3), List.of(), List.of(3), PartitionState.NO_LEADER)));
        assertThat(ReplicaCounts.of(image, 1)).isEqualTo(new ReplicaCounts(7, 1, 2, 4, 2, 1, 2, 1));
        assertThat(ReplicaCounts.of(image, 2)).isEqualTo(new ReplicaCounts(7, 1, 2, 2, 2, 2, 0, 0));
        assertThat(ReplicaCounts.of(image, 3)).isEqualTo(new ReplicaCounts(7, 1, 2, 0, 0, 0, 0, 0));
    }

    private static ClusterImage image(List<PartitionState> states) {
        ClusterImage image = ClusterImage.EMPTY.with(
                new MetadataRecord.TopicCreated(TOPIC, "orders", states.size(), 0, Map.of("min.insync.replicas", "2")));
        for (int index = 0; index < states.size(); index++) {
            image = image.with(new MetadataRecord.PartitionSet(TOPIC, index, states.get(index)));
        }
        return image;
    }

    private static PartitionState state(List<Integer> replicas, List<Integer> adding, List<Integer> isr, int leader) {
        return new PartitionState(replicas, adding, List.of(), isr, List.of(), leader, 0, 0);
    }
}
