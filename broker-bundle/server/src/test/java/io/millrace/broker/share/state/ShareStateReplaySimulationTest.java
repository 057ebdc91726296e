package io.millrace.broker.share.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.ReplayableLog;
import io.millrace.broker.share.queue.StateRange;
import io.millrace.broker.share.queue.StateUpdate;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After every random command, replaying the log gives the queues' state in memory, also once the log is compacted. */
@Tag(Suite.SEEDED)
class ShareStateReplaySimulationTest {

    private static final int STEPS = 100;
    private static final String GROUP = "workers";
    private static final List<PartitionId> PARTITIONS =
            List.of(new PartitionId(new Uuid(1, 1), 0), new PartitionId(new Uuid(2, 2), 0));

    @Test
    void memoryAndLogAgree() {
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(20); seed++) {
            Random random = new Random(seed);
            ReplayableLog log = new ReplayableLog();
            ShareStateShard shard = new ShareStateShard();
            for (int step = 1; step <= STEPS; step++) {
                Journal journal = new Journal(step, step);
                runCommand(random, shard, journal);
                log.append(journal);
                assertThat(log.replays(ShareStateShard::new, random.nextInt(log.size() + 1)))
                        .as("seed %d, step %d", seed, step)
                        .map(ShareStateReplaySimulationTest::describe)
                        .containsOnly(describe(shard));
            }
        }
    }

    private static void runCommand(Random random, ShareStateShard shard, Journal journal) {
        PartitionId partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
        ShareStateShard.Summary state = shard.summary(GROUP, partition);
        switch (state.equals(ShareStateShard.Summary.NONE) ? 0 : random.nextInt(20)) {
            case 0 -> shard.initialize(GROUP, partition, ShareStateShard.ANY_EPOCH, random.nextInt(1_000), journal);
            case 1 -> shard.delete(GROUP, partition, journal);
            case 2 -> shard.retainTopics(partition.topic()::equals, journal);
            case 3 -> shard.read(GROUP, partition, state.leaderEpoch() + 1, journal);
            default ->
                shard.write(
                        GROUP,
                        partition,
                        state.stateEpoch(),
                        state.leaderEpoch(),
                        update(random, state.start()),
                        journal);
        }
    }

    /** The range may cross the borders of pages. */
    private static StateUpdate update(Random random, long start) {
        long first = start + random.nextInt(3 * StoredState.PAGE);
        long last = first + random.nextInt(2 * StoredState.PAGE);
        StateRange range = switch (random.nextInt(4)) {
            case 0 ->
                new StateRange(
                        first, last, StateRange.State.AVAILABLE, 1 + random.nextInt(4), random.nextInt(2) * 1_000L);
            case 1 -> new StateRange(first, last, StateRange.State.ARCHIVING, random.nextInt(4), 0);
            default -> StateRange.complete(first, last);
        };
        return new StateUpdate(random.nextInt(4) == 0 ? first : start, List.of(range));
    }

    private static List<String> describe(ShareStateShard shard) {
        return PARTITIONS.stream()
                .map(partition -> {
                    ShareStateShard.Summary summary = shard.summary(GROUP, partition);
                    return summary.equals(ShareStateShard.Summary.NONE)
                            ? "none"
                            : summary + " " + shard.read(GROUP, partition, summary.leaderEpoch(), new Journal(0, 0));
                })
                .toList();
    }
}
