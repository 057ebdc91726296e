package io.millrace.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Three nodes and one partition, with node 1 as the leader and a minimum ISR of 2. */
class ControllerTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final LeaseTimes TIMES = new LeaseTimes(10, 50, 100);

    private ClusterImage image = ClusterImage.EMPTY.with(records());
    private long index = 20;
    private Controller controller = new Controller(image, index, TIMES, 0);

    private static List<MetadataRecord> records() {
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            records.add(new MetadataRecord.NodeRegistered(
                    id, id, process(id), List.of(), null, List.of(disk(id)), Map.of()));
            records.add(new MetadataRecord.NodeFenced(id, false));
        }
        records.add(new MetadataRecord.TopicCreated(TOPIC, "orders", 1, 0, Map.of("min.insync.replicas", "2")));
        records.add(new MetadataRecord.PartitionSet(TOPIC, 0, PartitionState.created(List.of(1, 2, 3))));
        return records;
    }

    private static Uuid process(int number) {
        return new Uuid(2, number);
    }

    private static Uuid disk(int number) {
        return new Uuid(3, number);
    }

    private Errors commit(Decision decision) {
        image = image.with(decision.records());
        index += decision.records().size();
        controller.onCommit(image, index);
        return decision.error();
    }

    private PartitionState state() {
        return image.partition(image.topic(TOPIC).orElseThrow(), 0);
    }

    private long epoch(int node) {
        return image.nodes().node(node).orElseThrow().epoch();
    }

    private Errors heartbeat(int node, long now) {
        return commit(controller.heartbeat(new Heartbeat(node, epoch(node), index), now));
    }

    private static Registration restarted(
            int node, int process, int disk, long previousEpoch, LogCondition logCondition) {
        return new Registration(
                node, process(process), List.of(), null, List.of(disk(disk)), Map.of(), previousEpoch, logCondition);
    }

    private IsrChangeRequest isrRequest(int partitionEpoch, Integer... isr) {
        Map<Integer, Long> members = new TreeMap<>();
        for (int node : isr) {
            members.put(node, epoch(node));
        }
        return new IsrChangeRequest(
                TOPIC, 0, state().leader(), epoch(state().leader()), state().leaderEpoch(), partitionEpoch, members);
    }

    @Test
    void aNodeWithoutHeartbeatsIsFencedAndLosesItsLeaderships() {
        heartbeat(2, 60);
        heartbeat(3, 60);
        assertThat(controller.nextDeadline()).isEqualTo(100);
        assertThat(controller.fenceExpired(99).records()).isEmpty();
        commit(controller.fenceExpired(100));
        assertThat(image.nodes().live()).containsExactly(2, 3);
        assertThat(state().leader()).isEqualTo(2);
        assertThat(state().leaderEpoch()).isEqualTo(1);
        assertThat(state().isr()).containsExactly(2, 3);
    }

    @Test
    void fencingIsRetriedIfAnotherChangeCommitsFirst() {
        heartbeat(2, 60);
        heartbeat(3, 60);
        assertThat(controller.fenceExpired(100).records())
                .as("records that are never committed")
                .isNotEmpty();
        commit(controller.alterIsr(isrRequest(0, 1, 2)));

        commit(controller.fenceExpired(100));

        assertThat(image.nodes().live()).containsExactly(2, 3);
        assertThat(state().leader()).isEqualTo(2);
        assertThat(controller.fenceExpired(101).records()).isEmpty();
    }

    @Test
    void aNodeUnfencedByThePreviousControllerIsFencedWhenItsLeaseExpires() {
        commit(controller.fenceBroker(1, 1));
        Decision late = controller.heartbeat(new Heartbeat(1, 1, index), 10);
        controller = new Controller(image, index, TIMES, 20);
        commit(late);
        assertThat(controller.fenceExpired(30).records()).isEmpty();
        heartbeat(2, 90);
        heartbeat(3, 90);

        commit(controller.fenceExpired(130));

        assertThat(image.nodes().live()).containsExactly(2, 3);
    }

    /** The node may have missed that its partitions have new leaders. */
    @Test
    void aNodeIsUnfencedOnlyAfterItHasAppliedItsFencing() {
        long before = index;
        commit(controller.fenceBroker(1, 1));
        assertThat(commit(controller.heartbeat(new Heartbeat(1, 1, before), 10)))
                .isEqualTo(Errors.NONE);
        assertThat(image.nodes().isLive(1)).isFalse();
        heartbeat(1, 20);
        assertThat(image.nodes().isLive(1)).isTrue();
        assertThat(state().leader()).as("unfencing does not change the leader").isEqualTo(2);
    }

    /** KIP-966. */
    @Test
    void aReplicaJoinsTheElrWhenTheIsrShrinksBelowTheMinimum() {
        commit(controller.fenceBroker(3, 3));
        commit(controller.fenceBroker(2, 2));
        assertThat(state().isr()).containsExactly(1);
        assertThat(state().elr()).containsExactly(2);
        commit(controller.fenceBroker(1, 1));
        assertThat(state().hasLeader()).isFalse();
        heartbeat(3, 10);
        assertThat(state().hasLeader()).as("node 3 lacks records").isFalse();
        heartbeat(2, 20);
        assertThat(state().leader()).isEqualTo(2);
    }

    @Test
    void aReplicaThatLostItsDiskLeavesTheElr() {
        commit(controller.fenceBroker(3, 3));
        commit(controller.fenceBroker(2, 2));
        commit(controller.fenceBroker(1, 1));
        assertThat(commit(controller.register(restarted(2, 12, 12, -1, LogCondition.DAMAGED), 10)))
                .isEqualTo(Errors.NONE);
        heartbeat(2, 20);
        assertThat(state().hasLeader()).isFalse();
        assertThat(state().elr()).containsExactly(1);
        commit(Decision.accepted(
                UncleanLeaderElection.of(image, image.topic(TOPIC).orElseThrow(), 0, Map.of())));
        assertThat(state().leader()).as("after an unclean leader election").isEqualTo(2);
    }

    @Test
    void aKilledReplicaStillHasTheAcknowledgedRecords() {
        commit(controller.fenceBroker(3, 3));
        commit(controller.fenceBroker(2, 2));
        commit(controller.fenceBroker(1, 1));
        commit(controller.register(restarted(1, 11, 1, 1, LogCondition.UNCLEAN), 10));
        heartbeat(1, 20);
        assertThat(state().leader()).isEqualTo(1);
        assertThat(epoch(1)).isEqualTo(4);
    }

    @Test
    void aDuplicateRegistrationIsRejectedWhileTheFirstProcessHasALease() {
        heartbeat(2, 90);
        heartbeat(3, 90);
        assertThat(commit(controller.register(restarted(1, 11, 11, -1, LogCondition.CLEAN), 99)))
                .isEqualTo(Errors.DUPLICATE_BROKER_REGISTRATION);
        assertThat(commit(controller.register(restarted(1, 11, 11, -1, LogCondition.CLEAN), 100)))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void aNewRegistrationFencesThePreviousBrokerEpoch() {
        heartbeat(2, 5);
        heartbeat(3, 5);
        assertThat(commit(controller.register(restarted(1, 11, 1, 1, LogCondition.CLEAN), 10)))
                .isEqualTo(Errors.NONE);
        assertThat(state().leader()).isEqualTo(2);
        assertThat(commit(controller.heartbeat(new Heartbeat(1, 1, index), 20))).isEqualTo(Errors.STALE_BROKER_EPOCH);
        assertThat(commit(controller.heartbeat(new Heartbeat(9, 1, index), 20)))
                .isEqualTo(Errors.BROKER_ID_NOT_REGISTERED);
    }

    @Test
    void anIsrChangeNeedsTheCurrentBrokerLeaderAndPartitionEpochs() {
        IsrChangeRequest request = isrRequest(0, 1, 2);
        assertThat(commit(controller.alterIsr(request))).isEqualTo(Errors.NONE);
        assertThat(state().isr()).containsExactly(1, 2);
        assertThat(state().partitionEpoch()).isEqualTo(1);
        assertThat(state().leaderEpoch()).isZero();
        assertThat(commit(controller.alterIsr(request))).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(commit(controller.alterIsr(isrRequest(2, 1, 2)))).isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(commit(controller.alterIsr(isrRequest(1, 2, 3))))
                .as("without the leader")
                .isEqualTo(Errors.INVALID_REQUEST);
        IsrChangeRequest withThree = isrRequest(1, 1, 2, 3);
        commit(controller.fenceBroker(3, 3));
        assertThat(commit(controller.alterIsr(withThree))).isEqualTo(Errors.INELIGIBLE_REPLICA);
        commit(controller.fenceBroker(1, 1));
        assertThat(commit(controller.alterIsr(withThree))).isEqualTo(Errors.STALE_BROKER_EPOCH);
        heartbeat(1, 50);
        assertThat(commit(controller.alterIsr(withThree))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(commit(controller.alterIsr(new IsrChangeRequest(new Uuid(9, 9), 0, 1, 1, 0, 0, Map.of()))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aNewControllerGrantsEveryNodeAFullLease() {
        Controller next = new Controller(image, index, TIMES, 1_000);
        assertThat(next.fenceExpired(1_099).records()).isEmpty();
        assertThat(next.fenceExpired(1_100).records())
                .contains(new MetadataRecord.NodeFenced(1, true), new MetadataRecord.NodeFenced(3, true));
    }

    @Test
    void theOnlyReplicaLeadsAgainWhateverItLost() {
        Uuid single = new Uuid(1, 2);
        image = image.with(List.of(
                new MetadataRecord.TopicCreated(single, "single", 1, 0, Map.of()),
                new MetadataRecord.PartitionSet(single, 0, PartitionState.created(List.of(3)))));
        controller = new Controller(image, index, TIMES, 0);
        heartbeat(1, 5);
        heartbeat(2, 5);
        commit(controller.register(restarted(3, 13, 13, 3, LogCondition.DAMAGED), 10));
        TopicImage topic = image.topic(single).orElseThrow();
        assertThat(image.partition(topic, 0).hasLeader()).isFalse();
        heartbeat(3, 20);
        assertThat(image.partition(topic, 0).leader()).isEqualTo(3);
    }
}
