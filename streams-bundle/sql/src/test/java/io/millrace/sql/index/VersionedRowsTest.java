package io.millrace.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.KeyRange;
import io.millrace.sql.catalog.KeyRange.Bound;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Values;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Suite.SEEDED)
class VersionedRowsTest {

    private static final int PARTITIONS = 3;
    private static final List<String> TEXTS = Arrays.asList(null, "", "a", "a\0", "ab", "b", "\uffff", "\ud83d\ude00");

    private record Change(List<Object> row, long weight, int partition, long offset) {}

    private final Random random = new Random(Seed.get());

    @ParameterizedTest
    @ValueSource(longs = {1000, Long.MAX_VALUE})
    void aReadReturnsTheRowsAtItsOffsetsInOrderWhileChangesArriveAndHistoryIsForgotten(
            long heapBytes, @TempDir Path directory) {
        for (int round = 0; round < 16; round++) {
            IndexLayout layout = new IndexLayout(
                    List.of(
                            new Index.Key("a", round % 2 == 0, round % 4 < 2),
                            new Index.Key("b", round % 8 < 4, random.nextBoolean())),
                    List.of(0, 1),
                    round >= 8);
            try (State state = new State(new StateSpace(directory, heapBytes), null)) {
                simulate(new VersionedRows(state, layout));
            }
        }
    }

    private void simulate(VersionedRows rows) {
        List<Change> log = new ArrayList<>();
        List<List<Long>> snapshots = new ArrayList<>();
        long[] forgotten = new long[PARTITIONS];
        for (int step = 0; step < 40; step++) {
            change(rows, log);
            snapshots.add(Collections.nCopies(PARTITIONS, (long) log.size()));
            if (snapshots.size() > 5) {
                long end = snapshots.removeFirst().getFirst();
                Arrays.setAll(forgotten, partition -> rows.forget(partition, forgotten[partition], end, 7));
            }
            List<Long> ends = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition ->
                            snapshots.get(random.nextInt(snapshots.size())).get(partition))
                    .toList();
            List<List<Object>> visible = rowsAt(log, ends);
            PendingRows pending = new PendingRows();
            for (int i = random.nextInt(4); i > 0 && !visible.isEmpty(); i--) {
                pending.add(visible.remove(random.nextInt(visible.size())).toArray(), -1);
                visible.add(row());
                pending.add(visible.getLast().toArray(), 1);
            }
            List<KeyRange> ranges =
                    Stream.generate(this::range).limit(1 + random.nextInt(3)).toList();
            Cursor cursor = new IndexCursor(
                    rows.layout(),
                    ranges,
                    (span, limit) -> {
                        change(rows, log);
                        return rows.read(span, ends, 1 + random.nextInt(limit));
                    },
                    pending);

            assertThat(Stream.generate(cursor::next)
                            .takeWhile(Objects::nonNull)
                            .map(Arrays::asList)
                            .toList())
                    .isSortedAccordingTo(order(rows.layout(), 0).thenComparing(order(rows.layout(), 1)))
                    .containsExactlyInAnyOrderElementsOf(visible.stream()
                            .filter(row -> ranges.stream().anyMatch(range -> contains(range, row)))
                            .toList());
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            rows.forget(partition, forgotten[partition], log.size(), Integer.MAX_VALUE);
        }
        if (!rows.state().isOnDisk()) {
            assertThat(rows.state().size())
                    .isEqualTo(rowsAt(log, Collections.nCopies(PARTITIONS, Long.MAX_VALUE)).stream()
                            .map(row -> rows.layout().unique() ? row.subList(0, 2) : row)
                            .distinct()
                            .count());
        }
    }

    private void change(VersionedRows rows, List<Change> log) {
        int partition = random.nextInt(PARTITIONS);
        List<List<Object>> present = rowsAt(
                log,
                IntStream.range(0, PARTITIONS)
                        .mapToObj(other -> other == partition ? Long.MAX_VALUE : 0)
                        .toList());
        for (int i = 0; i < 5; i++) {
            boolean removes = !present.isEmpty() && random.nextInt(3) == 0;
            Change change = new Change(
                    removes ? present.remove(random.nextInt(present.size())) : row(),
                    removes ? -1 : 1,
                    partition,
                    log.size());
            rows.change(change.row.toArray(), change.weight, partition, change.offset);
            log.add(change);
        }
    }

    private static List<List<Object>> rowsAt(List<Change> log, List<Long> ends) {
        Map<List<Object>, Long> counts = new LinkedHashMap<>();
        log.stream()
                .filter(change -> change.offset < ends.get(change.partition))
                .forEach(change -> counts.merge(change.row, change.weight, Long::sum));
        List<List<Object>> rows = new ArrayList<>();
        counts.forEach((row, count) -> rows.addAll(Collections.nCopies(count.intValue(), row)));
        return rows;
    }

    private List<Object> row() {
        return Arrays.asList(
                random.nextInt(8) == 0 ? null : (Object) (random.nextLong(5) - 2),
                TEXTS.get(random.nextInt(TEXTS.size())),
                random.nextLong(3));
    }

    private KeyRange range() {
        int length = random.nextInt(3);
        return new KeyRange(row().subList(0, length), bound(length), bound(length));
    }

    private Bound bound(int column) {
        Object value = column == 2 || random.nextBoolean() ? null : row().get(column);
        return value == null ? null : new Bound(value, random.nextBoolean());
    }

    private static boolean contains(KeyRange range, List<Object> row) {
        Object next = row.get(range.prefix().size());
        return row.subList(0, range.prefix().size()).equals(range.prefix())
                && meets(next, range.lower(), 1)
                && meets(next, range.upper(), -1);
    }

    private static boolean meets(Object value, Bound bound, int sign) {
        return bound == null
                || (value != null && sign * Values.compare(value, bound.value()) >= (bound.inclusive() ? 0 : 1));
    }

    private static Comparator<List<Object>> order(IndexLayout layout, int column) {
        Index.Key key = layout.keys().get(column);
        Comparator<Object> values = key.descending() ? (a, b) -> Values.compare(b, a) : Values::compare;
        return Comparator.comparing(
                row -> row.get(column),
                key.nullsFirst() ? Comparator.nullsFirst(values) : Comparator.nullsLast(values));
    }
}
