package io.millrace.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OffsetsTest {

    private static final TopicPartition A = new TopicPartition("a", 0);
    private static final TopicPartition B = new TopicPartition("b", 0);
    private static final List<TopicPartition> BOTH = List.of(A, B);

    private record Known(
            Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends, Map<TopicPartition, Long> times)
            implements Offsets {
        @Override
        public Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions) {
            return starts;
        }

        @Override
        public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) {
            return ends;
        }

        @Override
        public Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions) {
            return times;
        }
    }

    @Test
    void aTargetOutsideOfAPartitionIsItsStartOrItsEnd() throws InterruptedException {
        Offsets offsets = new Known(Map.of(A, 10L, B, 0L), Map.of(A, 20L, B, 3L), Map.of(A, 12L, B, -1L));

        assertThat(offsets.at(5, BOTH)).isEqualTo(Map.of(A, 10L, B, 3L));
        assertThat(offsets.at(Instant.EPOCH, BOTH)).isEqualTo(Map.of(A, 12L, B, 3L));
    }

    @Test
    void aPartitionWhoseLookupFailedGetsNoOffset() throws InterruptedException {
        Offsets offsets = new Known(Map.of(A, 0L), Map.of(B, 3L), Map.of(A, -1L));

        assertThat(offsets.at(2, BOTH)).isEmpty();
        assertThat(offsets.at(Instant.EPOCH, BOTH)).isEmpty();
    }
}
