package io.millrace.jdbc.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.event.CommitMarker;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class CommitPointsTest {

    /** A row, or a marker with the key -1. */
    private record Entry(int key, CommitMarker marker) {}

    private final NavigableMap<Long, Entry> log = new TreeMap<>();
    /** The view after each marker. A row's value is its offset. */
    private final List<Map<Integer, Long>> states = new ArrayList<>();

    private final Map<Integer, Long> view = new HashMap<>();
    private long end;
    private long records;

    private void append(Random random) {
        if (random.nextInt(4) == 0) {
            states.add(Map.copyOf(view));
            log.put(end, new Entry(-1, new CommitMarker(states.size(), records, view.size())));
            records = 0;
        } else {
            log.put(end, new Entry(random.nextInt(8), null));
            view.put(log.get(end).key, end);
            records++;
        }
        end += 1 + random.nextInt(2);
    }

    @Test
    void aTableOnlyMovesForwardThroughTheViewsStatesUnderCompactionAndRestarts() {
        Random random = new Random(Seed.get());
        CommitPoints points = new CommitPoints(() -> end);
        Map<Integer, Long> committed = Map.of();
        Map<Integer, Long> table = new HashMap<>();
        List<Long> numbers = new ArrayList<>();
        long position = 0;
        for (int step = 0; step < 50_000; step++) {
            int choice = random.nextInt(200);
            Map.Entry<Long, Entry> next = log.ceilingEntry(position);
            CommitMarker marker = points.before(next == null ? end : next.getKey());
            if (marker != null) {
                assertThat(table).isEqualTo(states.get((int) marker.number() - 1));
                committed = Map.copyOf(table);
                assertThat(marker.number()).isGreaterThanOrEqualTo(numbers.isEmpty() ? 0 : numbers.getLast());
                numbers.add(marker.number());
            }
            if (choice == 0) {
                points = new CommitPoints(() -> end);
                table = new HashMap<>(committed);
                position = 0;
            } else if (choice < 6) {
                Set<Integer> keys = new HashSet<>();
                log.headMap(end - random.nextInt(9), false)
                        .descendingMap()
                        .values()
                        .removeIf(entry -> !keys.add(entry.key));
            } else if (choice < 95 || next == null) {
                append(random);
            } else {
                position = next.getKey() + 1;
                if (next.getValue().marker == null) {
                    points.row();
                    table.put(next.getValue().key, next.getKey());
                } else {
                    points.marker(next.getValue().marker, next.getKey());
                }
            }
        }
        assertThat(numbers.size()).isGreaterThan(1000);
    }
}
