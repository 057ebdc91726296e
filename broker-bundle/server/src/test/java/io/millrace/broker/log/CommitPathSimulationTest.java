package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.journal.Journal;
import io.millrace.broker.log.journal.JournalEntry;
import io.millrace.broker.log.journal.JournalReplay;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real logs whose load moves them between the journal and direct syncs, on a disk that loses power in any operation. */
@Tag(Suite.SEEDED)
@Timeout(120)
class CommitPathSimulationTest {

    private static final Uuid TOPIC = new Uuid(7, 9);
    private static final Clock CLOCK = Clock.fixed(Instant.ofEpochSecond(1_800_000_000), ZoneOffset.UTC);
    private static final Duration NEVER = Duration.ofDays(1);
    private static final LogStoreConfig CONFIG =
            new LogStoreConfig(Map.of(), NEVER, NEVER, NEVER, 0, Journal.MIN_BYTES);
    private static final int LARGE = 4_000;

    private final SimulatedDisk disk = new SimulatedDisk(CLOCK::millis);
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<Partition> partitions = List.of(new Partition(0), new Partition(1), new Partition(2));
    private Random random = new Random(Seed.get());
    private Path directory;
    private SteppedStore store;

    /** A log, and what it should hold. */
    private final class Partition {

        final int number;
        /** The checksum of each offset's batch. */
        final List<Long> written = new ArrayList<>();

        SegmentedLog log;
        long acknowledged;
        int epoch;
        boolean isBusy;

        Partition(int number) {
            this.number = number;
        }

        void append(int bytes, boolean awaited) {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(CLOCK.millis(), value));
            written.add(batch.firstBatch().checksum());
            log.append(batch, Origin.CLIENT, epoch, awaited);
            if (awaited) {
                log.requestDurable();
            }
        }

        void produce() {
            for (int batches = isBusy ? random.nextInt(2, 6) : 1; batches > 0; batches--) {
                append(random.nextInt(1, isBusy ? 2 * LARGE : 200), random.nextInt(10) > 0);
            }
        }

        void truncate() {
            int offset = Math.max(0, written.size() - random.nextInt(10));
            acknowledged = Math.min(acknowledged, offset);
            log.truncateTo(offset);
            written.subList(offset, written.size()).clear();
            log.lead(++epoch);
        }

