package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReplicateAckTest {

    private static ReplicateAck ack(long firstStart, long secondStart) {
        return new ReplicateAck(
                7,
                List.of(
                        new ReplicateAck.Progress(
                                new PartitionId(new Uuid(1, 1), 0), new FetchPosition(4, 100, 3), 90, firstStart),
                        new ReplicateAck.Progress(
                                new PartitionId(new Uuid(1, 2), 5), new FetchPosition(2, 50, 2), 50, secondStart)));
    }

    @Test
    void survivesARoundTrip() {
        assertThat(ReplicateAck.read(ack(10, 20).bytes())).isEqualTo(ack(10, 20));
    }

    @Test
    void readsTheFormatWithoutLogStartOffsets() {
        ByteBuffer bytes = ack(10, 20).bytes();
        assertThat(ReplicateAck.read(bytes.limit(bytes.limit() - 2 * Long.BYTES)))
                .isEqualTo(ack(ReplicateAck.UNKNOWN_LOG_START, ReplicateAck.UNKNOWN_LOG_START));
    }

    @Test
    void aFollowerWithConsumersGetsEachHighWatermarkAtOnce() {
        PartitionId partition = new PartitionId(new Uuid(1, 1), 0);
        FetchPosition position = new FetchPosition(0, 5, 0);
        ReplicateAck ack = ReplicateAck.read(new ReplicateAck(
                        1,
                        List.of(
                                new ReplicateAck.Progress(partition, position, 5, 0),
                                new ReplicateAck.Progress(partition, position, 5, 0, true)))
                .bytes());
        FetchResult committed = new FetchResult(0, 5, 5, null);

        assertThat(ack.progress())
                .map(progress -> FollowerCursor.of(progress, null).isUrgent(committed))
                .containsExactly(false, true);
        assertThat(FollowerCursor.of(ack.progress().getLast(), null)
                        .afterSending(committed)
                        .isUrgent(committed))
                .isFalse();
    }
}
