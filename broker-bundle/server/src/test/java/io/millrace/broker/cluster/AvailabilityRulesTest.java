package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.Obstacle;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.quorum.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class AvailabilityRulesTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private int nodes = 3;
    private Set<Integer> fenced = Set.of();
    private Set<Integer> learners = Set.of();

    private AvailabilityRules rules(int node, PartitionState... states) {
        ClusterImage image =
                ClusterImage.EMPTY.with(new MetadataRecord.TopicCreated(TOPIC, "orders", states.length, 0, Map.of()));
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            image = image.with(List.of(
                    new MetadataRecord.NodeRegistered(id, id, new Uuid(2, id), List.of(), null, List.of(), Map.of()),
                    new MetadataRecord.NodeFenced(id, fenced.contains(id))));
            members.add(new Member(id, new Uuid(3, id), "host:" + id, !learners.contains(id)));
        }
        for (int index = 0; index < states.length; index++) {
            image = image.with(new MetadataRecord.PartitionSet(TOPIC, index, states[index]));
        }
        return new AvailabilityRules(node, image, members, nodes);
    }

    private static PartitionState inSync(Integer... isr) {
        return PartitionState.created(ALL, List.of(isr));
    }

    @Test
    void aNodeLagsUntilItIsInTheIsrAndOnlyTheDetailNamesTheTopic() {
        assertThat(rules(3, inSync(1, 2, 3), inSync(1, 2)).lag())
                .contains(new Obstacle(
                        "this node is not yet in the ISR of 1 partition",
                        "this node is not yet in the ISR of 1 partition: orders-1"));
        assertThat(rules(2, inSync(1, 2, 3), inSync(1, 2)).lag()).isEmpty();
    }

    @Test
    void offlinePartitionsAndMovingReplicasDoNotBlockReadiness() {
        PartitionState moving = inSync(1, 2).withReplicas(ALL, List.of(3), List.of(1));
        assertThat(rules(3, inSync(1).withoutLeader(), moving).lag()).isEmpty();
    }

    @Test
    void aReplacedVoterIsWaitedForUntilItVotesAgain() {
        learners = Set.of(3);
        assertThat(rules(3, inSync(1, 2, 3)).lag()).isPresent();
        assertThat(rules(1, inSync(1, 2, 3)).lag()).isEmpty();
        assertThat(rules(1, inSync(1, 2, 3)).stopRisk()).isPresent();
    }

    @Test
    void aNodeMustStayWhileItKeepsAPartitionAtItsMinimumIsr() {
        assertThat(rules(2, inSync(1, 2, 3)).stopRisk()).isEmpty();
        assertThat(rules(2, inSync(1, 2)).stopRisk().map(Obstacle::detail))
                .contains("1 partition would fall below min.insync.replicas: orders-0");
    }

    @Test
    void aVoterMustStayWhileTheMajorityNeedsIt() {
        fenced = Set.of(3);
        assertThat(rules(1, inSync(1, 2, 3)).stopRisk().orElseThrow().detail()).contains("majority", "[3]");
        nodes = 5;
        assertThat(rules(1, inSync(1, 2, 3)).stopRisk()).isEmpty();
        fenced = Set.of(3, 4);
        assertThat(rules(1, inSync(1, 2, 3)).stopRisk()).isPresent();
    }

    @Test
    void aSingleReplicaIsReportedButNotWaitedFor() {
        AvailabilityRules rules = rules(1, PartitionState.created(List.of(1)), inSync(1, 2, 3));
        assertThat(rules.stopRisk()).isEmpty();
        assertThat(rules.unavoidableOutage().orElseThrow()).endsWith(": orders-0");
    }
}
