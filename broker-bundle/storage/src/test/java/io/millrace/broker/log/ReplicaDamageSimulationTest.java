package io.millrace.broker.log;

import static io.millrace.broker.log.LogFixture.ID;
import static io.millrace.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.follow.ReplicaStorage.Verified;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower's real log, with random appends, truncations and retention, is stopped or crashes, and a file is damaged.
 * A loss must be reported and repairable, and an intact log must not be reported.
 */
@Tag(Suite.SEEDED)
class ReplicaDamageSimulationTest {

    private enum Damage {
        NONE,
        MISSING_SEGMENT,
        SHORT_SEGMENT,
        EMPTY_SEGMENTS,
        FLIPPED_BIT,
        MISSING_DIRECTORY
    }

    /** The distance from the end of a segment to a byte in the value of its last record. */
    private static final int VALUE_FROM_END = 3;

    @Test
    void everyLossIsReportedAndAnIntactLogIsNot(@TempDir Path directory) throws Exception {
        for (long seed = Seed.get(); seed < Seed.get() + Seed.count(25); seed++) {
            run(seed, directory.resolve(Long.toString(seed)));
        }
    }

    private static void run(long seed, Path root) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        Path live = root.resolve("live");
        Path crashed = root.resolve("crashed");
        TreeMap<Long, String> values;
        try (LogStore store = LogFixture.open(live)) {
            SegmentedLog log = (SegmentedLog) store.create(PARTITION, ID, LogFixture.config(), 0);
            for (int step = 0; step < 8; step++) {
                change(store, log, random);
            }
            copyFromLeader(log, log.endOffset() + 10);
            log.flush().sync();
            log.dir().checkpoint().run();
            log.dir().checkpoint().write(Map.of());
            values = LogFixture.values(log);
            LogFixture.copy(live, crashed);
        }
        Path directory = random.nextBoolean() ? live : crashed;
        Damage damage = Damage.values()[random.nextInt(Damage.values().length)];
        damage(damage, LogFixture.logFolder(directory), random);

        String description = "seed " + seed + ", " + damage + " in " + directory.getFileName();
        try (LogStore store = LogFixture.open(directory)) {
            boolean lost = store.lostPartitions().contains(PARTITION);
            PartitionLog log = store.create(PARTITION, ID, LogFixture.config(), 0);
            log.follow(log.replica().checkpointedHighWatermark());
            if (random.nextBoolean()) {
                // It may run before the replica has a role.
                store.applyRetention();
            }
            scrub(log);
            if (damage == Damage.NONE) {
                assertThat(lost).as(description).isFalse();
                assertThat(store.isAsClosed()).as(description).isEqualTo(directory.equals(live));
            }
            if (!lost && log.replica().damagedFrom().isEmpty()) {
                assertThat(LogFixture.values(log)).as(description).isEqualTo(values);
            }

            log.replica().truncateDamage();
            if (log.endOffset() < values.firstKey()) {
                log.restartAt(values.firstKey());
            }
            copyFromLeader(log, values.lastKey() + 1);
            assertThat(LogFixture.values(log)).as(description).containsAllEntriesOf(values);
        }
        try (LogStore store = LogFixture.open(directory)) {
            assertThat(store.lostPartitions())
                    .as("after the repair, " + description)
                    .isEmpty();
        }
    }

    private static void change(LogStore store, SegmentedLog log, SplittableRandom random) {
        long offset = random.nextLong(log.startOffset(), log.endOffset() + 1);
        switch (random.nextInt(6)) {
            case 0 -> log.truncateTo(offset);
            case 1 -> {
                log.follow(log.endOffset());
                log.deleteBefore(offset);
                store.applyRetention();
            }
            case 2 -> {
                log.flush().sync();
                log.dir().checkpoint().run();
            }
            default -> copyFromLeader(log, log.endOffset() + random.nextInt(20));
        }
    }

    /** The leader's record at each offset is always the same. */
    private static void copyFromLeader(PartitionLog log, long end) {
        for (long offset = log.endOffset(); offset < end; offset++) {
            byte[] value = ("record " + offset + " ".repeat(100)).getBytes(StandardCharsets.UTF_8);
            SimpleRecord record = new SimpleRecord(Long.MAX_VALUE / 2, (ByteBuffer) null, ByteBuffer.wrap(value));
            log.appendAsReplica(MemoryRecords.withRecords(offset, Compression.NONE, 0, record), false);
        }
        log.follow(log.endOffset());
    }

    private static void scrub(PartitionLog log) {
        Verified verified = new Verified(log.startOffset(), 1);
        while (verified.bytes() > 0) {
            verified = log.replica().verify(verified.nextOffset(), 1 << 20);
        }
    }

    private static void damage(Damage damage, Path log, SplittableRandom random) throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.list(log)) {
            segments = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
        Path segment = segments.get(random.nextInt(segments.size()));
        switch (damage) {
            case NONE -> {}
            case MISSING_SEGMENT -> Files.delete(segment);
            case EMPTY_SEGMENTS -> {
                // With the last one, so that the start reads all of them.
                Files.write(segment, new byte[0]);
                Files.write(segments.getLast(), new byte[0]);
            }
            case MISSING_DIRECTORY -> LogFixture.delete(log);
            case SHORT_SEGMENT, FLIPPED_BIT -> {
                try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                    if (damage == Damage.SHORT_SEGMENT) {
                        file.setLength(random.nextLong(file.length()));
                    } else {
                        file.seek(file.length() - VALUE_FROM_END);
                        file.write('!');
                    }
                }
            }
        }
    }
}
