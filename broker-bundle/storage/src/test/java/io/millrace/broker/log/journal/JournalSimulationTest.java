package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The journal alone, with frequent truncations and rotations, on a disk that loses power in any operation. */
@Tag(Suite.SEEDED)
@Timeout(300)
class JournalSimulationTest {

    private static final int CRASHES = 200;

    private final SimulatedDisk disk = new SimulatedDisk(() -> 0);
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<ModelLog> logs = List.of(new ModelLog(0), new ModelLog(1), new ModelLog(2));
    private final Set<Long> truncated = new HashSet<>();
    private Random random;
    private Journal journal;
    private long nextRecord;
    private int restored;

    /** A log of unique numbers, one for each entry. */
    private final class ModelLog implements JournaledLog {

        final int partition;
        final List<Long> records = new ArrayList<>();
        int synced;
        int acknowledged;
        boolean isOffline;

        ModelLog(int partition) {
            this.partition = partition;
        }

        @Override
        public Uuid topicId() {
            return Uuid.ONE_UUID;
        }

        @Override
        public int partition() {
            return partition;
        }

        @Override
        public boolean isSynced(long offset) {
            return synced >= offset || offset > records.size();
        }

        @Override
        public void sync() {
            if (!isOffline && disk.isMounted()) {
                synced = records.size();
            }
        }

        void append() throws IOException {
            long record = nextRecord++;
            int bytes = random.nextInt(Long.BYTES, random.nextBoolean() ? 200 : 30_000);
            if (journal.add(this, records.size(), records.size() + 1L, bytes, buffer -> buffer.putLong(0, record))) {
                records.add(record);
            }
        }

        void truncate() throws IOException {
            int offset = Math.max(0, records.size() - random.nextInt(4));
            acknowledged = Math.min(acknowledged, offset);
            if (journal.truncate(this, offset)) {
                truncated.addAll(records.subList(offset, records.size()));
                keep(offset);
            }
        }

        void keep(int end) {
            records.subList(end, records.size()).clear();
            synced = end;
            acknowledged = end;
        }

        void recover(JournalReplay replay) throws IOException {
            int end = synced;
            for (var entry : replay.of(topicId(), partition)) {
                long record = entry.read().getLong();
                assertThat(truncated.contains(record))
                        .as("%s was truncated", entry)
                        .isFalse();
                if (entry.baseOffset() >= end) {
                    assertThat(record).as("record at offset %d", end).isEqualTo(records.get(end));
                    end++;
                    restored++;
                }
            }
            assertThat(end).as("end offset of log %d", partition).isGreaterThanOrEqualTo(acknowledged);
            keep(end);
            isOffline = false;
        }
    }

    /** Starts no thread. */
    private final class SteppedExecutor extends ScheduledThreadPoolExecutor {

        SteppedExecutor() {
            super(0);
        }

        @Override
        public void execute(Runnable task) {
            background.add(task);
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            runBackground();
            return true;
        }
    }

    static long[] seeds() {
        return LongStream.range(Seed.get(), Seed.get() + Seed.count(5)).toArray();
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void aReplayHasEveryAcknowledgedRecordAndNoTruncatedOne(long seed) throws IOException {
        random = new Random(seed);
        for (int crash = 0; crash < CRASHES; crash++) {
            Path directory = disk.mount("logs");
            JournalReplay replay = JournalReplay.read(directory);
            for (ModelLog log : logs) {
                log.recover(replay);
            }
            assertThat(replay.defects()).as("defects from a crash alone").isEmpty();
            disk.failAfter(random.nextInt(1, 150), () -> {});
            try {
                run(directory, replay);
            } catch (IOException e) {
                assertThat(disk.isMounted()).as("the disk works after %s", e).isFalse();
            }
            disk.losePower(random);
        }
        assertThat(restored).isPositive();
    }

    private void run(Path directory, JournalReplay replay) throws IOException {
        background.clear();
        journal = new Journal(directory, Journal.MIN_BYTES, new SteppedExecutor());
        // A start keeps the files while a log is offline.
        if (random.nextInt(8) > 0) {
            replay.delete();
        }
        for (int steps = random.nextInt(1_000); steps > 0 && disk.isMounted(); steps--) {
            step(logs.get(random.nextInt(logs.size())));
        }
        logs.forEach(ModelLog::sync);
        journal.close();
    }

    private void step(ModelLog log) throws IOException {
        log.isOffline |= random.nextInt(2_000) == 0;
        switch (log.isOffline ? 0 : random.nextInt(10)) {
            case 0 -> runBackground();
            case 1 -> log.truncate();
            case 2 -> journal.isReady(random.nextInt(1, 10));
            case 3, 4 -> commit();
            default -> log.append();
        }
    }

    private void commit() throws IOException {
        if (journal.isReady(1)) {
            journal.write();
            logs.forEach(log -> log.acknowledged = log.records.size());
        }
    }

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }
}
