package io.millrace.sql.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Suite.SEEDED)
class RowComparisonTest {

    private static final int KEYS = 40;

    /** @param value null for a tombstone */
    private record Write(int key, Long value) {}

    @TempDir
    Path directory;

    private State state() {
        return new State(new StateSpace(directory, Long.MAX_VALUE), null);
    }

    private static byte[] key(int key) {
        return new byte[] {(byte) key};
    }

    private RowComparison.Difference compare(Map<Integer, Long> table, List<Write> log, int settled) {
        try (State state = state()) {
            RowComparison comparison = new RowComparison(state, true);
            table.forEach((key, value) -> comparison.found(key(key), value));
            for (int offset = 0; offset < log.size(); offset++) {
                Write write = log.get(offset);
                if (offset >= settled) {
                    comparison.unsettled(key(write.key));
                } else if (write.value == null) {
                    comparison.deleted(key(write.key));
                } else {
                    comparison.written(key(write.key), write.value);
                }
            }
            return comparison.difference();
        }
    }

    @Test
    void aTableThatIsAnywhereAfterTheSettledOffsetDiffersOnlyByWhatOthersDid() {
        Random random = new Random(Seed.get());
        for (int round = 0; round < 200; round++) {
            List<Write> log = new ArrayList<>(List.of(new Write(KEYS, 2L), new Write(KEYS + 1, null)));
            for (int i = random.nextInt(100); i > 0; i--) {
                log.add(new Write(random.nextInt(KEYS), random.nextInt(4) == 0 ? null : random.nextLong()));
            }
            int settled = random.nextInt(2, log.size() + 1);
            Map<Integer, Long> table = new HashMap<>();
            log.subList(0, random.nextInt(settled, log.size() + 1))
                    .forEach(write -> table.compute(write.key, (_, _) -> write.value));
            assertThat(compare(table, log, settled)).isEqualTo(new RowComparison.Difference(0, 0, false, 0));

            table.compute(KEYS, (_, _) -> random.nextBoolean() ? 4L : null);
            boolean reused = random.nextBoolean();
            table.put(reused ? KEYS + 1 : KEYS + 2, 6L);
            assertThat(compare(table, log, settled))
                    .extracting("wrong", "foreign", "reused")
                    .containsExactly(1L, 1L, reused);
        }
    }

    @Test
    void aSecondRowWithTheSameKeyIsNotTheSinks() {
        try (State state = state()) {
            RowComparison comparison = new RowComparison(state, true);
            List.of(1, 2, 2).forEach(row -> comparison.found(key(row), 8));
            List.of(1, 2).forEach(row -> comparison.written(key(row), 8));

            assertThat(comparison.difference()).extracting("wrong", "foreign").containsExactly(0L, 1L);
        }
    }

    @Test
    void rowsWithoutAKeyAreCounted() {
        try (State state = state()) {
            RowComparison comparison = new RowComparison(state, false);
            List.of(1, 2, 2, 2, 3, 4, 4).forEach(row -> comparison.found(key(row), 0));
            List.of(1, 1, 2, 3, 4).forEach(row -> comparison.written(key(row), 0));
            comparison.unsettled(key(4));

            assertThat(comparison.difference()).extracting("wrong", "foreign").containsExactly(1L, 2L);
        }
    }
}
