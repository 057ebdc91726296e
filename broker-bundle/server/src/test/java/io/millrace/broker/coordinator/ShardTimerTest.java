package io.millrace.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.LedPartition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardTimerTest {

    @Test
    void aTimeoutThatMeetsALeaderChangeIsNotRetried(@TempDir Path directory) {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
                Clockwork clockwork = new Clockwork()) {
            PartitionLog log = store.create(new TopicPartition("__state", 0), new Uuid(7, 9), LogConfig.defaults(), 0);
            Shard<AlwaysDue> shard =
                    new Shard<>(new LedPartition(log, 0), AlwaysDue::new, Clock.systemUTC(), clockwork);
            assertThat(shard.onTime()).isZero();

            // The log becomes a follower before the coordinator is told.
            log.follow(0);
            assertThat(shard.onTime()).isEqualTo(StateMachine.NEVER);
            assertThat(log.endOffset()).isOne();
            assertThatThrownBy(() -> shard.run((state, _) -> state)).isInstanceOf(NotCoordinatorException.class);
        }
    }

    private static final class AlwaysDue implements StateMachine {

        @Override
        public long nextDeadline() {
            return 0;
        }

        @Override
        public void onTime(Journal journal) {
            journal.remove(new byte[] {1});
        }

        @Override
        public void replay(long producerId, short producerEpoch, ByteBuffer key, ByteBuffer value) {}

        @Override
        public void ended(long producerId, boolean committed) {}

        @Override
        public void loaded(long now, long ticks) {}

        @Override
        public void abandon(RuntimeException failure) {}
    }
}
