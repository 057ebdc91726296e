package io.millrace.streams.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.LogSlice;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes a checkpoint of a random changelog, lets random things happen to the log, and decides whether to use it. */
@Tag(Suite.SEEDED)
class ChangelogPositionTest {

    private static final String[] VALUES = {null, "x", "y"};

    @Test
    void anAcceptedCheckpointAndItsTailGiveTheEffectOfAllRecordsThatWereWritten() {
        Set<String> outcomes = new TreeSet<>();
        for (int run = 0; run < Seed.count(3_000); run++) {
            long seed = Seed.get() * 1_000_003 + run;
            outcomes.add(simulate(seed).replaceAll("\\d+", "N"));
        }
        assertThat(outcomes).as("acceptance, and each reason for rejection").hasSize(6);
    }

    /** Returns why the checkpoint was rejected, or an empty string. */
    private static String simulate(long seed) {
        Random random = new Random(seed);
        MemoryLog log = new MemoryLog();
        String topicId = "first";
        append(log, random);
        Map<String, String> checkpoint = apply(new HashMap<>(), log.history());
        ChangelogPosition position =
                ChangelogPosition.of(topicId, log, end(log)).orElseThrow();
        boolean onlyGrew = true;
        for (int events = random.nextInt(5); events > 0; events--) {
            int event = random.nextInt(10);
            onlyGrew &= event > 4;
            switch (event) {
                case 0, 1 -> log.compact(random.nextLong(end(log) + 1));
                case 2, 3 -> log.truncate(random.nextLong(end(log) + 1));
                case 4 -> {
                    log = new MemoryLog();
                    topicId = "second";
                }
                default -> append(log, random);
            }
        }
        Optional<String> problem = problem(position, topicId, log);
        if (onlyGrew) {
            assertThat(problem).as("seed %d", seed).isEmpty();
        }
        if (problem.isEmpty()) {
            Map<String, String> expected = apply(new HashMap<>(), log.history());
            assertThat(apply(checkpoint, log.entries(position.offset())))
                    .as("seed %d", seed)
                    .isEqualTo(expected);
        }
        return problem.orElse("");
    }

    @Test
    void aCheckpointOfASourceTopicIsRejectedAfterItsOffsetWasResetToAnEarlierOne() {
        MemoryLog log = new MemoryLog();
        log.append("a", "1", "b", "2", "c", "3");
        ChangelogPosition position = ChangelogPosition.of("id", log, 2).orElseThrow();

        assertThat(position.problem("id", log, 2)).isEmpty();
        assertThat(position.problem("id", log, 1))
                .contains("it is at offset 2, but the committed state ends at offset 1");
    }

    private static Optional<String> problem(ChangelogPosition position, String topicId, MemoryLog log) {
        Optional<String> problem = position.problem(topicId, log, Long.MAX_VALUE);
        ChangelogTail tail = new ChangelogTail(position.offset(), end(log));
        for (long offset = position.offset(); problem.isEmpty() && offset < end(log); ) {
            LogSlice slice = log.read(offset, 1, Isolation.READ_COMMITTED);
            problem = tail.problem(slice);
            offset = slice.nextOffset();
        }
        return problem;
    }

    private static void append(MemoryLog log, Random random) {
        for (int batches = 1 + random.nextInt(3); batches > 0; batches--) {
            String[] records = new String[2 * (1 + random.nextInt(3))];
            for (int i = 0; i < records.length; i += 2) {
                records[i] = "k" + random.nextInt(6);
                records[i + 1] = VALUES[random.nextInt(VALUES.length)];
            }
            log.append(records);
        }
    }

    private static Map<String, String> apply(Map<String, String> state, List<MemoryLog.Entry> records) {
        records.forEach(entry -> state.compute(entry.key(), (_, _) -> entry.value()));
        return state;
    }

    private static long end(MemoryLog log) {
        return log.endOffset(Isolation.READ_COMMITTED);
    }
}
