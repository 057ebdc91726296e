package io.millrace.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class PlacementTest {

    private static final int TOPICS = 5;

    private static ClusterImage nodes(int count) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            records.add(
                    new MetadataRecord.NodeRegistered(id, id, new Uuid(1, id), List.of(), null, List.of(), Map.of()));
            records.add(new MetadataRecord.NodeFenced(id, false));
        }
        return ClusterImage.EMPTY.with(records);
    }

    @Test
    void nodesGetEquallyManyReplicasAndPreferredLeaders() {
        long seed = Seed.get();
        Random random = new Random(seed);
        for (int run = 0; run < 50; run++) {
            int count = 1 + random.nextInt(7);
            ClusterImage image = nodes(count);
            for (int topic = 0; topic < TOPICS; topic++) {
                int factor = 1 + random.nextInt(count);
                List<PartitionState> placed = Placement.place(image, 1 + random.nextInt(20), factor);
                List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicCreated(
                        new Uuid(2, topic), "topic-" + topic, placed.size(), 0, Map.of())));
                for (int partition = 0; partition < placed.size(); partition++) {
                    assertThat(new HashSet<>(placed.get(partition).replicas()))
                            .as("seed %d", seed)
                            .hasSize(factor);
                    records.add(new MetadataRecord.PartitionSet(new Uuid(2, topic), partition, placed.get(partition)));
                }
                assertThat(spread(
                                placed.stream().collect(Collectors.toMap(PartitionState::leader, _ -> 1, Integer::sum)),
                                count))
                        .as("leaders of one topic, seed %d", seed)
                        .isLessThanOrEqualTo(1);
                image = image.with(records);
            }
            Map<Integer, Integer> replicas = new HashMap<>();
            Map<Integer, Integer> preferred = new HashMap<>();
            for (TopicImage topic : image.topics()) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    PartitionState state = image.partition(topic, partition);
                    state.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
                    preferred.merge(state.replicas().getFirst(), 1, Integer::sum);
                }
            }
            assertThat(spread(preferred, count))
                    .as("seed %d: %s", seed, preferred)
                    .isLessThanOrEqualTo(1);
            // Leaders are placed first, regardless of a node's other replicas, so each topic may put a node one replica
            // ahead.
            assertThat(spread(replicas, count))
                    .as("seed %d: %s", seed, replicas)
                    .isLessThanOrEqualTo(TOPICS);
        }
    }

    private static int spread(Map<Integer, Integer> load, int nodes) {
        return Collections.max(load.values()) - (load.size() < nodes ? 0 : Collections.min(load.values()));
    }

    @Test
    void theReplicationFactorCannotExceedTheNumberOfNodes() {
        assertThat(Placement.place(nodes(2), 1, 2)).hasSize(1);
        assertThatThrownBy(() -> Placement.place(nodes(2), 1, 3))
                .isInstanceOf(InvalidReplicationFactorException.class)
                .hasMessageContaining("3")
                .hasMessageContaining("2");
        assertThatThrownBy(() -> Placement.place(nodes(2), 1, 0)).isInstanceOf(InvalidReplicationFactorException.class);
    }

    @Test
    void aFencedNodeGetsReplicasOnlyIfThereAreTooFewLiveNodes() {
        ClusterImage image = nodes(3).with(new MetadataRecord.NodeFenced(1, true));
        for (int factor : List.of(3, Replication.BY_CLUSTER_SIZE)) {
            assertThat(Placement.place(image, 4, factor)).allSatisfy(state -> {
                assertThat(state.replicas()).containsExactlyInAnyOrder(1, 2, 3).startsWith(state.leader());
                assertThat(state.isr()).containsExactlyInAnyOrder(2, 3).contains(state.leader());
            });
        }
        assertThat(Placement.place(image, 4, 2))
                .allSatisfy(state -> assertThat(state.replicas()).containsExactlyInAnyOrder(2, 3));
    }

    @Test
    void topicsWithoutAFactorFollowTheNumberOfNodes() {
        assertThat(Placement.place(nodes(2), 1, Replication.BY_CLUSTER_SIZE)
                        .getFirst()
                        .replicas())
                .hasSize(1);
        assertThat(Placement.place(nodes(3), 1, Replication.BY_CLUSTER_SIZE)
                        .getFirst()
                        .replicas())
                .hasSize(3);
        assertThat(Placement.place(nodes(5), 1, Replication.BY_CLUSTER_SIZE)
                        .getFirst()
                        .replicas())
                .hasSize(3);
    }
}
