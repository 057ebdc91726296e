package io.millrace.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.Journal;
import io.millrace.broker.coordinator.ReplayableLog;
import io.millrace.broker.transaction.Transaction.Producer;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After every random command, replaying the log gives the transactions in memory, also once the log is compacted. */
@Tag(Suite.SEEDED)
class TransactionReplaySimulationTest {

    private static final int STEPS = 100;
    private static final CoordinatorSettings SETTINGS = CoordinatorSettings.standard();

    @Test
    void memoryAndLogAgree() {
        Set<Transaction.State> reached = new HashSet<>();
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(20); seed++) {
            Random random = new Random(seed);
            ReplayableLog log = new ReplayableLog();
            TransactionShard shard = empty();
            long now = 1;
            shard.loaded(now, now);
            for (int step = 0; step < STEPS; step++) {
                now += random.nextInt(30) == 0 ? SETTINGS.transactionalIdRetentionMs() : random.nextInt(200);
                Journal journal = new Journal(now, now);
                runCommand(random, shard, journal);
                log.append(journal);
                shard.transactions().forEach(transaction -> reached.add(transaction.state()));
                for (TransactionShard replayed :
                        log.replays(TransactionReplaySimulationTest::empty, random.nextInt(log.size() + 1))) {
                    assertThat(Set.copyOf(replayed.transactions()))
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(Set.copyOf(shard.transactions()));
                    assertThat(nextProducerId(replayed))
                            .as("seed %d, step %d", seed, step)
                            .isEqualTo(nextProducerId(shard));
                }
            }
        }
        assertThat(reached).containsExactlyInAnyOrder(Transaction.State.values());
    }

    private static TransactionShard empty() {
        return new TransactionShard(SETTINGS, _ -> {});
    }

    private static long nextProducerId(TransactionShard shard) {
        return shard.reserveProducerIds(0, new Journal(0, 0));
    }

    private static void runCommand(Random random, TransactionShard shard, Journal journal) {
        String id = "id-" + random.nextInt(2);
        TopicPartition partition = new TopicPartition("topic-" + random.nextInt(2), random.nextInt(2));
        Transaction current = shard.transaction(id);
        Producer producer = current == null ? Producer.NONE : current.producer();
        int version = random.nextBoolean() ? 2 : 0;
        switch (current == null ? 0 : random.nextInt(10)) {
            case 0 ->
                shard.init(
                        id,
                        1_000,
                        random.nextBoolean() ? producer : Producer.NONE,
                        shard.reserveProducerIds(1, journal),
                        journal);
            case 1 -> shard.topicDeleted(partition.topic(), journal);
            case 2 -> shard.onTime(journal);
            case 3, 4 ->
                shard.end(id, producer, random.nextBoolean(), version, shard.reserveProducerIds(1, journal), journal);
            case 5, 6 ->
                shard.complete(
                        current,
                        random.nextInt(4) == 0 && current.state() == Transaction.State.PREPARE_COMMIT
                                ? current.partitions()
                                : Set.of(),
                        journal);
            default -> shard.add(id, producer, List.of(partition), version, journal);
        }
    }
}
