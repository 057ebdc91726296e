package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.clean.LogCleaner;
import io.millrace.broker.settings.CleanerSettings;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the effect of the log cleaner's settings on the compaction of one log. */
@Timeout(60)
class CleanerEffectsTest {

    private static final int KEYS = 200;

    @TempDir
    private Path directory;

    private LogStore store;
    private LogCleaner cleaner;
    private PartitionLog log;

    @AfterEach
    void stop() {
        cleaner.close();
        store.close();
    }

    /** A key takes 24 bytes, so a thousandth of 1 MiB holds 43 of them. */
    @ParameterizedTest
    @CsvSource({"1048576, 0.001, true", "1048576, 0.9, false", "134217728, 0.001, false"})
    void keysThatDoNotFitTheBufferTakeSeveralPasses(String bytes, String loadFactor, boolean several) throws Exception {
        start(
                Map.of("log.cleaner.dedupe.buffer.size", bytes, "log.cleaner.io.buffer.load.factor", loadFactor),
                Map.of("min.cleanable.dirty.ratio", "0"));
        write(KEYS);
        assertThat(clean()).isPositive().matches(passes -> passes > 1 == several);
    }

    @Test
    void theCleanerReadsThroughABufferOfTheConfiguredSize() throws Exception {
        start(Map.of("log.cleaner.io.buffer.size", "33554432"), Map.of());
        write(KEYS);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        clean();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .as("half of it is for reading")
                .isGreaterThan(16 << 20);
    }

    @Test
    void theCleanerIsNoFasterThanItsRate() throws Exception {
        start(Map.of("log.cleaner.io.max.bytes.per.second", "40000"), Map.of());
        write(KEYS);
        long startNanos = System.nanoTime();
        clean();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        assertThat(seconds).isGreaterThan(cleaner.status().bytesRead() / 40_000.0 / 2);
    }

    @ParameterizedTest
    @CsvSource({"0.1, 9223372036854775807, 2", "0.9, 9223372036854775807, 1", "0.9, 3600000, 2"})
    void aLogIsCleanedAgainWhenItIsDirtyEnoughOrOverdue(String ratio, String maxLag, long cleanings) throws Exception {
        start(Map.of(), Map.of("min.cleanable.dirty.ratio", ratio, "max.compaction.lag.ms", maxLag));
        write(KEYS);
        assertThat(clean()).isEqualTo(1);
        write(KEYS / 2);
        assertThat(clean()).isEqualTo(cleanings);
    }

    private void start(Map<String, String> nodeSettings, Map<String, String> topicSettings) {
        Map<String, String> node = new HashMap<>(nodeSettings);
        node.put("log.cleaner.backoff.ms", "86400000");
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        cleaner = LogCleaner.start(store.compactedLogs(), CleanerSettings.of(NodeSettings.of(node)), Clock.systemUTC());
        Map<String, String> topic = new HashMap<>(topicSettings);
        topic.putAll(Map.of("cleanup.policy", "compact", "segment.bytes", "4000"));
        log = store.create(List.of(new TopicPartition("table", 0)), new Uuid(1, 1), LogConfig.of(topic))
                .getFirst();
    }

    /** Appends records with timestamps that are two hours old. */
    private void write(int keys) throws InterruptedException {
        for (int key = 0; key < keys; key++) {
            SimpleRecord record = new SimpleRecord(
                    System.currentTimeMillis() - 7_200_000, ("key-" + key).getBytes(UTF_8), new byte[1]);
            log.append(MemoryRecords.withRecords(Compression.NONE, record), Origin.CLIENT, 0, true);
        }
        log.requestDurable();
        log.awaitDurable(log.endOffset());
    }

    /** Runs the cleaner and returns its total number of passes. */
    private long clean() throws InterruptedException {
        cleaner.cleanNow();
        return cleaner.status().cleanings();
    }
}
