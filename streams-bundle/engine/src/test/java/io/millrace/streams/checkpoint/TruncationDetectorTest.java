package io.millrace.streams.checkpoint;

import static io.millrace.api.log.LogReader.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class TruncationDetectorTest {

    @Test
    void aJobFailsExactlyIfRecordsThatItHasReadWereReplaced() throws InterruptedException {
        int failures = 0;
        int runs = Seed.count(3_000);
        for (int run = 0; run < runs; run++) {
            failures += simulate(Seed.get() * 1_000_003 + run) ? 1 : 0;
        }
        assertThat(failures).isBetween(1, runs - 1);
    }

    /** Reads a part of a log, changes the log, and continues in the same run or a new one. Returns whether records were lost. */
    private static boolean simulate(long seed) throws InterruptedException {
        Random random = new Random(seed);
        MemoryLog log = new MemoryLog();
        growTo(log, 1 + random.nextInt(20), random);
        TruncationDetector reader = detector(log, Optional.empty());
        long position = readTo(reader, 0, 1 + random.nextLong(end(log)));
        Optional<BatchIdentity> committed = reader.lastBatchBefore(position);

        log.truncate(random.nextBoolean() ? end(log) : random.nextLong(end(log)));
        boolean isLost = end(log) < position;
        growTo(log, position + 1 + random.nextInt(5), random);
        if (!isLost) {
            log.compact(random.nextLong(end(log) + 1));
        }

        log.deleteRecords(random.nextLong(isLost ? position : position + 1));
        TruncationDetector next = random.nextBoolean() ? reader : detector(log, committed);
        assertThat(fails(next, position)).as("seed %d", seed).isEqualTo(isLost);
        if (isLost) {
            log.compact(random.nextLong(end(log) + 1));
            log.deleteRecords(random.nextLong(position + 1));
            assertThat(fails(detector(log, next.lastBatchBefore(position)), position))
                    .as("after the evidence may be gone, seed %d", seed)
                    .isTrue();
        }
        return isLost;
    }

    private static boolean fails(TruncationDetector reader, long position) throws InterruptedException {
        try {
            reader.awaitBeyond(position, READ_COMMITTED, Duration.ZERO);
            readTo(reader, position, reader.endOffset(READ_COMMITTED));
            return false;
        } catch (UnfitStateException _) {
            return true;
        }
    }

    @Test
    void aJobContinuesOnceTheLostRecordsAreBack() throws InterruptedException {
        MemoryLog log = logOf("a", "b");
        TruncationDetector first = detector(log, Optional.empty());
        readTo(first, 0, 2);

        TruncationDetector second = detector(log, first.lastBatchBefore(2).map(batch -> batch.withSuspect(true)));
        assertThat(fails(second, 2)).isFalse();
        assertThat(second.lastBatchBefore(2)).isEqualTo(first.lastBatchBefore(2));
    }

    @Test
    void theLossOfRecordsThatWereOnlyReadAheadDoesNotFailTheNextRun() throws InterruptedException {
        MemoryLog log = logOf("a", "b", "c");
        TruncationDetector first = detector(log, Optional.empty());
        readTo(first, 0, 3);
        log.truncate(1);
        log.append("d", "new");

        TruncationDetector second = detector(log, first.lastBatchBefore(1));
        assertThat(second.awaitBeyond(1, READ_COMMITTED, Duration.ZERO)).isTrue();
        assertThat(readTo(second, 1, 2)).isEqualTo(2);
    }

    @Test
    void anIdleJobNoticesThatItsInputIsShorterOrHasOtherRecords() {
        MemoryLog log = logOf("a", "b");
        TruncationDetector running = detector(log, Optional.empty());
        readTo(running, 0, 2);
        log.truncate(1);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < TruncationDetector.WAITS_PER_READ; i++) {
                        running.awaitBeyond(2, READ_COMMITTED, Duration.ZERO);
                    }
                })
                .isInstanceOf(OffsetOutOfRangeException.class);

        log.append("c", "new");
        TruncationDetector restarted = detector(log, running.lastBatchBefore(2));
        assertThatThrownBy(() -> restarted.awaitBeyond(2, READ_COMMITTED, Duration.ZERO))
                .hasMessage("replaced 1");
    }

    @Test
    void nothingIsReturnedWhileTheLastBatchIsInAnUnreachableRemoteStore() {
        MemoryLog log = logOf("a", "b");
        TruncationDetector first = detector(log, Optional.empty());
        readTo(first, 0, 1);
        PartlyRemoteLog tiered = new PartlyRemoteLog(log);
        TruncationDetector second = detector(tiered, first.lastBatchBefore(1));

        LogSlice held = second.read(1, 1, READ_COMMITTED);
        assertThat(held.nextOffset()).isOne();
        assertThat(held.endOffset()).as("so that the job shows its lag").isEqualTo(2);
        tiered.reachable = true;
        assertThat(second.read(1, 1, READ_COMMITTED).nextOffset()).isEqualTo(2);
    }

    /** Has offset 0 in a remote store. */
    private static final class PartlyRemoteLog implements LogReader {

        private final MemoryLog log;
        private boolean reachable;

        PartlyRemoteLog(MemoryLog log) {
            this.log = log;
        }

        @Override
        public long startOffset() {
            return log.startOffset();
        }

        @Override
        public long endOffset(Isolation isolation) {
            return log.endOffset(isolation);
        }

        @Override
        public LogSlice read(long offset, int maxBytes, Isolation isolation) {
            return offset > 0 || reachable
                    ? log.read(offset, maxBytes, isolation)
                    : new LogSlice(ByteBuffer.allocate(0), offset, end(log), List.of());
        }

        @Override
        public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) {
            return log.awaitBeyond(offset, isolation, timeout);
        }
    }

    private static TruncationDetector detector(LogReader log, Optional<BatchIdentity> lastBatch) {
        return new TruncationDetector(log, lastBatch, offset -> new UnfitStateException("replaced " + offset));
    }

    private static long readTo(LogReader reader, long from, long end) {
        long position = from;
        while (position < end) {
            position = reader.read(position, 1, READ_COMMITTED).nextOffset();
        }
        return position;
    }

    private static MemoryLog logOf(String... keys) {
        MemoryLog log = new MemoryLog();
        for (String key : keys) {
            log.append(key, "old");
        }
        return log;
    }

    private static void growTo(MemoryLog log, long end, Random random) {
        while (end(log) < end) {
            String[] keysAndValues = new String[2 + 2 * random.nextInt(3)];
            for (int i = 0; i < keysAndValues.length; i++) {
                keysAndValues[i] = String.valueOf(random.nextInt(5));
            }
            log.append(keysAndValues);
        }
    }

    private static long end(MemoryLog log) {
        return log.endOffset(READ_COMMITTED);
    }
}
