package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.quorum.Member;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExclusionTest {

    private static final DiscoveryMessage CONFLICT = new DiscoveryMessage(
            new Lineage("other", List.of()),
            new Member(2, Uuid.ONE_UUID, "localhost:9095", true),
            "localhost:9094",
            "localhost:9092",
            List.of());

    @TempDir
    private Path data;

    @Test
    void aNodeThatStopsRightAfterItsDecommissionDoesNotStartAgain() {
        Exclusion exclusion = new Exclusion(data);
        exclusion.onDecommissioned();
        exclusion.close();

        assertThatThrownBy(() -> Exclusion.requireNone(data)).hasMessageContaining("was decommissioned");
    }

    @Test
    void aStoppedNodeDoesNotWriteToItsDataDirectory() {
        Exclusion exclusion = new Exclusion(data);
        exclusion.close();
        exclusion.onAddressConflict(CONFLICT);

        assertThat(data).isEmptyDirectory();
        assertThat(exclusion.reason()).isEmpty();
    }

    @Test
    void aStopKeepsTheFirstReason() {
        Exclusion exclusion = new Exclusion(data);
        exclusion.onAddressConflict(CONFLICT);
        exclusion.onDecommissioned();
        exclusion.close();

        assertThatThrownBy(() -> Exclusion.requireNone(data)).hasMessageContaining("two clusters");
    }
}
