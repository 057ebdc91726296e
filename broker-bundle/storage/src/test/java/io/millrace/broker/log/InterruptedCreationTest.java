package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.journal.Journal;
import io.millrace.testing.disk.SimulatedDisk;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

/** The process is killed at each file operation of a log's creation, and the next process loses power. */
class InterruptedCreationTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final LogStoreConfig NO_BACKGROUND_WORK =
            new LogStoreConfig(Map.of(), DAY, DAY, DAY, 0, Journal.MIN_BYTES);
    private static final int RUNS_PER_OPERATION = 8;

    private final CompactedStore.HandClock clock = new CompactedStore.HandClock();

    @Test
    void aLogThatNeverHadARecordIsNotReportedAsLost() {
        SplittableRandom random = new SplittableRandom(1);
        boolean interrupted = true;
        for (int operation = 1; interrupted; operation++) {
            for (int run = 0; run < RUNS_PER_OPERATION; run++) {
                SimulatedDisk disk = new SimulatedDisk(clock::millis);
                interrupted = createAndKill(disk, operation);

                LogStore second = start(disk);
                create(second).dir().checkpoint().run();
                kill(disk, second);
                disk.losePower(random);

                LogStore third = start(disk);
                assertThat(third.lostPartitions())
                        .as("after a kill at operation %d", operation)
                        .isEmpty();
                kill(disk, third);
            }
        }
    }

    /** Returns false if the creation takes fewer file operations. */
    private boolean createAndKill(SimulatedDisk disk, int operation) {
        LogStore store = start(disk);
        disk.failAfter(operation, () -> {});
        try {
            create(store);
        } catch (KafkaException e) {
            if (disk.isMounted()) {
                throw e;
            }
        }
        boolean interrupted = !disk.isMounted();
        kill(disk, store);
        return interrupted;
    }

    private LogStore start(SimulatedDisk disk) {
        return LogStore.open(disk.mount("interrupted-creation"), NO_BACKGROUND_WORK, clock);
    }

    private static SegmentedLog create(LogStore store) {
        return (SegmentedLog) store.create(CompactedStore.TABLE, CompactedStore.ID, LogConfig.of(Map.of()), 0);
    }

    private static void kill(SimulatedDisk disk, LogStore store) {
        disk.unmount();
        store.dirSet().release();
    }
}
