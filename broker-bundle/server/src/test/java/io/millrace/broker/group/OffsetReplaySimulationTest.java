package io.millrace.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.Journal;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After every random command, replaying the log gives the offsets in memory, also once the log is compacted. */
@Tag(Suite.SEEDED)
class OffsetReplaySimulationTest {

    private static final int STEPS = 60;
    private static final int PRODUCERS = 2;
    private static final List<String> GROUPS = List.of("billing", "audit");
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1), new TopicPartition("refunds", 0));

    private sealed interface Logged {}

    private record Written(Journal.Entry entry) implements Logged {}

    private record Marker(long producerId, boolean commits) implements Logged {}

    @Test
    void memoryAndLogAgree() {
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(100); seed++) {
            Random random = new Random(seed);
            GroupOffsets offsets = new GroupOffsets();
            List<Logged> log = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                Journal journal = new Journal(step, step);
                runCommand(random, offsets, journal).ifPresent(log::add);
                journal.entries().forEach(entry -> log.add(new Written(entry)));
                assertThat(List.of(describe(replay(log)), describe(replay(compact(log)))))
                        .as("seed %d, step %d", seed, step)
                        .containsOnly(describe(offsets));
            }
        }
    }

    private static Optional<Marker> runCommand(Random random, GroupOffsets offsets, Journal journal) {
        String group = GROUPS.get(random.nextInt(GROUPS.size()));
        TopicPartition partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
        CommittedOffset offset = new CommittedOffset(journal.now(), -1, "", journal.now());
        long producerId = random.nextInt(PRODUCERS);
        switch (random.nextInt(12)) {
            case 0 -> offsets.remove(group, partition, journal);
            case 1 -> offsets.groupDeleted(group, journal);
            case 2 -> offsets.topicDeleted(partition.topic(), journal);
            case 3 -> offsets.expire(group, journal.now() - 10, _ -> true, journal);
            case 4, 5 -> offsets.commit(group, partition, offset, journal);
            case 6, 7, 8 -> {
                Marker marker = new Marker(producerId, random.nextInt(3) > 0);
                offsets.ended(producerId, marker.commits());
                return Optional.of(marker);
            }
            default -> offsets.commitInTransaction(producerId, (short) 0, group, partition, offset, journal);
        }
        return Optional.empty();
    }

    private static GroupOffsets replay(List<Logged> log) {
        GroupOffsets offsets = new GroupOffsets();
        for (Logged logged : log) {
            switch (logged) {
                case Marker(long producerId, boolean commits) -> offsets.ended(producerId, commits);
                case Written(Journal.Entry entry) -> {
                    var key = (GroupRecords.OffsetKey) GroupRecords.key(ByteBuffer.wrap(entry.key()));
                    CommittedOffset offset =
                            entry.value() == null ? null : GroupRecords.offset(ByteBuffer.wrap(entry.value()));
                    offsets.replay(entry.producerId(), key.group(), key.partition(), offset);
                }
            }
        }
        return offsets;
    }

    /** Before the first open transaction, keeps only each key's last committed record, unless that is a tombstone. */
    private static List<Logged> compact(List<Logged> log) {
        int stable = IntStream.range(0, log.size())
                .filter(at -> commits(log, at).isEmpty())
                .findFirst()
                .orElse(log.size());
        return IntStream.range(0, log.size())
                .filter(at -> at >= stable || survives(log, at, stable))
                .mapToObj(log::get)
                .toList();
    }

    private static boolean survives(List<Logged> log, int at, int stable) {
        if (!(log.get(at) instanceof Written(Journal.Entry entry))) {
            return true;
        }
        return entry.value() != null
                && commits(log, at).orElseThrow()
                && IntStream.range(at + 1, stable)
                        .noneMatch(later -> log.get(later) instanceof Written(Journal.Entry other)
                                && Arrays.equals(other.key(), entry.key())
                                && commits(log, later).orElseThrow());
    }

    /** Empty while the record's transaction is open. */
    private static Optional<Boolean> commits(List<Logged> log, int at) {
        if (log.get(at) instanceof Written(Journal.Entry entry) && entry.producerId() != Journal.NO_PRODUCER) {
            for (Logged later : log.subList(at, log.size())) {
                if (later instanceof Marker(long producerId, boolean commits) && producerId == entry.producerId()) {
                    return Optional.of(commits);
                }
            }
            return Optional.empty();
        }
        return Optional.of(true);
    }

    private static List<String> describe(GroupOffsets offsets) {
        List<String> state = new ArrayList<>();
        for (String group : GROUPS) {
            state.add(group + (offsets.exist(group) ? " exists" : " is gone"));
            for (TopicPartition partition : PARTITIONS) {
                CommittedOffset offset = offsets.of(group).get(partition);
                state.add(partition + " " + (offset == null ? "none" : offset.offset())
                        + (offsets.isUnstable(group, partition) ? " unstable" : ""));
            }
        }
        return state;
    }
}
