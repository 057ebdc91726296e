package io.millrace.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Up to three runs take turns at the store, one request at a time, while the log changes. Runs stall and are killed,
 * and writes fail before, after or long before they take effect.
 */
@Tag(Suite.SEEDED)
class ConcurrentWritersTest {

    private static final int STEPS = 3_000;

    private final MemoryStore store = new MemoryStore();
    private final Repository reader = new Repository(store, Optional.empty());
    private final ModelCluster cluster = new ModelCluster();
    /** The records of each version of the cluster. Its metadata is the version. */
    private final List<NavigableMap<Long, String>> versions = new ArrayList<>();

    private final Map<Blob, Checked> checked = new HashMap<>();
    private final List<Writer> writers = new ArrayList<>();
    private final List<Runnable> lateWrites = new ArrayList<>();
    private final Semaphore driver = new Semaphore(0);
    private final Set<String> needed = new HashSet<>();
    private byte[] checkedCatalog;
    private Random random;
    private int successes;

    private record Checked(int version, Set<String> keys) {}

    private final class Writer extends MemoryStore {
        final Semaphore turn = new Semaphore(0);
        final int firstVersion = versions.size() - 1;
        final FutureTask<BackupRun.Result> run;
        int stalledUntil;
        boolean isKilled;

        Writer(String keep, boolean isScheduled) {
            super(store.objects);
            run = new FutureTask<>(() -> cluster.backUp(new Repository(this, Optional.empty()), keep, isScheduled));
            Thread.ofVirtual().start(() -> {
                run.run();
                driver.release();
            });
            driver.acquireUninterruptibly();
        }

        @Override
        <T> T request(boolean writes, Supplier<T> effect) throws IOException {
            driver.release();
            turn.acquireUninterruptibly();
            int fault = random.nextInt(150);
            isKilled |= fault == 0;
            if (isKilled || fault == 1) {
                throw new IOException("injected before the effect");
            }
            if (writes && fault == 2) {
                lateWrites.add(() -> {
                    var _ = effect.get();
                });
                throw new IOException("injected long before the effect");
            }
            T result = effect.get();
            if (writes && fault == 3) {
                throw new IOException("injected after the effect");
            }
            // The client's own retry: a conditional write loses against its first attempt.
            return writes && fault < 8 ? effect.get() : result;
        }
    }

    static LongStream seeds() {
        return LongStream.range(0, Seed.count(12)).map(index -> Seed.get() + index);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyKeptGenerationStaysWholeAndOrphansGo(long seed) throws Exception {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        String keep = List.of("0", "20s", "2m", "30d").get(Math.floorMod(seed, 4));
        change();
        for (int step = 0; step < STEPS || !writers.isEmpty(); step++) {
            if (step < STEPS && writers.size() < 3 && random.nextInt(writers.isEmpty() ? 1 : 20) == 0) {
                writers.add(new Writer(keep, random.nextInt(4) > 0));
            }
            if (random.nextInt(8) == 0) {
                change();
            }
            if (!lateWrites.isEmpty() && random.nextInt(30) == 0) {
                lateWrites.removeFirst().run();
            }
            advance(writers.get(random.nextInt(writers.size())), step);
            checkCatalog();
        }
        lateWrites.forEach(Runnable::run);
        cluster.pass(Duration.ofMinutes(61));
        cluster.backUp(reader, keep, true);
        checkCatalog();
        assertThat(store.objects.keySet()).isEqualTo(ModelCluster.needed(reader));
        assertThat(successes).isPositive();
    }

    private void change() {
        switch (random.nextInt(40)) {
            case 0 -> cluster.deleteBefore(random.nextLong(cluster.start, cluster.end + 1));
            case 1 -> {
                cluster.topicId = "topic-" + versions.size();
                cluster.end = 0;
                cluster.records.clear();
                cluster.start = 0;
            }
            case 2 -> {
                // An unclean election.
                cluster.leaderEpoch++;
                cluster.end = random.nextLong(cluster.start, cluster.end + 1);
                cluster.records.tailMap(cluster.end).clear();
            }
            default -> cluster.append("record of version " + versions.size());
        }
        cluster.metadata = Integer.toString(versions.size());
        versions.add(new TreeMap<>(cluster.records));
        cluster.pass(Duration.ofMillis(random.nextInt(4_000)));
    }

    private void advance(Writer writer, int step) throws Exception {
        if (step < writer.stalledUntil) {
            return;
        }
        writer.turn.release();
        driver.acquire();
        // Deletions follow a commit, so that is where a stall matters most.
        boolean hasCommitted = !Arrays.equals(store.objects.get(Keys.CATALOG), checkedCatalog);
        if (random.nextInt(hasCommitted ? 2 : 100) == 0) {
            writer.stalledUntil = step + random.nextInt(150);
        }
        if (writer.run.isDone()) {
            writers.remove(writer);
            try {
                writer.run.get();
                successes++;
                assertThat(check(reader.catalog().generations().getLast()).version)
                        .as("the newest generation after a success")
                        .isGreaterThanOrEqualTo(writer.firstVersion);
            } catch (ExecutionException e) {
                assertThat(e.getCause())
                        .isInstanceOf(IOException.class)
                        .hasMessageMatching(".*(injected|another backup is writing).*");
            }
        }
    }

    private void checkCatalog() throws IOException {
        byte[] catalog = store.objects.get(Keys.CATALOG);
        if (!Arrays.equals(catalog, checkedCatalog)) {
            checkedCatalog = catalog;
            needed.clear();
            List<Integer> order = new ArrayList<>();
            for (Generation generation : reader.find().orElseThrow().generations()) {
                order.add(check(generation).version);
                needed.addAll(check(generation).keys);
            }
            assertThat(order).isSorted();
        }
        assertThat(needed.stream()
                        .filter(key -> !store.objects.containsKey(key))
                        .findAny())
                .as("a missing object")
                .isEmpty();
    }

    /** Compares the generation's records with those of its version. */
    private Checked check(Generation generation) throws IOException {
        if (!checked.containsKey(generation.manifest())) {
            byte[] metadata = reader.read(reader.manifest(generation).metadata(), "the metadata");
            int version = Integer.parseInt(new String(metadata, StandardCharsets.UTF_8));
            assertThat(ModelCluster.restored(reader, generation)).isEqualTo(versions.get(version));
            checked.put(
                    generation.manifest(),
                    new Checked(version, reader.contents(generation).keys()));
        }
        return checked.get(generation.manifest());
    }
}