        void recover() {
            LogConfig config = LogConfig.of(Map.of("segment.bytes", "300000"));
            log = (SegmentedLog) store.store().create(new TopicPartition("orders", number), TOPIC, config, epoch);
            List<Long> found = new ArrayList<>();
            while (found.size() < log.endOffset()) {
                RecordBatch batch = log.read(found.size(), 1, log.endOffset(), true)
                        .batches()
                        .iterator()
                        .next();
                batch.ensureValid();
                assertThat(batch.baseOffset()).isEqualTo(found.size());
                found.add(batch.checksum());
            }
            assertThat(log.endOffset()).as("end of %d", number).isBetween(acknowledged, (long) written.size());
            written.subList(found.size(), written.size()).clear();
            assertThat(found).as("batches of %d", number).isEqualTo(written);
        }
    }

    static long[] seeds() {
        return LongStream.range(Seed.get(), Seed.get() + Seed.count(5)).toArray();
    }

    @AfterEach
    void release() {
        disk.unmount();
        store.abandon();
    }

    private void start() {
        background.clear();
        directory = disk.mount("commit-path");
        SteppedStore.Timer timer = (delayMs, task) -> {
            if (delayMs == 0) {
                background.add(task);
            }
        };
        store = new SteppedStore(directory, CONFIG, CLOCK, timer, () -> 0);
        partitions.forEach(Partition::recover);
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void acknowledgedRecordsSurviveOnBothPathsAndAcrossSwitches(long seed) {
        random = new Random(seed);
        int[] switchesTo = new int[2];
        start();
        for (int crash = 0; crash < 6 || switchesTo[0] == 0 || switchesTo[1] == 0; crash++) {
            assertThat(crash).as("crashes until logs have switched both ways").isLessThan(50);
            disk.failAfter(random.nextInt(1, 1_000), () -> {});
            while (disk.isMounted()) {
                List<Boolean> before = paths();
                step();
                List<Boolean> after = paths();
                for (int i = 0; i < after.size(); i++) {
                    switchesTo[after.get(i) ? 1 : 0] += after.get(i).equals(before.get(i)) ? 0 : 1;
                }
            }
            store.abandon();
            if (random.nextInt(4) > 0) {
                disk.losePower(random);
            }
            start();
        }
    }

    private List<Boolean> paths() {
        return partitions.stream()
                .map(partition -> partition.log.flush().isSyncedDirectly())
                .toList();
    }

    private void step() {
        Partition partition = partitions.get(random.nextInt(partitions.size()));
        try {
            switch (random.nextInt(60)) {
                case 0 -> partition.isBusy = !partition.isBusy;
                case 1 -> partition.truncate();
                case 2 -> partition.log.dir().checkpoint().run();
                case 3, 4, 5, 6 -> runBackground();
                default -> partition.produce();
            }
            if (random.nextBoolean()) {
                store.write();
            }
        } catch (RuntimeException e) {
            if (disk.isMounted()) {
                throw e;
            }
            return;
        }
        // Also after a failure, which must not have advanced the offset.
        partitions.forEach(each -> each.acknowledged = each.log.flush().durableOffset());
    }

    private void commitBursts(Partition partition, int bursts, int batches) {
        for (int burst = 0; burst < bursts; burst++) {
            for (int i = 0; i < batches; i++) {
                partition.append(LARGE, true);
            }
            store.write();
            runBackground();
            assertThat(partition.log.flush().durableOffset()).isEqualTo(partition.log.endOffset());
        }
    }

    private long journaledEnd(Partition partition) throws IOException {
        return JournalReplay.read(directory).of(TOPIC, partition.number).stream()
                .mapToLong(JournalEntry::endOffset)
                .max()
                .orElse(0);
    }

    @Test
    void aBusyLogWritesEachByteOnceWhileAQuietOneUsesTheJournal() throws IOException {
        start();
        Partition busy = partitions.get(0);
        Partition quiet = partitions.get(1);
        commitBursts(busy, CommitPath.AVERAGED_COMMITS, 4);
        long switched = busy.log.endOffset();
        commitBursts(busy, 20, 4);
        assertThat(journaledEnd(busy)).isBetween(1L, switched);
        commitBursts(quiet, 20, 1);
        assertThat(journaledEnd(quiet)).isEqualTo(quiet.log.endOffset());

        commitBursts(busy, 2 * CommitPath.AVERAGED_COMMITS, 1);
        assertThat(journaledEnd(busy)).isEqualTo(busy.log.endOffset());
    }

    @Test
    void aLogLeavesTheDirectPathWhenItsBatchesQueueOnlyBecauseManyLogsWaitForASync() {
        start();
        Partition busy = partitions.getFirst();
        commitBursts(busy, 2 * CommitPath.AVERAGED_COMMITS, 2);
        assertThat(busy.log.flush().isSyncedDirectly()).isTrue();
        List<Partition> others = IntStream.range(0, 3 * SegmentSyncer.MAX_THREADS)
                .mapToObj(i -> new Partition(partitions.size() + i))
                .toList();
        others.forEach(Partition::recover);
        for (int commit = 0; busy.log.flush().isSyncedDirectly(); commit++) {
            assertThat(commit).isLessThan(CommitPath.AVERAGED_COMMITS);
            busy.append(LARGE, true);
            busy.append(LARGE, true);
            // Too large for this journal.
            others.forEach(other -> other.append(10 * LARGE, true));
            store.write();
        }
    }

    @Test
    void aFailedDirectSyncAcknowledgesNothingAndTakesTheLogOffline() {
        start();
        Partition busy = partitions.getFirst();
        commitBursts(busy, CommitPath.AVERAGED_COMMITS, 4);
        assertThat(busy.log.flush().isSyncedDirectly()).isTrue();
        long durable = busy.log.endOffset();
        busy.append(LARGE, true);
        disk.failAfter(1, () -> {});
        store.write();
        assertThat(busy.log.flush().durableOffset()).isEqualTo(durable);
        assertThat(busy.log.isOnline()).isFalse();
    }
}
