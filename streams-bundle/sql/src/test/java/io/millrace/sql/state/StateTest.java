package io.millrace.sql.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import io.millrace.streams.checkpoint.CheckpointSchedule;
import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateTest {

    private static final byte[] GROUP = State.group(1, 0, new byte[] {-1});

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(longs = {1000, Long.MAX_VALUE})
    void itemsSurviveTheMoveToDiskACheckpointAndTheChangelog(long heapBytes) throws IOException {
        StateSpace space = new StateSpace(directory.resolve("state"), heapBytes);
        Path checkpoint = Files.createDirectory(directory.resolve("checkpoint"));
        List<Long> even = LongStream.range(-100, 100)
                .filter(number -> number % 2 == 0)
                .boxed()
                .toList();
        try (State restored = new State(space, null);
                State loaded = new State(space, null);
                State state = new State(space, restored::restore)) {
            state.put(State.group(1, 1, new byte[] {0}), new byte[1]);
            LongStream.range(-100, 100).forEach(number -> state.put(GROUP, SortBytes.ofTime(-1 - number), new byte[1]));
            state.scan(GROUP)
                    .forEach(entry -> state.put(
                            GROUP, entry.item(), SortBytes.time(entry.item()) % 2 == 0 ? entry.value() : null));
            state.flush();
            loaded.load(new StoreCheckpoint(checkpoint, state.save(checkpoint), 0));

            for (State copy : List.of(state, restored, loaded)) {
                assertThat(copy.isOnDisk()).isEqualTo(heapBytes == 1000);
                assertThat(copy.scan(GROUP))
                        .extracting(entry -> SortBytes.time(entry.item()))
                        .isEqualTo(even);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1000, Long.MAX_VALUE})
    void concurrentReadersGetTheirOwnItems(long heapBytes) {
        int items = 1000;
        List<byte[]> groups = List.of(GROUP, State.group(2, 0));
        try (State state = new State(new StateSpace(directory, heapBytes), null)) {
            for (byte[] group : groups) {
                LongStream.range(0, items).forEach(number -> state.put(group, SortBytes.ofTime(number), group));
            }

            IntStream.range(0, 20 * items).parallel().forEach(read -> {
                byte[] group = groups.get(read % 2);
                long from = read * 337L % (items - 3);
                assertThat(state.lookup(group, SortBytes.ofTime(from))).isEqualTo(group);
                assertThat(state.range(group, SortBytes.ofTime(from), SortBytes.ofTime(from + 3)))
                        .allMatch(entry -> Arrays.equals(entry.value(), group))
                        .extracting(entry -> SortBytes.time(entry.item()))
                        .containsExactly(from, from + 1, from + 2);
            });
        }
    }

    @Test
    void aStateThatOnlyGrowsIsNotDueForACheckpointByItsSize() {
        AtomicLong logged = new AtomicLong();
        try (State state = new State(
                new StateSpace(directory, Long.MAX_VALUE),
                (key, value) ->
                        logged.addAndGet(CheckpointSchedule.RECORD_OVERHEAD_BYTES + key.length + value.length))) {
            LongStream.range(0, 100).forEach(number -> state.put(GROUP, SortBytes.ofTime(number), new byte[1]));

            state.flush();
            assertThat(state.copyBytes()).isEqualTo(logged.get());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "numeric: -100 -10.5 -10 -0.11 -0.1 0 0.001 0.1 0.11 9 10 10.01 1e30",
                "float8: -Infinity -2 -1e-300 0 1e-300 Infinity NaN",
                "text: A a aa ab b é \uffff \ud83d\ude00",
                "int4[]: {} {-1} {1} {1,1} {1,NULL} {2} {NULL}",
                "interval: P-1D PT1S PT25H P2D P29D P1M P31D",
                "bytea: \\x \\x00 \\x0000 \\x0001 \\x01 \\xff"
            })
    void sortBytesOrderValuesAsPostgresDoes(String ascending) {
        String[] words = ascending.split(":? ");
        for (int i = 2; i < words.length; i++) {
            for (boolean descending : List.of(false, true)) {
                byte[] lower = new SortBytes()
                        .add(TextFormat.parse(SqlType.parse(words[0]), words[i - 1], ZoneOffset.UTC), descending, false)
                        .add(1L, false, false)
                        .toBytes();
                byte[] higher = new SortBytes()
                        .add(TextFormat.parse(SqlType.parse(words[0]), words[i], ZoneOffset.UTC), descending, false)
                        .add(0L, false, false)
                        .toBytes();
                assertThat(Integer.signum(Arrays.compareUnsigned(lower, higher)))
                        .as("%s and %s", words[i - 1], words[i])
                        .isEqualTo(descending ? 1 : -1);
            }
        }
    }
}
