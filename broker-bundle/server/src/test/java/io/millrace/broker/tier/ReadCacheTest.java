package io.millrace.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.broker.log.RemoteReadException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class ReadCacheTest {

    private static final long CAPACITY = 40;

    private final SteppedLoads loads = new SteppedLoads();
    private final Map<String, IOException> failures = new HashMap<>();
    private final Set<String> deleted = new HashSet<>();
    private final List<Piece> held = new ArrayList<>();
    private int attempts;
    private int wakes;
    private ReadCache<Piece> cache = cache(CAPACITY);

    private ReadCache<Piece> cache(long capacity) {
        return new ReadCache<>(capacity, held::remove, () -> loads.now, loads.running::add, loads.ticks::add);
    }

    private record Piece(ReadCacheTest test, String object, int index, long weight) implements ReadCache.Part<Piece> {

        @Override
        public Piece load() throws IOException {
            test.attempts++;
            if (test.failures.containsKey(object)) {
                throw test.failures.get(object);
            }
            test.held.add(this);
            return this;
        }

        @Override
        public boolean isLive() {
            return !test.deleted.contains(object);
        }

        @Override
        public void wakeReaders() {
            test.wakes++;
        }
    }

    private Piece piece(String object, int index) {
        return new Piece(this, object, index, 4);
    }

    private RemoteReadException miss(Piece piece) {
        return catchThrowableOfType(RemoteReadException.class, () -> cache.acquire(piece));
    }

    private ReadCache<Piece>.Lease load(Piece piece) {
        assertThat(miss(piece).isLoading()).isTrue();
        loads.finishAll();
        return cache.acquire(piece);
    }

    @Test
    void farMoreReadersThanRoomAllFinishWithinTheBound() {
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(4); seed++) {
            Random random = new Random(seed);
            int[] positions = new int[50];
            Map<Integer, ReadCache<Piece>.Lease> sending = new HashMap<>();
            for (int step = 0; Arrays.stream(positions).anyMatch(position -> position < 30); step++) {
                assertThat(step).as("steps of seed %d", seed).isLessThan(200_000);
                int reader = random.nextInt(positions.length);
                if (sending.containsKey(reader)) {
                    assertThat(held)
                            .as("seed %d", seed)
                            .contains(sending.get(reader).value());
                    sending.remove(reader).close();
                } else if (positions[reader] < 30) {
                    read(seed + "-" + reader % 20, positions, reader, sending);
                }
                if (!loads.running.isEmpty() && random.nextInt(10) == 0) {
                    loads.running.remove(random.nextInt(loads.running.size())).run();
                }
                loads.advance(step % 1_000 == 999 ? ReadCache.TICK_MS : 0);
                assertThat(held.stream().mapToLong(Piece::weight).sum()).isLessThanOrEqualTo(cache.weight());
                assertThat(cache.weight()).as("seed %d", seed).isLessThanOrEqualTo(CAPACITY);
            }
            sending.values().forEach(lease -> lease.close());
        }
    }

    /** Each piece takes three reads. Some are much larger than the others. */
    private void read(String object, int[] positions, int reader, Map<Integer, ReadCache<Piece>.Lease> sending) {
        int index = positions[reader] / 3;
        try {
            var lease = cache.acquire(new Piece(this, object, index, index % 7 == 3 ? 30 : 4));
            sending.put(reader, lease);
            if (++positions[reader] % 3 == 0) {
                lease.finish();
            }
        } catch (RemoteReadException e) {
            assertThat(e.isLoading()).isTrue();
        }
        cache.readAhead(new Piece(this, object, index + 1, (index + 1) % 7 == 3 ? 30 : 4));
    }

    @Test
    void aStalledSendDelaysOthersOnlyUntilItsLeaseEnds() {
        load(new Piece(this, "stalled", 0, CAPACITY)).finish();
        RemoteReadException waiting = miss(piece("other", 0));

        loads.advance(ReadCache.LEASE_MS - ReadCache.TICK_MS);
        assertThat(loads.running).isEmpty();
        miss(piece("other", 0));
        loads.advance(ReadCache.TICK_MS);
        loads.finishAll();

        assertThat(waiting.isRetryDue()).isTrue();
        assertThat(held).containsExactly(piece("other", 0));
    }

    @Test
    void aPartLargerThanTheCacheIsLoadedAlone() {
        try (var small = load(piece("small", 0))) {
            small.finish();
        }
        Piece large = new Piece(this, "large", 0, 2 * CAPACITY);

        assertThat(load(large).value()).isEqualTo(large);
        assertThat(held).containsExactly(large);
    }

    @Test
    void anObjectThatHangsLeavesLoadersForOthersAndIsReported() {
        cache = cache(1_000);
        for (int index = 0; index < 2 * ReadCache.MAX_LOADS; index++) {
            miss(piece("hanging", index));
        }
        List<Runnable> hanging = List.copyOf(loads.running);
        loads.running.clear();

        assertThat(load(piece("other", 0)).value()).isEqualTo(piece("other", 0));
        assertThat(cache.problems()).isEmpty();
        loads.advance(ReadCache.SLOW_MS);
        assertThat(miss(piece("hanging", 0)).isLoading()).isFalse();
        assertThat(cache.problems().getFirst().reason()).isEqualTo("the store has not delivered hanging within 10 s");

        hanging.forEach(Runnable::run);
        assertThat(cache.problems()).isEmpty();
    }

    @Test
    void aFailureIsRetriedOncePerTickAndClearsWithTheNextSuccess() {
        failures.put("a", new IOException("connection refused"));
        miss(piece("a", 0));
        loads.finishAll();
        RemoteReadException failed = miss(piece("a", 0));
        loads.finishAll();

        assertThat(failed).hasMessage("cannot load a: connection refused");
        assertThat(failed.isLoading() || failed.isRetryDue()).isFalse();
        assertThat(attempts).isOne();
        assertThat(cache.problems()).hasSize(1);

        failures.clear();
        loads.advance(ReadCache.TICK_MS);
        assertThat(failed.isRetryDue()).isTrue();
        assertThat(wakes).isEqualTo(2);
        miss(piece("a", 0));
        loads.finishAll();

        assertThat(cache.acquire(piece("a", 0)).value()).isEqualTo(piece("a", 0));
        assertThat(cache.problems()).isEmpty();
    }

    @Test
    void withoutReadersOnlyAMissingObjectStaysReportedUntilItsRecordsAreDeleted() {
        failures.put("away", new IOException("timeout"));
        failures.put("missing", new NoSuchFileException("missing"));
        miss(piece("away", 0));
        miss(piece("missing", 0));
        load(piece("intact", 0)).close();

        loads.advance(ReadCache.IDLE_MS);
        assertThat(cache.problems()).map(problem -> problem.part().object()).containsExactly("missing");

        deleted.add("missing");
        loads.advance(ReadCache.TICK_MS);
        assertThat(cache.problems()).isEmpty();
        assertThat(held).isEmpty();
        assertThat(loads.ticks).as("timers of an unused cache").isEmpty();
    }
}
