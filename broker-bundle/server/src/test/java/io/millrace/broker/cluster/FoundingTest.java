package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.Obstacle;
import io.millrace.broker.cluster.SeedState.Empty;
import io.millrace.broker.cluster.SeedState.Joinable;
import io.millrace.broker.cluster.SeedState.Unreachable;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FoundingTest {

    private static final List<String> SEEDS = List.of("a:9092", "b:9092", "c:9092");

    private static Empty empty(String token) {
        return new Empty(token, SEEDS, "");
    }

    private static SortedMap<String, SeedState> round(SeedState b, SeedState c) {
        return new TreeMap<>(Map.of("a:9092", empty("A"), "b:9092", b, "c:9092", c));
    }

    /** Returns why the node still waits after several equal rounds. */
    private static Obstacle reason(String token, SeedState b, SeedState c) {
        Founding founding = new Founding(SEEDS, token);
        founding.next(round(b, c));
        founding.next(round(b, c));
        Obstacle reason = ((Founding.Wait) founding.next(round(b, c))).reason();
        assertThat(reason.summary()).doesNotContain(":9092");
        return reason;
    }

    @Test
    void aSeedThatRestartsBetweenTheRoundsHasToConfirmAgain() {
        Founding founding = new Founding(SEEDS, "A");
        assertThat(founding.next(round(empty("B"), empty("C")))).isInstanceOf(Founding.Wait.class);
        assertThat(founding.next(round(empty("B2"), empty("C")))).isInstanceOf(Founding.Wait.class);
        assertThat(founding.next(round(empty("B2"), empty("C")))).isInstanceOf(Founding.Found.class);
    }

    @Test
    void onlyTheFirstSeedFounds() {
        assertThat(reason("B", empty("B"), empty("C")).detail()).contains("a:9092 creates the cluster");
        assertThat(reason("D", empty("B"), empty("C")).detail()).contains("a:9092 creates the cluster");
    }

    @Test
    void aMajorityOfEmptySeedsIsNotEnough() {
        assertThat(reason("A", empty("B"), new Unreachable("Connection refused"))
                        .detail())
                .contains("c:9092 (Connection refused)");
    }

    @Test
    void differentListsAreReported() {
        assertThat(reason("A", empty("B"), new Empty("C", List.of("a:9092", "c:9092"), ""))
                        .detail())
                .contains("c:9092 has the seed list a:9092,c:9092");
    }

    @Test
    void twoNamesOfOneNodeAreReported() {
        assertThat(reason("A", empty("B"), empty("B")).detail()).contains("b:9092 and c:9092 are the same node");
    }

    @Test
    void aSurvivorOutsideTheListPreventsANewCluster() {
        assertThat(reason("A", empty("B"), new Empty("C", SEEDS, "d:9092")).detail())
                .contains("d:9092 belongs to a cluster");
    }

    @Test
    void seedsOfTwoClustersAreNotJoined() {
        assertThat(reason("A", new Joinable("X", "b:9094", false), new Joinable("Y", "c:9094", false))
                        .detail())
                .contains("b:9092 belongs to cluster X", "c:9092 belongs to cluster Y");
    }
}
