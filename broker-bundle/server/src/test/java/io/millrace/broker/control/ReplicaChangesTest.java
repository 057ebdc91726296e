package io.millrace.broker.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.NodeFenced;
import io.millrace.broker.metadata.MetadataRecord.PartitionSet;
import io.millrace.broker.metadata.MetadataRecord.TopicConfigured;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the ISR and ELR stay correct after an operator's changes, on four nodes. */
class ReplicaChangesTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final List<Integer> NONE = List.of();
    private static final int NO_LEADER = PartitionState.NO_LEADER;

    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void register() {
        for (int id = 1; id <= 4; id++) {
            commit(
                    new MetadataRecord.NodeRegistered(id, id, new Uuid(2, id), List.of(), null, List.of(), Map.of()),
                    new NodeFenced(id, false));
        }
    }

    private void commit(MetadataRecord... records) {
        commit(List.of(records));
    }

    private void commit(List<MetadataRecord> records) {
        image = image.with(PartitionInvariants.enforce(image, records));
    }

    private void createTopic(Map<String, String> config, PartitionState state) {
        commit(new MetadataRecord.TopicCreated(TOPIC, "orders", 1, 0, config), new PartitionSet(TOPIC, 0, state));
    }

    private TopicImage topic() {
        return image.topic(TOPIC).orElseThrow();
    }

    private PartitionState state() {
        return image.partition(topic(), 0);
    }

    @Test
    void theLeaderEpochRisesWhenAReplicaIsRemoved() {
        createTopic(Map.of(), PartitionState.created(List.of(1, 2)));
        commit(new PartitionSet(TOPIC, 0, Reassignment.begin(image, topic(), 0, List.of(1))));
        assertThat(state().leaderEpoch()).isZero();
        commit(Reassignment.completed(image));
        assertThat(state().replicas()).containsExactly(1);
        assertThat(state().leaderEpoch()).isEqualTo(1);
    }

    @Test
    void loweringMinIsrOfTheTopicEmptiesTheElr() {
        createTopic(
                Map.of("min.insync.replicas", "2"),
                new PartitionState(List.of(1, 2), NONE, NONE, List.of(1), List.of(2), 1, 0, 0));
        commit(new TopicConfigured(TOPIC, Map.of("min.insync.replicas", "2", "retention.ms", "5")));
        assertThat(state().elr()).containsExactly(2);
        commit(new TopicConfigured(TOPIC, Map.of("min.insync.replicas", "1")));
        assertThat(state().elr()).isEmpty();
    }

    @Test
    void loweringMinIsrOfTheClusterEmptiesTheElr() {
        createTopic(Map.of(), new PartitionState(List.of(1, 2, 3), NONE, NONE, List.of(1), List.of(2), 1, 0, 0));
        commit(new MetadataRecord.ResourceConfigured(
                new ConfigResource(ConfigResource.Type.BROKER, ""), Map.of("min.insync.replicas", "1")));
        assertThat(state().elr()).isEmpty();
    }

    @Test
    void aCancelKeepsTheNewReplicaThatAloneHasAllRecordsUntilTheOriginalHasCaughtUp() {
        createTopic(
                Map.of(),
                new PartitionState(List.of(2, 3, 1), List.of(2, 3), List.of(1), NONE, List.of(2), NO_LEADER, 2, 5));
        commit(new PartitionSet(TOPIC, 0, Reassignment.cancelled(image, topic(), 0)));
        assertThat(state().replicas()).containsExactly(1, 2);
        assertThat(state().elr()).containsExactly(2);

        commit(new PartitionSet(TOPIC, 0, state().withLeader(2, List.of(2), NONE)));
        assertThat(Reassignment.completed(image)).isEmpty();
        commit(new PartitionSet(TOPIC, 0, state().withIsr(List.of(1, 2), NONE)));
        commit(Reassignment.completed(image));
        assertThat(state().replicas()).containsExactly(1);
        assertThat(state().leader()).isEqualTo(1);
    }

    @Test
    void aCancelDropsTheNewReplicasAtOnceIfTheOriginalOneLeads() {
        createTopic(
                Map.of(),
                new PartitionState(List.of(2, 3, 1), List.of(2, 3), List.of(1), List.of(2, 1), NONE, 1, 0, 5));
        PartitionState cancelled = Reassignment.cancelled(image, topic(), 0);
        assertThat(cancelled.replicas()).containsExactly(1);
        assertThat(Reassignment.isInProgress(cancelled)).isFalse();
    }

    @Test
    void theRequestedReplicationFactorOutlivesAnUnregisteredNodeAndIsRestored() {
        createTopic(Map.of(), PartitionState.created(List.of(1, 2, 3), List.of(1, 2)));
        commit(new MetadataRecord.ReplicationFixed(TOPIC), new NodeFenced(3, true), new NodeFenced(4, true));
        commit(NodeRemoval.of(image, 3));
        assertThat(ReplicaReplacement.next(image)).isEmpty();
        assertThat(state().replicas()).containsExactly(1, 2, 3);
        assertThat(Replication.minIsr(image, topic(), state().establishedReplicaCount()))
                .isEqualTo(2);

        commit(new NodeFenced(4, false));
        commit(ReplicaReplacement.next(image));
        assertThat(ReplicaReplacement.next(image)).isEmpty();
        assertThat(Replication.minIsr(image, topic(), state().establishedReplicaCount()))
                .isEqualTo(2);
        commit(new PartitionSet(TOPIC, 0, state().withIsr(List.of(1, 2, 4), NONE)));
        commit(Reassignment.completed(image));
        assertThat(state().replicas()).containsExactlyInAnyOrder(1, 2, 4);
    }

    @Test
    void theLastNodeWithAllRecordsIsNotUnregistered() {
        createTopic(Map.of(), new PartitionState(List.of(2, 1), NONE, NONE, NONE, List.of(2), NO_LEADER, 1, 2));
        commit(new NodeFenced(2, true));
        assertThatThrownBy(() -> NodeRemoval.of(image, 2))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll("orders-0", "millrace cluster elect --unclean");
    }

    @Test
    void aTopicsSettingForUncleanElectionsOverridesTheDefault() {
        createTopic(Map.of(), PartitionState.created(List.of(1, 2)));
        assertThat(UncleanLeaderElection.isEnabled(topic(), false)).isFalse();
        assertThat(UncleanLeaderElection.isEnabled(topic(), true)).isTrue();

        commit(new TopicConfigured(TOPIC, Map.of(UncleanLeaderElection.ENABLE, "false")));
        assertThat(UncleanLeaderElection.isEnabled(topic(), true)).isFalse();
        commit(new TopicConfigured(TOPIC, Map.of(UncleanLeaderElection.ENABLE, "true")));
        assertThat(UncleanLeaderElection.isEnabled(topic(), false)).isTrue();
    }
}
