package io.millrace.broker.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class GracePeriodsTest {

    private final GracePeriods periods = new GracePeriods();
    private ClusterImage image = ClusterImage.EMPTY;

    private void register(long epoch) {
        image = image.with(
                new MetadataRecord.NodeRegistered(1, epoch, Uuid.ONE_UUID, List.of(), "", List.of(), Map.of()));
    }

    private Set<Integer> workers(boolean fenced, long now) {
        image = image.with(new MetadataRecord.NodeFenced(1, fenced));
        periods.observe(image.nodes(), now);
        return periods.workers();
    }

    @Test
    void aFencedNodeKeepsItsWorkForTheGracePeriodEachTime() {
        register(1);
        for (long start : List.of(0L, 10_000L)) {
            assertThat(workers(false, start)).containsExactly(1);
            assertThat(workers(true, start)).containsExactly(1);
            assertThat(workers(true, start + LeaseTimes.WORK_GRACE_MS - 1)).containsExactly(1);
            assertThat(workers(true, start + LeaseTimes.WORK_GRACE_MS)).isEmpty();
        }
    }

    @Test
    void aNodeThatWasNeverLiveOrHasRestartedGetsNone() {
        register(1);
        assertThat(workers(true, 0)).isEmpty();
        workers(false, 0);
        workers(true, 0);
        register(2);
        assertThat(workers(true, 0)).isEmpty();
    }

    @Test
    void aDeadNodeLosesItsWorkAtOnce() {
        register(1);
        workers(false, 0);
        workers(true, 0);
        periods.end(image.nodes().node(1).orElseThrow());
        assertThat(workers(true, 0)).isEmpty();
    }
}
