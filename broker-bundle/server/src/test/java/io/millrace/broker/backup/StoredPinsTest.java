package io.millrace.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.BackupPins;
import io.millrace.api.broker.BackupPins.Holding;
import io.millrace.api.broker.BackupPins.Range;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.broker.tier.Pin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredPinsTest {

    private static final Uuid TOPIC = new Uuid(1, 2);

    @TempDir
    private Path directory;

    /** A run reads the catalog, widens the pin, commits if the catalog is unchanged, and then narrows the pin. */
    private static final class Run {
        int step;
        long sequence;
        Range needed;
        List<Range> kept;
    }

    @Test
    void overlappingRunsNeverUnpinWhatAKeptGenerationNeeds() throws IOException {
        try (ObjectStore store = ObjectStores.open(directory.toString(), Map.of())) {
            for (int seed = 0; seed < 4; seed++) {
                Random random = new Random(seed);
                String cluster = "cluster-" + seed;
                BackupPins pins = new StoredPins(Optional.of(store), cluster, _ -> true);
                List<Run> runs = List.of(new Run(), new Run(), new Run());
                List<Range> generations = new ArrayList<>();
                long sequence = 1;
                for (int time = 0; time < 80; time++) {
                    Run run = runs.get(random.nextInt(runs.size()));
                    switch (run.step++ % 4) {
                        case 0 -> {
                            run.sequence = sequence;
                            run.needed = new Range(TOPIC.toString(), 0, time, time + 1);
                        }
                        case 1 -> pins.widen(holding(run.sequence, List.of(run.needed)));
                        case 2 -> {
                            if (run.sequence == sequence) {
                                generations.add(run.needed);
                                generations
                                        .subList(0, Math.max(0, generations.size() - 2))
                                        .clear();
                                run.kept = List.copyOf(generations);
                                run.sequence = ++sequence;
                            } else {
                                run.step++;
                            }
                        }
                        default -> pins.narrow(holding(run.sequence, run.kept));
                    }
                    Pin all = Pin.loadAll(store, cluster);
                    assertThat(generations)
                            .as("seed %d, step %d", seed, time)
                            .allMatch(range -> all.holds(TOPIC, 0, range.startOffset(), range.endOffset()));
                }
                pins.narrow(holding(sequence + 1, List.of(generations.getLast())));
                assertThat(pins.list().keySet()).containsExactly(holding(sequence, List.of(generations.getLast())));
            }
        }
    }

    @Test
    void nothingIsPinnedWithoutAStoreOrForATopicThatIsNoLongerTiered() throws IOException {
        Holding holding = holding(1, List.of(new Range(TOPIC.toString(), 0, 0, 1)));
        assertThatThrownBy(() -> new StoredPins(Optional.empty(), "cluster", _ -> true).widen(holding))
                .hasMessageContaining("remote.storage.url");
        try (ObjectStore store = ObjectStores.open(directory.toString(), Map.of())) {
            assertThatThrownBy(() -> new StoredPins(Optional.of(store), "cluster", _ -> false).widen(holding))
                    .hasMessageContaining("disabled");
        }
    }

    private static Holding holding(long sequence, List<Range> ranges) {
        return new Holding("repository", "/mnt/my backups", sequence, ranges);
    }
}
