package io.millrace.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StallsTest {

    private final ModelCluster cluster = new ModelCluster().join("----");
    private final Map<Integer, Long> endOffsets = new HashMap<>();
    private Optional<String> error = Optional.empty();
    private boolean isController;
    private long now;

    private final Stalls.LocalState local = new Stalls.LocalState() {
        @Override
        public long endOffset(TopicImage topic, int index) {
            return endOffsets.getOrDefault(index, 0L);
        }

        @Override
        public Optional<String> receiveError(TopicImage topic, int index) {
            return error;
        }

        @Override
        public Optional<String> sendError(TopicImage topic, int index, int follower) {
            return error;
        }

        @Override
        public boolean isController() {
            return isController;
        }

        @Override
        public Map<Integer, DiskUsage> disks() {
            return cluster.disks();
        }

        @Override
        public Optional<String> balancerError() {
            return error;
        }
    };

    private void createWithNode2Behind(int partitions) {
        cluster.create(Collections.nCopies(partitions, PartitionState.created(List.of(1, 2), List.of(1))));
    }

    /** Returns the findings after a further timeout. */
    private List<String> observe(Stalls stalls) {
        now += Stalls.TIMEOUT_MS;
        return stalls.observe(cluster.image, local, now).stream()
                .map(finding -> finding.kind() + " " + finding.name() + ": " + finding.detail())
                .toList();
    }

    private List<String> stallsSeenBy(int node) {
        Stalls stalls = new Stalls(node);
        assertThat(observe(stalls)).isEmpty();
        return observe(stalls);
    }

    @Test
    void theFollowerAndTheLeaderNameTheirLastErrors() {
        createWithNode2Behind(1);
        error = Optional.of("no space");
        assertThat(stallsSeenBy(2))
                .containsExactly(
                        "replica topic-0-0 on node 2: no progress for 20 s: its log ends at offset 0; last error: no space");
        assertThat(stallsSeenBy(1))
                .singleElement()
                .asString()
                .contains("from node 1 to node 2", "last error: no space");
        assertThat(stallsSeenBy(3)).isEmpty();
    }

    @Test
    void replicasThatTakeTurnsAreReportedOnlyWhenNoneAdvances() {
        createWithNode2Behind(2);
        Stalls stalls = new Stalls(2);
        observe(stalls);
        endOffsets.put(0, 10L);
        assertThat(observe(stalls)).isEmpty();
        assertThat(observe(stalls)).hasSize(2).allMatch(finding -> finding.contains("throttle"));
    }

    @Test
    void aReplicaWithoutALogPointsToItsDisk() {
        createWithNode2Behind(1);
        endOffsets.put(0, -1L);
        assertThat(stallsSeenBy(2)).singleElement().asString().endsWith("check the log directories of node 2");
    }

    @Test
    void manyStallsAreSummarized() {
        createWithNode2Behind(100);
        assertThat(stallsSeenBy(2))
                .hasSize(Stalls.MAX_FINDINGS + 1)
                .last()
                .asString()
                .contains("95 more");
    }

    @Test
    void theControllerReportsAMoveToAnOfflineNodeAndTheDecommissionBehindIt() {
        cluster.create(List.of(PartitionState.created(List.of(1, 2))));
        cluster.commit(ClusterOperations.decommission(cluster.image, 2, Map.of()));
        cluster.plan();
        int target = cluster.image.partition(cluster.topic(0), 0).adding().getFirst();
        cluster.stop(target);
        assertThat(stallsSeenBy(1)).isEmpty();
        isController = true;
        assertThat(stallsSeenBy(1))
                .singleElement()
                .asString()
                .contains("move topic-0-0", "offline nodes [" + target + "]", "the decommission of node 2");
    }

    @Test
    void theControllerReportsADecommissionWithoutATarget() {
        cluster.create(List.of(PartitionState.created(List.of(1, 2, 3))));
        cluster.commit(ClusterOperations.decommission(cluster.image, 3, Map.of()));
        cluster.stop(4);
        isController = true;
        assertThat(Stalls.isAnythingPending(cluster.image)).isTrue();
        assertThat(stallsSeenBy(1))
                .singleElement()
                .asString()
                .contains("decommission node 3", "no other active node is left");
    }

    @Test
    void aHealthyClusterHasNothingPending() {
        cluster.create(4, 3);
        isController = true;
        assertThat(Stalls.isAnythingPending(cluster.image)).isFalse();
        assertThat(stallsSeenBy(1)).isEmpty();
    }
}
