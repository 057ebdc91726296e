package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** Node 1 leads two partitions. Node 2 is in sync; nodes 3 and 4 are catching up. */
class ReplicationThrottleTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final PartitionId MOVED = new PartitionId(ORDERS, 0);
    private static final PartitionId OTHER = new PartitionId(ORDERS, 1);

    private ClusterImage image;
    private final ReplicationThrottle throttle = new ReplicationThrottle(1, () -> image);

    private void throttled(String side, String replicas, String node, int rate) {
        image = ClusterImage.EMPTY
                .with(new MetadataRecord.TopicCreated(
                        ORDERS, "orders", 2, 0, Map.of(side + ".replication.throttled.replicas", replicas)))
                .with(new MetadataRecord.ResourceConfigured(
                        new ConfigResource(ConfigResource.Type.BROKER, node),
                        Map.of(side + ".replication.throttled.rate", Integer.toString(rate))));
        for (int index = 0; index < 2; index++) {
            image = image.with(new MetadataRecord.PartitionSet(
                    ORDERS, index, PartitionState.created(List.of(1, 2, 3, 4), List.of(1, 2))));
        }
    }

    @Test
    void throttledFollowersShareTheLeadersRate() {
        throttled("leader", "0:1,0:2", "1", 1_000);
        throttle.recordSent(MOVED, 3, 3_000, 0);
        assertThat(throttle.delayMs(MOVED, 3, 0)).isEqualTo(2_000);
        assertThat(throttle.delayMs(MOVED, 4, 500)).isEqualTo(1_500);
        assertThat(throttle.delayMs(MOVED, 3, 2_000)).isZero();
    }

    @Test
    void eachFollowerHasItsOwnRate() {
        throttled("follower", "*", "", 1_000);
        throttle.recordSent(MOVED, 3, 3_000, 0);
        assertThat(throttle.delayMs(OTHER, 3, 0)).isEqualTo(2_000);
        assertThat(throttle.delayMs(MOVED, 4, 0)).isZero();
    }

    @Test
    void onlyThrottledFollowersHaveARate() {
        throttled("follower", "0:3", "", 1_000);
        assertThat(throttle.delayMs(MOVED, 3, 0)).isZero();
        assertThat(throttle.bytesPerSecond(MOVED, 3, 0)).isEqualTo(1_000);
        assertThat(throttle.bytesPerSecond(MOVED, 4, 0)).isInfinite();
        assertThat(throttle.bytesPerSecond(OTHER, 3, 0)).isInfinite();
    }

    @Test
    void inSyncAndUnlistedReplicasAreNotThrottled() {
        throttled("leader", "0:1", "1", 1_000);
        throttle.recordSent(MOVED, 3, 3_000, 0);
        assertThat(throttle.delayMs(MOVED, 2, 0)).isZero();
        assertThat(throttle.delayMs(OTHER, 3, 0)).isZero();
    }
}
