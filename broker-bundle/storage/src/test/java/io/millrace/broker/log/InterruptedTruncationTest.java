package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.journal.Journal;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The power fails at each file operation of a truncation. What remains must be a prefix of the log, without a hole. */
class InterruptedTruncationTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final LogStoreConfig NO_BACKGROUND_WORK =
            new LogStoreConfig(Map.of(), DAY, DAY, DAY, 0, Journal.MIN_BYTES);
    private static final int SEGMENTS = 3;
    private static final int RECORDS_PER_SEGMENT = 2;
    private static final int RUNS_PER_OPERATION = 8;

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3})
    void aFollowersTruncationLeavesNoHole(long offset) {
        losePowerAtEachOperation(offset, _ -> {}, node -> node.log.truncateTo(offset));
    }

    @Test
    void theRecoveryOfADamagedSegmentLeavesNoHole() {
        losePowerAtEachOperation(1, Node::damageSecondRecordAndKill, Node::start);
    }

    private static void losePowerAtEachOperation(long kept, Consumer<Node> prepare, Consumer<Node> truncate) {
        SplittableRandom random = new SplittableRandom(1);
        boolean interrupted = true;
        for (int operation = 1; interrupted; operation++) {
            for (int run = 0; run < RUNS_PER_OPERATION; run++) {
                try (Node node = new Node()) {
                    prepare.accept(node);
                    interrupted = node.failsAt(operation, truncate);
                    node.losePowerAndStart(random);
                    long end = node.log.endOffset();
                    assertThat(end).isBetween(kept, interrupted ? SEGMENTS * RECORDS_PER_SEGMENT : kept);
                    assertThat(LogFixture.values(node.log).keySet())
                            .as("offsets after a power failure at operation %d", operation)
                            .containsExactlyElementsOf(
                                    LongStream.range(0, end).boxed().toList());
                }
            }
        }
    }

    private static final class Node implements AutoCloseable {
        private final CompactedStore.HandClock clock = new CompactedStore.HandClock();
        private final SimulatedDisk disk = new SimulatedDisk(clock::millis);
        private Path directory;
        private LogStore store;
        private SegmentedLog log;

        Node() {
            mount();
            start();
            for (int segment = 0; segment < SEGMENTS; segment++) {
                clock.step(2 * DAY.toMillis());
                for (int i = 0; i < RECORDS_PER_SEGMENT; i++) {
                    SimpleRecord record = new SimpleRecord(clock.millis(), Utils.utf8("value"));
                    log.append(MemoryRecords.withRecords(Compression.NONE, record), Origin.CLIENT, 0, false);
                }
            }
            log.flush().sync();
            assertThat(log.segments()).isEqualTo(SEGMENTS);
        }

        void mount() {
            directory = disk.mount("interrupted-truncation");
        }

        void start() {
            store = LogStore.open(directory, NO_BACKGROUND_WORK, clock);
            LogConfig config = LogConfig.of(Map.of("segment.ms", Long.toString(DAY.toMillis()), "retention.ms", "-1"));
            log = (SegmentedLog) store.create(CompactedStore.TABLE, CompactedStore.ID, config, 0);
        }

        /** Returns false if the action takes fewer file operations. */
        boolean failsAt(int operation, Consumer<Node> action) {
            disk.failAfter(operation, () -> {});
            try {
                action.accept(this);
            } catch (KafkaException | IllegalStateException e) {
                if (disk.isMounted()) {
                    throw e;
                }
            }
            return !disk.isMounted();
        }

        void losePowerAndStart(SplittableRandom random) {
            close();
            disk.losePower(random);
            mount();
            start();
        }

        /** Kills the process. */
        @Override
        public void close() {
            disk.unmount();
            store.dirSet().release();
        }

        void damageSecondRecordAndKill() {
            try (FileChannel file = FileChannel.open(log.files().folder().log(0), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(Utils.utf8("X")), file.size() - 3);
                file.force(true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            close();
            mount();
        }
    }
}
