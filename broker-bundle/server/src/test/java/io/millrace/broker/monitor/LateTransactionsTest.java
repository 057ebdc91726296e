package io.millrace.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.Verification;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With Kafka's defaults a transaction is late after 20 minutes. The records' timestamps are years old. */
class LateTransactionsTest {

    private static final long PRODUCER = 7;

    @TempDir
    private Path directory;

    private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private LogStore store;
    private PartitionLog log;

    @BeforeEach
    void open() {
        InstantSource time = () -> now;
        store = LogStore.open(directory, LogStoreConfig.standard(), time.withZone(ZoneOffset.UTC));
        log = store.create(
                new TopicPartition("orders", 0), new Uuid(1, 1), LogConfig.of(Map.of("retention.ms", "-1")), 0);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void anOpenTransactionIsReportedFromItsTimeoutUntilItsMarker() throws Exception {
        write(0);
        assertThat(findingsAfter(19)).isEmpty();
        write(1);
        assertThat(findingsAfter(20)).isEmpty();
        assertThat(findingsAfter(1)).singleElement().asString().startsWith("orders-0 from offset 0:");

        EndTransactionMarker abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        log.append(
                MemoryRecords.withEndTransactionMarker(0, 1, 0, PRODUCER, (short) 0, abort),
                Origin.COORDINATOR,
                0,
                false);
        assertThat(findingsAfter(60)).isEmpty();
    }

    @Test
    void theCoordinatorGetsItsTimeAgainAfterARestart() throws Exception {
        write(0);
        close();
        now = now.plus(Duration.ofDays(2));
        open();

        assertThat(findingsAfter(20)).isEmpty();
        assertThat(findingsAfter(1)).hasSize(1);
    }

    private void write(int sequence) throws InterruptedException {
        SimpleRecord record = new SimpleRecord(1, new byte[1]);
        MemoryRecords records =
                MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, sequence, record);
        log.append(records, Origin.CLIENT, 0, true, Verification.NOT_REQUIRED);
        log.awaitDurable(log.endOffset());
    }

    private List<String> findingsAfter(int minutes) {
        now = now.plus(Duration.ofMinutes(minutes));
        return new LateTransactions(() -> List.of(log), () -> 900_000)
                .findings().stream().map(Finding::detail).toList();
    }
}
