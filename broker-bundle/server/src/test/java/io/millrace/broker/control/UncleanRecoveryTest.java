package io.millrace.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.ReplicaLogInfo.Epoch;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests which replica may lead after restarts. The partition is on nodes 1, 2 and 3, with a minimum ISR of 2. */
class UncleanRecoveryTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Map<String, Short> FEATURES = Map.of(MetadataVersion.FEATURE, MetadataVersion.LATEST);
    private static final LeaseTimes TIMES = new LeaseTimes(10, 50, 100);
    private static final int NO_LEADER = PartitionState.NO_LEADER;

    private ClusterImage image = ClusterImage.EMPTY.with(records());
    private long index = 20;
    private final Controller controller = new Controller(image, index, TIMES, 0);
    private int processes = 100;

    private static List<MetadataRecord> records() {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.MetadataVersionSet(MetadataVersion.LATEST));
        for (int id = 1; id <= 3; id++) {
            records.add(new MetadataRecord.NodeRegistered(
                    id, id, new Uuid(2, id), List.of(), null, List.of(disk(id)), FEATURES));
            records.add(new MetadataRecord.NodeFenced(id, false));
        }
        records.add(new MetadataRecord.TopicCreated(TOPIC, PARTITION.topic(), 1, 0, Map.of()));
        records.add(new MetadataRecord.PartitionSet(TOPIC, 0, PartitionState.created(List.of(1, 2, 3))));
        return records;
    }

    private static Uuid disk(int number) {
        return new Uuid(3, number);
    }

    private Errors commit(Decision decision) {
        commit(decision.records());
        return decision.error();
    }

    private void commit(List<MetadataRecord> records) {
        image = image.with(PartitionInvariants.enforce(image, records));
        controller.onCommit(image, ++index);
    }

    private TopicImage topic() {
        return image.topic(TOPIC).orElseThrow();
    }

    private PartitionState state() {
        return image.partition(topic(), 0);
    }

    private Registration registration(
            int node, int disk, LogCondition logCondition, Uuid previous, Set<TopicPartition> lost) {
        Uuid process = new Uuid(2, ++processes);
        return new Registration(
                node,
                process,
                List.of(),
                null,
                List.of(disk(disk)),
                FEATURES,
                image.nodes().node(node).orElseThrow().epoch(),
                logCondition,
                new StorageReport(Set.of(previous, process), Set.of(PARTITION), lost));
    }

    private Registration registration(int node, LogCondition logCondition) {
        return registration(
                node, node, logCondition, image.nodes().node(node).orElseThrow().incarnation(), Set.of());
    }

    private void start(Registration registration) {
        assertThat(commit(controller.register(registration, 200))).isEqualTo(Errors.NONE);
        int node = registration.node();
        commit(controller.heartbeat(
                new Heartbeat(node, image.nodes().node(node).orElseThrow().epoch(), index), 200));
    }

    private void outage() {
        commit(controller.fenceExpired(100));
    }

    private ReplicaLogInfo log(long end, Epoch... epochs) {
        return new ReplicaLogInfo(
                state().leaderEpoch(),
                end,
                0,
                epochs.length == 0 ? List.of(new Epoch(0, 0)) : List.of(epochs),
                false,
                false);
    }

    private int recovered(Map<Integer, ReplicaLogInfo> logs) {
        return image.with(UncleanRecovery.of(image, topic(), 0, logs))
                .partition(topic(), 0)
                .leader();
    }

    @Test
    void nodesThatRestartTogetherAllStayEligible() {
        assertThat(commit(controller.register(registration(1, LogCondition.UNCLEAN), 10)))
                .isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(commit(controller.register(registration(2, LogCondition.UNCLEAN), 10)))
                .isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(commit(controller.register(registration(3, LogCondition.UNCLEAN), 10)))
                .isEqualTo(Errors.NONE);

        assertThat(state().elr()).containsExactly(1, 2);
        assertThat(state().lastKnownElr()).containsExactly(3);
    }

    @Test
    void aCleanlyStoppedReplicaLeadsAlone() {
        outage();
        start(registration(2, LogCondition.CLEAN));
        assertThat(state().leader()).isEqualTo(2);
    }

    @Test
    void aCrashedReplicaLeadsOnlyAfterASecondLogWasCompared() {
        outage();
        start(registration(1, LogCondition.UNCLEAN));
        assertThat(recovered(Map.of(1, log(50)))).isEqualTo(NO_LEADER);

        start(registration(3, LogCondition.UNCLEAN));
        assertThat(state().hasLeader()).isFalse();
        assertThat(recovered(Map.of(1, log(50), 3, log(100)))).isEqualTo(3);
        assertThat(recovered(Map.of(1, log(100), 3, log(100))))
                .as("the preferred replica wins a tie")
                .isEqualTo(1);
    }

    @Test
    void aCleanShutdownAfterACrashProvesNothing() {
        outage();
        start(registration(1, LogCondition.UNCLEAN));
        commit(controller.fenceBroker(1, image.nodes().node(1).orElseThrow().epoch()));
        start(registration(1, LogCondition.CLEAN));
        assertThat(state().hasLeader()).isFalse();
    }

    @Test
    void withWriteCachingAllEligibleLogsAreCompared() {
        outage();
        start(registration(1, LogCondition.UNCLEAN));
        start(registration(2, LogCondition.UNCLEAN));
        ReplicaLogInfo cached = new ReplicaLogInfo(state().leaderEpoch(), 5, 0, List.of(new Epoch(0, 0)), false, true);
        assertThat(recovered(Map.of(1, cached, 2, cached))).isEqualTo(NO_LEADER);

        start(registration(3, LogCondition.UNCLEAN));
        assertThat(recovered(Map.of(1, cached, 2, cached, 3, log(6)))).isEqualTo(3);
    }

    @Test
    void aLaterEpochLosesAgainstCommittedRecordsThatItLacks() {
        outage();
        start(registration(1, LogCondition.UNCLEAN));
        start(registration(2, LogCondition.UNCLEAN));
        ReplicaLogInfo later = log(6, new Epoch(1, 5), new Epoch(0, 0));
        assertThat(recovered(Map.of(1, log(9), 2, later))).isEqualTo(2);

        ReplicaLogInfo committed =
                new ReplicaLogInfo(state().leaderEpoch(), 9, 9, List.of(new Epoch(0, 0)), false, false);
        assertThat(recovered(Map.of(1, committed, 2, later))).isEqualTo(1);
    }

    @Test
    void logInfoFromAnEarlierLeaderEpochIsIgnored() {
        ReplicaLogInfo early = log(50);
        outage();
        start(registration(1, LogCondition.UNCLEAN));
        start(registration(2, LogCondition.UNCLEAN));
        assertThat(recovered(Map.of(1, early, 2, log(40)))).isEqualTo(NO_LEADER);
    }

    @Test
    void aRestoredOrTruncatedReplicaLeadsOnlyByAnUncleanElectionOfTheLongestLog() {
        outage();
        start(registration(1, 1, LogCondition.CLEAN, new Uuid(9, 9), Set.of()));
        start(registration(2, 2, LogCondition.CLEAN, new Uuid(2, 2), Set.of(PARTITION)));
        assertThat(state().presumedComplete()).containsExactly(3);
        Map<Integer, ReplicaLogInfo> logs = Map.of(1, log(10), 2, log(50));
        assertThat(recovered(logs)).isEqualTo(NO_LEADER);

        commit(UncleanLeaderElection.of(image, topic(), 0, logs));
        assertThat(state().leader()).isEqualTo(2);
        assertThat(state().presumedComplete()).containsExactly(2);
    }

    @Test
    void theOnlyReplicaDoesNotLeadFromAnotherDisk() {
        commit(List.of(new MetadataRecord.PartitionSet(TOPIC, 0, PartitionState.created(List.of(3)))));
        outage();
        start(registration(3, 13, LogCondition.CLEAN, new Uuid(9, 9), Set.of()));
        assertThat(state().hasLeader()).isFalse();
    }

    @Test
    void theMetadataVersionRisesWithTheLastNodeAndThenKeepsOlderReleasesOut() {
        MetadataRecord old =
                new MetadataRecord.NodeRegistered(2, 9, new Uuid(2, 9), List.of(), null, List.of(), Map.of());
        ClusterImage mixed = ClusterImage.EMPTY.with(records().subList(1, 7)).with(old);
        assertThat(MetadataVersion.upgrade(mixed)).isEmpty();
        assertThat(MetadataVersion.upgrade(mixed.with(records().get(3))))
                .containsExactly(new MetadataRecord.MetadataVersionSet(MetadataVersion.LATEST));

        Registration downgraded =
                new Registration(2, new Uuid(2, 9), List.of(), null, List.of(disk(2)), Map.of(), 2, LogCondition.CLEAN);
        assertThat(commit(controller.register(downgraded, 200))).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }
}
