package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that were put into a log's folder while the node was stopped: backups, and topics of a Kafka cluster, of long ago even. */
class FilesOfOthersTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final String FIRST = "00000000000000000000.log";

    @TempDir
    Path folder;
    private Path node;
    private Path partition;

    @BeforeEach
    void aNodeHasAnEmptyTopic() {
        node = folder.resolve("node");
        partition = node.resolve(PARTITION.toString());
        write(node, 0);
    }

    private static void write(Path store, int records) {
        try (LogStore logs = open(store)) {
            PartitionLog log = logs.log(PARTITION).orElseGet(() -> logs.create(PARTITION, Uuid.randomUuid(), LogConfig.of(Map.of("segment.bytes", "1000")), 0));
            for (int i = 0; i < records; i++) {
                log.append(Batches.of("value-" + i), Origin.CLIENT, 0, true);
            }
        }
    }

    private static LogStore open(Path store) {
        return LogStore.open(store, LogStoreConfig.standard(), Clock.systemUTC());
    }

    /** As tar, rsync -a and cp -a do it: the folder gets the time that it had in the backup. */
    private void putBack(Path backup) throws IOException {
        try (Stream<Path> files = Files.list(backup)) {
            for (Path file : files.filter(file -> !file.endsWith("partition.metadata")).toList()) {
                Files.copy(file, partition.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Files.setLastModifiedTime(partition, FileTime.fromMillis(0));
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "3, 100", "100, 3", "100, 99"})
    void aBackupIsWholeWhateverWasThereBeforeAndWhateverTimeItsFolderHas(int before, int inBackup) throws Exception {
        Path other = folder.resolve("other");
        write(other, inBackup);
        write(node, before);
        try (Stream<Path> files = Files.list(partition)) {
            for (Path file : files.filter(file -> !file.endsWith("partition.metadata")).toList()) {
                Files.delete(file);
            }
        }
        putBack(other.resolve(PARTITION.toString()));
        List<String> values = new ArrayList<>(IntStream.range(0, inBackup).mapToObj(i -> "value-" + i).toList());
        for (int start = 0; start < 3; start++) {
            try (LogStore store = open(node)) {
                PartitionLog log = store.log(PARTITION).orElseThrow();
                assertThat(Batches.values(log)).as("start %d", start).isEqualTo(values);
                values.add("more-" + start);
                assertThat(log.append(Batches.of("more-" + start), Origin.CLIENT, 1, true).firstOffset()).isEqualTo(inBackup + start);
            }
        }
    }

    @Test
    void aFolderThatTheFirstReleasesClosedOpensWholeAlsoWhenItsFilesWereReplaced() throws Exception {
        Path other = folder.resolve("other");
        write(other, 100);
        Files.delete(node.resolve("closed-logs-checkpoint"));
        // Topic, partition, end offset, and a checksum of that line.
        Files.writeString(node.resolve("log-end-offset-checkpoint"), "0\n2\norders 0 0\n# 0 " + crc("orders 0 0") + "\n");
        putBack(other.resolve(PARTITION.toString()));
        try (LogStore store = open(node)) {
            assertThat(Batches.values(store.log(PARTITION).orElseThrow())).hasSize(100);
        }
        assertThat(node.resolve("log-end-offset-checkpoint")).doesNotExist();
    }

    private static String crc(String line) {
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(line.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }

    /** A topic that was begun with Kafka 0.8 and written to ever since, as it is on the disk of a Kafka 4. */
    @Test
    void recordsOfOldFormatsAreTakenOverWithTheirOffsetsAndTimes() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(OldMessages.plain(0, 0, -1, "oldest"));
        bytes.write(OldMessages.plain(0, 1, -1, "oldest too"));
        // Compacted: offsets are missing.
        bytes.write(OldMessages.plain(1, 5, 1000, "old"));
        bytes.write(OldMessages.packed(6, 2000, "packed", "packed too"));
        bytes.write(OldMessages.appendTime(8, 3000, "stamped"));
        MemoryRecords today = Batches.at(4000, "today");
        today.batches().iterator().next().setLastOffset(9);
        bytes.write(today.buffer().array(), 0, today.sizeInBytes());
        Files.write(partition.resolve(FIRST), bytes.toByteArray());
        for (int start = 0; start < 2; start++) {
            try (LogStore store = open(node)) {
                PartitionLog log = store.log(PARTITION).orElseThrow();
                assertThat(records(log)).containsExactly("0 -1 key=oldest", "1 -1 key=oldest too", "5 1000 key=old", "6 2000 key=packed", "7 2001 key=packed too",
                        "8 3000 key=stamped", "9 4000 null=today");
                assertThat(log.endOffset()).isEqualTo(10);
                assertThat(log.offsetForTimestamp(2001, 10).orElseThrow().offset).isEqualTo(7);
            }
        }
    }

    private static List<String> records(PartitionLog log) {
        List<String> records = new ArrayList<>();
        for (RecordBatch batch : log.read(0, 1 << 20, log.endOffset(), true).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                records.add(record.offset() + " " + record.timestamp() + " " + (record.hasKey() ? LogFixture.text(record.key()) : null) + "="
                        + LogFixture.text(record.value()));
            }
        }
        return records;
    }

    /** Kafka closed it, so that nobody reads its older segments at the start. */
    @Test
    void allSegmentsOfAFolderThatKafkaClosedAreTakenOver() throws Exception {
        Files.write(partition.resolve(FIRST), OldMessages.plain(1, 0, 1000, "old"));
        Files.write(partition.resolve("00000000000000000001.log"), OldMessages.appendTime(1, 2000, "stamped"));
        Files.delete(node.resolve("closed-logs-checkpoint"));
        try (LogStore store = open(node)) {
            PartitionLog log = store.log(PARTITION).orElseThrow();
            assertThat(Batches.values(log)).containsExactly("old", "stamped");
            assertThat(log.read(1, 1000, 2, true).batches().iterator().next().timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
        }
    }

    @Test
    void whatIsBehindADamagedMessageOfAnOldFormatIsKeptBesideTheLog() throws Exception {
        byte[] damaged = OldMessages.plain(1, 1, 1000, "damaged");
        damaged[damaged.length - 1] ^= 1;
        Files.write(partition.resolve(FIRST), OldMessages.plain(1, 0, 1000, "whole"));
        Files.write(partition.resolve(FIRST), damaged, java.nio.file.StandardOpenOption.APPEND);
        Files.write(partition.resolve("00000000000000000002.log"), OldMessages.plain(1, 2, 1000, "behind"));
        try (LogStore store = open(node)) {
            assertThat(Batches.values(store.log(PARTITION).orElseThrow())).containsExactly("whole");
        }
        assertThat(partition.resolve("00000000000000000002.log.unreachable")).exists();
        assertThat(partition.resolve(FIRST + ".damaged")).binaryContent().endsWith(damaged);
    }

    /** A follower fetches what is left of a compacted log, so that offsets are missing in the segment that it appends to. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void offsetsMayBeMissingInTheLastSegment(boolean closedByKafka) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (long offset : new long[] {0, 7, 8, 20}) {
            ByteBuffer batch = Batches.of("value-" + offset).buffer();
            bytes.write(batch.putLong(0, offset).array(), 0, batch.limit());
        }
        Files.write(partition.resolve(FIRST), bytes.toByteArray());
        if (closedByKafka) {
            Files.delete(node.resolve("closed-logs-checkpoint"));
        }
        try (LogStore store = open(node)) {
            PartitionLog log = store.log(PARTITION).orElseThrow();
            assertThat(Batches.values(log)).containsExactly("value-0", "value-7", "value-8", "value-20");
            assertThat(log.endOffset()).isEqualTo(21);
        }
    }

    @Test
    void recordsThatKafkaDeletedStayDeletedAndKafkaIsToldOfThoseDeletedHere() throws Exception {
        Path other = folder.resolve("other");
        write(other, 10);
        putBack(other.resolve(PARTITION.toString()));
        OffsetCheckpoint starts = new OffsetCheckpoint(node.resolve("log-start-offset-checkpoint"));
        starts.write(Map.of(PARTITION, 6L));
        try (LogStore store = open(node)) {
            assertThat(Batches.values(store.log(PARTITION).orElseThrow())).containsExactly("value-6", "value-7", "value-8", "value-9");
            store.log(PARTITION).orElseThrow().deleteBefore(8);
        }
        assertThat(starts.read()).containsExactly(Map.entry(PARTITION, 8L));
        try (LogStore store = open(node)) {
            assertThat(Batches.values(store.log(PARTITION).orElseThrow())).containsExactly("value-8", "value-9");
        }
    }
}
