package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.journal.Journal;
import io.millrace.testing.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A start finds that a log's files have changed, and the node crashes before its next checkpoint. */
class CrashAfterRescanTest {

    private static final String MOUNT = "crash-after-rescan";
    private static final long PRODUCER = 7;
    /** Nothing happens in the background. */
    private static final LogStoreConfig CONFIG = new LogStoreConfig(
            Map.of(), Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1), 0, Journal.MIN_BYTES);

    private final CompactedStore.HandClock clock = new CompactedStore.HandClock();
    private SimulatedDisk disk = new SimulatedDisk(clock::millis);
    private LogStore store;
    private SegmentedLog log;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anAbortedTransactionStaysAbortedWhereverTheStartCrashes() throws IOException {
        start();
        abort();
        Path segment = log.files().folder().log(0);
        store.close();
        Files.write(segment, new byte[10], StandardOpenOption.APPEND);
        disk.unmount();
        SimulatedDisk changed = disk.copy();

        boolean hasStarted = false;
        for (int changes = 1; !hasStarted; changes++) {
            store.close();
            disk = changed.copy();
            hasStarted = startAndCrash(changes);
            start();
            assertThat(log.abortedTransactions(0, log.endOffset()))
                    .as("after %d changes", changes)
                    .extracting(AbortedTransaction::firstOffset)
                    .containsExactly(0L);
        }
    }

    @Test
    void aTransactionThatIsAbortedBelowTheFormerRecoveryPointStaysAborted() throws IOException {
        start();
        for (int sequence = 0; sequence < 2; sequence++) {
            write(sequence);
        }
        Path segment = log.files().folder().log(0);
        store.close();
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(0);
        }
        disk.unmount();

        start();
        abort();
        kill();
        start();
        assertThat(log.abortedTransactions(0, log.endOffset())).hasSize(1);
    }

    @Test
    void aTornEndDoesNotReturnAfterAShutdownAndAPowerFailure() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            disk = new SimulatedDisk(clock::millis);
            start();
            abort();
            log.checkpoint().write();
            log.dir().checkpoint().write(Map.of());
            Files.write(log.files().folder().log(0), new byte[10], StandardOpenOption.APPEND, StandardOpenOption.SYNC);
            kill();
            start();
            store.close();
            disk.unmount();
            disk.losePower(new Random(seed));

            start();
            assertThat(log.isAsClosed()).as("seed %d", seed).isTrue();
            assertThat(log.files().folder().path().resolve(PartitionFolder.name(0) + ".log.damaged"))
                    .doesNotExist();
            store.close();
            disk.unmount();
        }
    }

    private void start() {
        open(disk.mount(MOUNT));
    }

    private void open(Path directory) {
        store = LogStore.open(directory, CONFIG, clock);
        log = (SegmentedLog) store.create(CompactedStore.TABLE, CompactedStore.ID, LogConfig.of(Map.of()), 0);
    }

    /** Crashes after that many changes of files, or after the start. Returns whether the start has ended. */
    private boolean startAndCrash(int changes) {
        Path directory = disk.mount(MOUNT);
        disk.failAfter(changes, () -> {});
        try {
            open(directory);
        } catch (IllegalStateException | KafkaException e) {
            assertThat(disk.isMounted())
                    .as("has crashed, not failed with %s", e)
                    .isFalse();
        }
        boolean hasStarted = disk.isMounted();
        disk.failAfter(0, () -> {});
        kill();
        return hasStarted;
    }

    private void kill() {
        disk.unmount();
        store.dirSet().release();
    }

    private void write(int sequence) {
        log.append(
                LogFixture.transactional(PRODUCER, sequence, "data"),
                Origin.CLIENT,
                0,
                false,
                Verification.NOT_REQUIRED);
    }

    private void abort() {
        write(0);
        log.append(LogFixture.marker(PRODUCER, ControlRecordType.ABORT), Origin.COORDINATOR, 0, false);
    }
}
