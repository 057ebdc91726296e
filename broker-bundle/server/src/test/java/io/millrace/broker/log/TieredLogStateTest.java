package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.replica.simulation.QuietLogging;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A tiered log knows the producers and leader epochs of records that it does not have. */
class TieredLogStateTest {

    private static final TopicPartition PARTITION = new TopicPartition("events", 0);
    /** Each batch has its own segment. */
    private static final LogConfig TIERED =
            LogConfig.of(Map.of("remote.storage.enable", "true", "segment.bytes", "100"));

    private static final long IDEMPOTENT = 7;
    private static final long TRANSACTIONAL = 8;

    private SimulatedDisk disk;
    private SteppedStore store;
    private SegmentedLog log;

    @AfterEach
    void kill() {
        if (store != null) {
            disk.unmount();
            store.abandon();
            store = null;
        }
    }

    @Test
    void aCrashDuringARestartLeavesTheWholeStateOrAShorterLog() {
        crashAtEachFileOperation(() -> appendPlain(3, 0), () -> log.replica().restartWith(stateAt100()), isDone -> {
            if (isDone || log.endOffset() > 3) {
                assertThat(log.startOffset()).isEqualTo(100);
                assertHasStateAt100();
            } else if (log.endOffset() > log.startOffset()) {
                assertThat(log.epochAt(log.endOffset() - 1)).isZero();
            }
        });
    }

    @Test
    void theStateSurvivesACrashAndATruncationToTheStart() {
        create();
        log.replica().restartWith(stateAt100());
        appendPlain(6, 5);
        log.flush().sync();
        kill();
        open();

        log.truncateTo(100);
        assertHasStateAt100();
        kill();
        disk.losePower(new Random(1));
        open();

        assertHasStateAt100();
    }

    @Test
    void aCrashWhileLocalSegmentsGoKeepsTheirProducersAndEpochs() {
        crashAtEachFileOperation(
                () -> {
                    log.append(idempotent(), Origin.CLIENT, 1, false);
                    // More rolls than snapshots wait in memory for the next checkpoint.
                    appendPlain(8, 2);
                },
                () -> {
                    log.deleteBefore(2);
                    retire();
                },
                isDone -> {
                    if (isDone || log.startOffset() > 0) {
                        assertThat(log.startOffset()).isEqualTo(2);
                        assertThat(log.append(idempotent(), Origin.CLIENT, 2, false)
                                        .duplicate())
                                .isTrue();
                        assertThat(log.endOfEpoch(1)).isEqualTo(new PartitionLog.EpochEnd(1, 1));
                    }
                });
    }

    @Test
    void theEpochsStayIfSegmentsGoAfterAStartAndBeforeTheTopicIsKnown() {
        create();
        appendPlain(1, 1);
        appendPlain(2, 2);
        log.deleteBefore(2);
        kill();
        openStore();

        store.store().applyRetention();

        PartitionLog found = store.store().log(PARTITION).orElseThrow();
        assertThat(found.segments()).isEqualTo(1);
        assertThat(found.epochAt(0)).isEqualTo(1);
    }

    @Test
    void aLogThatWasEmptiedWithoutItsStateSaysSo() {
        create();
        assertThat(log.replica().lacksState()).isFalse();
        log.replica().restartWith(stateAt100());

        log.truncateTo(50);

        assertThat(log.replica().lacksState()).isTrue();
    }

    @Test
    void aDamagedSnapshotLeavesTheLogAsItIs() {
        create();
        appendPlain(3, 0);

        assertThatThrownBy(() -> log.replica().restartWith(new LogState(100, ByteBuffer.allocate(20), Map.of())))
                .isInstanceOf(CorruptRecordException.class);
        assertThat(log.endOffset()).isEqualTo(3);
    }

    /** @param check runs after the restart; is told whether the action had returned */
    private void crashAtEachFileOperation(Runnable prepare, Runnable action, Consumer<Boolean> check) {
        boolean isDone = false;
        for (int operations = 1; !isDone; operations++) {
            // Seed 0 only kills the process.
            for (int seed = 0; seed < 6; seed++) {
                create();
                prepare.run();
                disk.failAfter(operations, () -> {});
                try {
                    QuietLogging.run(action);
                } catch (RuntimeException e) {
                    if (disk.isMounted()) {
                        throw e;
                    }
                }
                isDone = disk.isMounted();
                kill();
                if (seed > 0) {
                    disk.losePower(new Random(31L * operations + seed));
                }
                open();
                check.accept(isDone);
                kill();
            }
        }
    }

    private void assertHasStateAt100() {
        assertThat(log.endOffset()).isEqualTo(100);
        assertThat(log.replica().lacksState()).isFalse();
        assertThat(log.endOfEpoch(2)).isEqualTo(new PartitionLog.EpochEnd(2, 60));
        assertThat(log.epochAt(99)).isEqualTo(4);
        assertThat(log.producers().active())
                .extracting(producer -> List.of(producer.producerId(), producer.currentTransactionStart()))
                .containsExactlyInAnyOrder(List.of(IDEMPOTENT, -1L), List.of(TRANSACTIONAL, 90L));
        assertThat(log.append(idempotent(), Origin.CLIENT, 5, false).duplicate())
                .isTrue();
    }

    private static LogState stateAt100() {
        ProducerStates producers = new ProducerStates(PARTITION);
        producers.appended(idempotent().firstBatch());
        producers.appended(
                MemoryRecords.withTransactionalRecords(90, Compression.NONE, TRANSACTIONAL, (short) 0, 0, 4, record())
                        .firstBatch());
        return new LogState(100, producers.snapshot(), Map.of(2, 0L, 4, 60L));
    }

    private static MemoryRecords idempotent() {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, IDEMPOTENT, (short) 0, 0, record());
    }

    private static SimpleRecord record() {
        return new SimpleRecord(Clock.systemUTC().millis(), new byte[10]);
    }

    private void appendPlain(int batches, int leaderEpoch) {
        for (int i = 0; i < batches; i++) {
            log.append(MemoryRecords.withRecords(Compression.NONE, record()), Origin.CLIENT, leaderEpoch, false);
        }
    }

    private void retire() {
        try {
            LogRetention.apply(log, 0, Clock.systemUTC().millis());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void create() {
        disk = new SimulatedDisk(Clock.systemUTC()::millis);
        open();
    }

    private void openStore() {
        Duration never = Duration.ofDays(1);
        store = new SteppedStore(
                disk.mount("tiered-log-state"),
                new LogStoreConfig(Map.of(), never, never, never, 0, 0),
                Clock.systemUTC(),
                (_, _) -> {},
                () -> 0);
    }

    private void open() {
        openStore();
        log = (SegmentedLog)
                store.store().reopen(List.of(PARTITION), new Uuid(1, 1), TIERED).getFirst();
    }
}
