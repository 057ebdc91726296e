package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.ReplicaMove;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MoveThrottleTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);

    private ClusterImage image =
            ClusterImage.EMPTY.with(new MetadataRecord.TopicCreated(ORDERS, "orders", 2, 0, Map.of()));
    private final MoveThrottle throttle = new MoveThrottle(1, () -> image, () -> 1_000);

    /** Node 4 replaces node 3, which lags. */
    private void move(int index, int leader, List<Integer> isr) {
        image = image.with(List.of(
                new MetadataRecord.PartitionSet(
                        ORDERS,
                        index,
                        new PartitionState(List.of(1, 2, 4, 3), List.of(4), List.of(3), isr, List.of(), leader, 0, 0)),
                new ReplicaMove(ORDERS, index, ReplicaMove.Reason.HEALING).started()));
    }

    @Test
    void onlyTheNewReplicaIsThrottledAndOnlyUntilItIsInSync() {
        move(0, 1, List.of(1, 2));
        throttle.recordSent(FIRST, 4, 3_000, () -> 9_000, 0);
        assertThat(throttle.delayMs(FIRST, 4, 0)).isEqualTo(2_000);
        assertThat(throttle.delayMs(FIRST, 2, 0)).isZero();
        assertThat(throttle.delayMs(FIRST, 3, 0)).isZero();

        move(0, 1, List.of(1, 2, 4));
        assertThat(throttle.delayMs(FIRST, 4, 0)).isZero();
    }

    @Test
    void theLeadersOfOneFollowerShareItsRate() {
        move(0, 1, List.of(1, 2));
        move(1, 2, List.of(1, 2));
        throttle.recordSent(FIRST, 4, 3_000, () -> 9_000, 0);
        assertThat(throttle.delayMs(FIRST, 4, 0)).isEqualTo(5_000);
    }

    @Test
    void recordsAppendedDuringTheCopyDoNotCount() {
        move(0, 1, List.of(1, 2));
        throttle.recordSent(FIRST, 4, 1_000, () -> 9_000, 0);
        throttle.recordSent(FIRST, 4, 3_000, () -> 14_000, 0);
        throttle.recordSent(FIRST, 4, 3_000, () -> 14_000, 0);
        assertThat(throttle.delayMs(FIRST, 4, 0)).isEqualTo(1_000);
    }
}
