package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LineageTest {

    private static final Lineage ORIGINAL = new Lineage("cluster", List.of());
    private static final Lineage FIRST = ORIGINAL.recovered(3, 999);
    private static final Lineage RIVAL = ORIGINAL.recovered(1, 1_000);

    @Test
    void ofTwoLineagesOfAClusterExactlyOneYields() {
        List<Lineage> weakestFirst =
                List.of(ORIGINAL, RIVAL, RIVAL.recovered(1, 3_000), FIRST, FIRST.recovered(2, 2_000));
        for (Lineage one : weakestFirst) {
            for (Lineage other : weakestFirst) {
                assertThat(one.yieldsTo(Lineage.parse(other.name())))
                        .as("%s to %s", one, other)
                        .isEqualTo(weakestFirst.indexOf(one) < weakestFirst.indexOf(other));
            }
        }
    }

    @Test
    void aLineageNeverYieldsToAnotherCluster() {
        assertThat(ORIGINAL.yieldsTo(new Lineage("another", FIRST.recoveries())))
                .isFalse();
    }

    @Test
    void withoutARecoveryTheNameIsTheClusterId() {
        assertThat(ORIGINAL.name()).isEqualTo("cluster");
    }
}
