package io.millrace.sql.state;

import static org.assertj.core.api.Assertions.assertThat;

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
class ChangelogBufferTest {

    private static final byte[] VALUE = {1};

    @TempDir
    Path directory;

    private final Map<Key, byte[]> compacted = new HashMap<>();
    private final List<Key> written = new ArrayList<>();

    private State state() {
        return new State(new StateSpace(directory, Long.MAX_VALUE), (bytes, value) -> {
            Key key = new Key(bytes);
            if (value == null) {
                assertThat(compacted.remove(key)).as("what a tombstone deletes").isNotNull();
            } else {
                compacted.put(key, value);
                written.add(key);
            }
        });
    }

    @Test
    void afterEachFlushTheChangelogHasTheStateWithOneValueForEachChangedItem() {
        Random random = new Random(Seed.get());
        Map<Key, byte[]> expected = new HashMap<>();
        try (State state = state()) {
            for (int commit = 0; commit < 200; commit++) {
                Map<Key, byte[]> changed = new HashMap<>();
                // The groups grow and shrink by turns, so that leaves split and disappear.
                double deletions = commit % 20 < 10 ? 0.2 : 0.98;
                for (int left = random.nextInt(1000); left > 0; left--) {
                    int number = random.nextInt(4);
                    byte[] group = State.group(number, 0);
                    byte[] item = SortBytes.ofTime(random.nextInt(1 + number * number * 40));
                    byte[] value = random.nextDouble() < deletions ? null : new byte[1];
                    state.put(group, item, value);
                    changed.compute(new Key(Store.key(group, item)), (_, _) -> value);
                    expected.compute(new Key(Store.key(group, item)), (_, _) -> value);
                }
                state.flush();
                assertThat(compacted).isEqualTo(expected);
                assertThat(written).hasSameSizeAs(changed.keySet());
                written.clear();
            }
        }
    }

    @Test
    void aRestoredItemIsNotWrittenAgainButNeedsATombstone() {
        byte[] group = State.group(1, 0);
        compacted.put(new Key(Store.key(group, State.FIRST)), VALUE);
        try (State state = state()) {
            state.restore(Store.key(group, State.FIRST), VALUE);
            state.flush();
            state.put(group, new byte[1]);
            state.put(group, null);
            state.flush();
        }
        assertThat(written).isEmpty();
        assertThat(compacted).isEmpty();
    }

    @Test
    void onlyGroupsThatStayFillTheBuffer() {
        int groups = 2 * ChangelogBuffer.MAX_LEAVES + 1;
        try (State state = state()) {
            for (int i = 0; i < groups; i++) {
                state.put(SortBytes.ofTime(i), VALUE);
                state.put(SortBytes.ofTime(i - 100L), null);
            }
            assertThat(written).isEmpty();
            for (int i = 0; i < groups; i++) {
                state.put(SortBytes.ofTime(i), VALUE);
            }
            assertThat(written).hasSizeGreaterThan(groups - ChangelogBuffer.MAX_LEAVES);
            state.flush();
            assertThat(compacted).hasSize(groups);
        }
    }
}
