package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.CompactedStore.HandClock;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader writes and compacts its real log at random, while a follower falls behind and compacts its own. */
@Tag(Suite.SEEDED)
class CompactedReplicaSimulationTest {

    private static final int STEPS = 150;
    private static final int KEYS = 6;
    private static final long PRODUCER = 7;

    @TempDir
    private Path directory;

    @Test
    void compactionKeepsBatchBoundariesAndAFollowerAlwaysCatchesUp() throws Exception {
        for (int run = 0; run < Seed.count(3); run++) {
            HandClock clock = new HandClock();
            try (CompactedStore leader = new CompactedStore(directory.resolve("leader-" + run), clock);
                    CompactedStore follower = new CompactedStore(directory.resolve("follower-" + run), clock)) {
                simulate(Seed.get() + run, leader, follower);
            }
        }
    }

    private static void simulate(long seed, CompactedStore leaderStore, CompactedStore followerStore) throws Exception {
        Random random = new Random(seed);
        PartitionLog leader = leaderStore.table();
        PartitionLog follower = followerStore.table();
        Set<List<Long>> appended = new HashSet<>();
        Map<String, String> expected = new HashMap<>();
        int sequence = 0;
        for (int step = 0; step < STEPS; step++) {
            long start = leader.endOffset();
            String key = "key-" + random.nextInt(KEYS);
            String value = step + "x".repeat(random.nextInt(300));
            switch (random.nextInt(20)) {
                case 0, 1 -> assertThat(leaderStore.clean().uncleanable()).isEmpty();
                case 2 -> assertThat(followerStore.clean().uncleanable()).isEmpty();
                case 3 -> Replication.catchUp(leader, follower, random.nextLong(start + 1), 1 + random.nextInt(500));
                case 4, 5, 6, 7 -> {
                    boolean commits = random.nextBoolean();
                    leaderStore.put(leader, PRODUCER, sequence++, key, value);
                    leaderStore.end(leader, PRODUCER, commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT);
                    appended.addAll(List.of(List.of(start, start), List.of(start + 1, start + 1)));
                    if (commits) {
                        expected.put(key, value);
                    }
                }
                default -> {
                    SimpleRecord[] records = Stream.generate(() ->
                                    new SimpleRecord(leaderStore.clock.millis(), Utils.utf8(key), Utils.utf8(value)))
                            .limit(1 + random.nextInt(2))
                            .toArray(SimpleRecord[]::new);
                    leader.append(MemoryRecords.withRecords(Compression.NONE, records), Origin.CLIENT, 0, false);
                    appended.add(List.of(start, leader.endOffset() - 1));
                    expected.put(key, value);
                }
            }
        }
        Replication.catchUp(leader, follower, leader.endOffset(), 1_000);
        for (PartitionLog log : List.of(leader, follower)) {
            assertThat(boundaries(log)).as("seed %d", seed).isSubsetOf(appended);
            assertThat(CompactedStore.tableOf(log)).as("seed %d", seed).isEqualTo(expected);
            assertThat(log.lastStableOffset()).as("seed %d", seed).isEqualTo(leader.endOffset());
        }
    }

    private static List<List<Long>> boundaries(PartitionLog log) {
        List<List<Long>> boundaries = new ArrayList<>();
        for (Segment segment : ((SegmentedLog) log).files().segments().all()) {
            segment.batchesFrom(0).forEach(batch -> boundaries.add(List.of(batch.baseOffset(), batch.lastOffset())));
        }
        return boundaries;
    }
}
