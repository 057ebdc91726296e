package io.millrace.streams.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.checkpoint.CheckpointSchedule.Backlog;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class CheckpointScheduleTest {

    @Test
    void theBacklogStaysBoundedAndNoMoreIsCopiedThanWasWritten() {
        Random random = new Random(Seed.get());
        for (int run = 0; run < Seed.count(50); run++) {
            long[] sizes = random.longs(1 + random.nextInt(8), 0, random.nextBoolean() ? 1 : 64 << 20)
                    .toArray();
            long[] backlogs = new long[sizes.length];
            long written = 0;
            long copied = 0;
            for (int step = 0; step < 500; step++) {
                long bytes = random.nextLong(4 << 20);
                backlogs[random.nextInt(sizes.length)] += bytes;
                written += bytes;
                OptionalInt due = CheckpointSchedule.due(IntStream.range(0, sizes.length)
                        .mapToObj(store -> new Backlog(backlogs[store], sizes[store], true, 0))
                        .toList());
                if (due.isPresent()) {
                    copied += sizes[due.getAsInt()];
                    backlogs[due.getAsInt()] = 0;
                }
                assertThat(Arrays.stream(backlogs).sum())
                        .isLessThan(CheckpointSchedule.REPLAY_BYTES
                                + Arrays.stream(sizes).sum());
            }
            assertThat(copied).isLessThanOrEqualTo(written);
        }
    }

    @Test
    void aStoppingWorkerCopiesOnlyWhatFitsIntoAShutdown() {
        Backlog large = new Backlog(1, 200 << 20, true, 0);

        assertThat(CheckpointSchedule.dueAtStop(
                        List.of(large, large, new Backlog(0, 0, true, 0), new Backlog(1, 0, true, 0))))
                .containsExactly(0, 3);
    }

    @Test
    void aSlowlyChangingStoreIsCheckpointedByAgeUnlessItsChangelogIsShort() {
        long minute = Duration.ofMinutes(1).toNanos();

        assertThat(CheckpointSchedule.due(List.of(
                        new Backlog(0, 0, true, minute),
                        new Backlog(1_000, 0, false, minute),
                        new Backlog(1_000, 0, true, minute / 4),
                        new Backlog(1_000, 1 << 30, true, minute),
                        new Backlog(1_000, 0, true, minute))))
                .hasValue(4);
    }
}
