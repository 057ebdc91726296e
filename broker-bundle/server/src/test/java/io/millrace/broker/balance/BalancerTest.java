package io.millrace.broker.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PinnedPartitions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancerTest {

    private final ModelCluster cluster = new ModelCluster();

    @ParameterizedTest
    @CsvSource({
        // racks, dead nodes, whether they are healed
        "----,      4,  true",
        "-----,     45, false",
        "-------,   45, true",
        "aabbbcccc, 12, false",
        "aabbbcccc, 13, true",
        "abbcc,     1,  true"
    })
    void deadNodesAreHealedUnlessManyOrAWholeRackAreOffline(String racks, String dead, boolean healed) {
        cluster.join(racks).create(30, 3);
        Integer[] nodes = dead.chars().mapToObj(digit -> digit - '0').toArray(Integer[]::new);
        List.of(nodes).forEach(cluster::stop);
        assertThat(cluster.plan()).as("before the time has passed").isFalse();

        cluster.declareDead(nodes);
        cluster.settle();

        assertThat(cluster.replicas().get(nodes[0]) == 0).isEqualTo(healed);
        assertThat(cluster.copies > 0).isEqualTo(healed);
        assertThat(cluster.image.nodes().all()).hasSize(racks.length());
    }

    @Test
    void aPartitionWhoseOnlyCopyIsOfflineKeepsIt() {
        cluster.join("----").create(4, 1).stop(4);
        cluster.declareDead(4);
        assertThat(cluster.plan()).isFalse();
        assertThatThrownBy(() -> ClusterOperations.decommission(cluster.image, 4, Map.of()))
                .hasMessageContaining("topic-0-3 has no leader");
    }

    @Test
    void healingIsCancelledWhenTheNodeIsBackInSyncFirst() {
        cluster.join("----")
                .create(List.of(PartitionState.created(List.of(1, 2, 3))))
                .stop(3);
        cluster.declareDead(3);
        cluster.plan();
        PartitionState moving = cluster.states().getFirst();
        assertThat(moving.adding()).containsExactly(4);

        cluster.start(3);
        cluster.conditions = Conditions.NONE;
        cluster.commit(List.of(new MetadataRecord.PartitionSet(
                cluster.topic(0).id(), 0, moving.withIsr(List.of(1, 2, 3), List.of()))));
        cluster.plan();

        assertThat(cluster.states().getFirst().replicas()).containsExactly(1, 2, 3);
    }

    @Test
    void aMoveWhoseTargetStaysAwayGoesToAnotherNode() {
        cluster.join("-----").create(List.of(PartitionState.created(List.of(1, 2, 3))));
        cluster.commit(ClusterOperations.decommission(cluster.image, 3, Map.of()));
        cluster.plan();
        cluster.stop(4);
        assertThat(cluster.plan()).as("during a restart").isFalse();

        cluster.conditions = new Conditions(false, Set.of(4), Set.of(), Set.of());
        cluster.settle();

        assertThat(cluster.states().getFirst().replicas()).containsExactly(1, 2, 5);
    }

    @Test
    void anOperatorsReassignmentToADeadNodeGetsAnotherTarget() {
        cluster.join("----").create(List.of(PartitionState.created(List.of(1))));
        cluster.commit(List.of(new MetadataRecord.PartitionSet(
                cluster.topic(0).id(), 0, Reassignment.begin(cluster.image, cluster.topic(0), 0, List.of(1, 2, 3)))));
        cluster.stop(3);
        cluster.declareDead(3);
        cluster.settle();
        assertThat(cluster.states().getFirst().isr()).containsExactly(1, 2, 4);
    }

    @Test
    void aDecommissionIsRefusedIfItWouldLowerAReplicationFactorOrFillTheDisks() {
        cluster.join("----").create(4, 3);
        cluster.sizes.put(new TopicPartition("topic-0", 0), 100L << 30);
        cluster.image.nodes().live().forEach(node -> cluster.freeBytes.put(node, 50L << 30));
        assertThatThrownBy(() -> ClusterOperations.decommission(cluster.image, 1, cluster.disks()))
                .hasMessageContaining("disk space for topic-0-0");

        cluster.commit(ClusterOperations.decommission(cluster.image, 4, Map.of()));
        assertThatThrownBy(() -> ClusterOperations.decommission(cluster.image, 3, Map.of()))
                .hasMessageContaining("has 3 replicas");
    }

    @Test
    void aNodeIsUnregisteredOnlyOnceItIsNoLongerNeeded() {
        cluster.join("----").create(4, 3);
        cluster.conditions = new Conditions(true, Set.of(), Set.of(), Set.of(4));
        cluster.commit(ClusterOperations.decommission(cluster.image, 4, Map.of()));
        cluster.create(4, 3).settle();
        assertThat(cluster.replicas()).containsEntry(4, 0L);

        cluster.conditions = ModelCluster.DUE;
        cluster.settle();
        assertThat(cluster.replicas()).doesNotContainKey(4);
    }

    @Test
    void cancellingADecommissionOrARebalanceUndoesTheUnfinishedMoves() {
        cluster.join("----").create(8, 3);
        cluster.conditions = Conditions.NONE;
        Map<Integer, Long> before = cluster.replicas();
        cluster.commit(ClusterOperations.decommission(cluster.image, 4, Map.of()));
        cluster.plan();
        cluster.commit(ClusterOperations.cancelDecommission(cluster.image, 4));
        cluster.plan();
        assertThat(cluster.replicas()).isEqualTo(before);

        cluster.join("-").commit(ClusterOperations.rebalance(cluster.image, List.of()));
        cluster.plan();
        assertThat(cluster.states()).anyMatch(Reassignment::isInProgress);
        cluster.commit(ClusterOperations.pauseBalancing(cluster.image));
        cluster.conditions = ModelCluster.DUE;
        cluster.plan();
        cluster.settle();
        assertThat(cluster.replicas()).containsAllEntriesOf(before).containsEntry(5, 0L);
    }

    @Test
    void aNodeInMaintenanceLeadsOnlyWhatNoOtherCanAndGetsItsLeadershipsBack() {
        cluster.join("---").create(9, 3).create(3, 1);
        cluster.commit(ClusterOperations.startMaintenance(cluster.image, 2));
        cluster.commit(PreferredLeaders.drain(cluster.image));
        cluster.commit(PreferredLeaders.next(cluster.image));
        assertThat(cluster.states()).filteredOn(state -> state.leader() == 2).hasSize(1);
        assertThat(cluster.plan()).isFalse();

        cluster.commit(ClusterOperations.endMaintenance(cluster.image, 2));
        cluster.commit(PreferredLeaders.next(cluster.image));
        assertThat(cluster.states()).filteredOn(state -> state.leader() == 2).hasSize(4);
    }

    @Test
    void newPartitionsAreSpreadOverTheRacks() {
        cluster.join("aaabbc").create(30, 3);
        assertThat(cluster.states())
                .allSatisfy(state -> assertThat(cluster.racks(state.replicas())).isEqualTo(3));
    }

    @Test
    void timeMakesAnOfflineNodeAbsentAndThenDeadUnlessItIsInMaintenance() {
        cluster.join("-----").commit(ClusterOperations.startMaintenance(cluster.image, 5));
        cluster.commit(ClusterOperations.decommission(cluster.image, 3, Map.of()));
        cluster.commit(
                List.of(new MetadataRecord.ValueSet("job-places", "count", "1,3".getBytes(StandardCharsets.UTF_8))));
        cluster.stop(4, 5);
        NodeHistory history = new NodeHistory();
        BalancerSettings settings = new BalancerSettings(true, 1_000, 200_000);

        assertThat(history.observe(cluster.image, Set.of(1), settings, 7))
                .isEqualTo(new Conditions(false, Set.of(), Set.of(), Set.of(1, 3)));
        assertThat(history.observe(cluster.image, Set.of(1), settings, 1_007))
                .isEqualTo(new Conditions(true, Set.of(4, 5), Set.of(), Set.of(1, 3)));
        assertThat(history.observe(cluster.image, Set.of(1), settings, 200_007))
                .isEqualTo(new Conditions(true, Set.of(4, 5), Set.of(4), Set.of(1)));
        assertThat(history.observe(cluster.image, Set.of(1), new BalancerSettings(false, 1_000, -1), 200_007))
                .isEqualTo(new Conditions(false, Set.of(4, 5), Set.of(), Set.of(1)));
    }

    @Test
    void anUpgradePinsTheExistingPartitions() {
        cluster.commit(List.of(new MetadataRecord.MetadataVersionSet(MetadataVersion.SCHEMA_VALIDATION)));
        cluster.join("--").create(6, 1);
        for (int node = 1; node <= 2; node++) {
            cluster.commit(List.of(new MetadataRecord.NodeRegistered(
                    node,
                    2 + node,
                    new Uuid(1, node),
                    List.of(),
                    null,
                    List.of(),
                    Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST))));
        }
        assertThatThrownBy(() -> ClusterOperations.startMaintenance(cluster.image, 1))
                .hasMessageContaining("upgrade all nodes first");

        cluster.commit(MetadataVersion.upgrade(cluster.image));

        assertThat(PinnedPartitions.of(cluster.image, cluster.topic(0).id()).cardinality())
                .isEqualTo(6);
    }
}
