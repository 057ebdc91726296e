package io.millrace.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.BackupRun;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.backup.Source;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupRunTest {

    /** One partition with a batch per record, and one job. */
    private static final class OneLog implements Source {
        static final byte[] JOB = "{}".getBytes(StandardCharsets.UTF_8);
        static final String JOB_SHA256 = "44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a";

        final NavigableMap<Long, byte[]> batches = new TreeMap<>();
        String clusterId = "cluster";
        long start;
        long end;
        long failAt = -1;
        IOException failure;

        void append(String... values) {
            for (String value : values) {
                SimpleRecord record = new SimpleRecord(0, value.getBytes(StandardCharsets.UTF_8));
                batches.put(
                        end,
                        Utils.toArray(MemoryRecords.withRecords(end++, Compression.NONE, record)
                                .buffer()));
            }
        }

        @Override
        public Snapshot snapshot() {
            return new Snapshot(
                    "id",
                    clusterId,
                    false,
                    new byte[] {1},
                    List.of(new Partition(1, "orders", "topic-id", 0, 0, start, end, 1_000_000, Optional.empty())),
                    List.of(new File("streams/jobs/a job.json", JOB.length, JOB_SHA256)));
        }

        @Override
        public byte[] records(Snapshot snapshot, Partition partition, long offset) throws IOException {
            if (offset == failAt) {
                failAt = -1;
                throw failure;
            }
            return batches.ceilingKey(offset) == null
                    ? new byte[0]
                    : batches.ceilingEntry(offset).getValue();
        }

        @Override
        public byte[] file(Snapshot snapshot, String path, long from) {
            return Arrays.copyOfRange(JOB, (int) from, JOB.length);
        }

        @Override
        public void renew(Snapshot snapshot) {}

        @Override
        public void release(Snapshot snapshot) {}
    }

    @TempDir
    private Path temp;

    private final OneLog log = new OneLog();

    private Path directory() {
        return temp.resolve("backup");
    }

    private Repository repository() throws IOException {
        return new Repository(ObjectStores.open(directory().toString(), Map.of()), Optional.empty());
    }

    private long backUp() throws Exception {
        BackupRun.Options options =
                new BackupRun.Options(Optional.empty(), false, 1, Duration.ZERO, InstantSource.system(), _ -> {});
        try (Closeable _ = DirectoryLock.acquire(directory())) {
            return new BackupRun(repository(), log, options).run().copiedBytes();
        }
    }

    private void restoreTo(Path data) throws IOException {
        Repository backup = repository();
        Manifest manifest = backup.manifest(backup.catalog().generations().getLast());
        new RestoreRun(backup, data, List.of()).run(manifest, (_, _, _) -> "new");
    }

    private List<Path> objects() throws IOException {
        return filesIn(directory().resolve("objects"));
    }

    private List<String> restored() throws IOException {
        Path data = Files.createTempDirectory(temp, "data");
        restoreTo(data);
        assertThat(data.resolve("streams/jobs/a job.json")).hasBinaryContent(OneLog.JOB);
        List<String> records = new ArrayList<>();
        for (Path segment : filesIn(data.resolve("broker/logs/orders-0"))) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                    .records()
                    .forEach(record -> records.add(record.offset() + Utils.utf8(record.value())));
        }
        return records;
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Test
    void aSecondBackupCopiesOnlyTheNewBatches() throws Exception {
        log.append("a", "b");
        backUp();
        assertThat(backUp()).isZero();
        log.append("c");
        assertThat(backUp()).isEqualTo(log.batches.get(2L).length);
        assertThat(restored()).containsExactly("0a", "1b", "2c");
    }

    @Test
    void manyRunsRestoreAsOneSegment() throws Exception {
        for (int run = 0; run < 12; run++) {
            log.append("a");
            backUp();
        }
        restoreTo(temp.resolve("data"));
        assertThat(filesIn(temp.resolve("data/broker/logs/orders-0"))).hasSize(1);
        assertThat(restored()).hasSize(12).startsWith("0a").endsWith("11a");
    }

    @Test
    void aKeyWhoseTombstoneWasCompactedAwayBetweenTwoBackupsDoesNotReturn() throws Exception {
        log.append("deleted", "kept");
        backUp();
        log.append("tombstone", "last");
        log.batches.keySet().removeAll(List.of(0L, 2L));
        backUp();
        assertThat(restored()).containsExactly("1kept", "3last");
        assertThat(objects()).as("metadata, job, manifest and one chunk").hasSize(4);
    }

    @Test
    void aLogThatWasTruncatedAndRewrittenIsCopiedAgain() throws Exception {
        log.append("a", "lost");
        backUp();
        log.end = 1;
        log.append("b", "c");
        backUp();
        assertThat(restored()).containsExactly("0a", "1b", "2c");
    }

    @Test
    void whatRetentionHasDeletedLeavesTheBackup() throws Exception {
        log.append("a", "b", "c");
        backUp();
        log.append("d", "e");
        log.start = 4;
        backUp();
        assertThat(restored()).containsExactly("4e");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatAFailedBackupHasWrittenIsRemovedBeforeTheNextCopiesAnything(boolean hasPrevious) throws Exception {
        log.append("a");
        if (hasPrevious) {
            backUp();
        }
        log.append("x".repeat(9 << 20), "c", "d");
        log.failure = new IOException("No space left on device");
        for (long offset : new long[] {3, 0}) {
            log.failAt = offset;
            assertThatThrownBy(this::backUp).hasMessage("No space left on device");
            assertThat(objects().stream().anyMatch(file -> file.toFile().length() > 9 << 20))
                    .isEqualTo(offset == 3);
        }
        backUp();
        assertThat(restored()).hasSize(4);
    }

    @Test
    void anInterruptedBackupLeavesThePreviousOneAndTheNextContinuesIt() throws Exception {
        log.append("a");
        backUp();
        String large = "x".repeat(100_000);
        log.append(large, "c");
        log.failAt = 2;
        log.failure = new IOException("killed");
        assertThatThrownBy(this::backUp).hasMessage("killed");
        assertThat(restored()).containsExactly("0a");

        log.failAt = 2;
        log.failure = new Source.UnavailableException("node 1 has gone down");
        backUp();
        assertThat(restored()).containsExactly("0a", "1" + large, "2c");
    }

    @Test
    void anInterruptedFirstBackupIsRefusedAsIncomplete() {
        log.append("a");
        log.failAt = 0;
        log.failure = new IOException("killed");
        assertThatThrownBy(this::backUp).hasMessage("killed");
        assertThatThrownBy(this::restored).hasMessageContaining("is incomplete");
    }

    @Test
    void everyChangedByteAndEveryMissingFileIsRefusedByName() throws Exception {
        log.append("a", "b");
        backUp();
        List<Path> files = new ArrayList<>(objects());
        files.add(directory().resolve("manifest"));
        assertThat(files).hasSize(5);
        for (Path file : files) {
            byte[] intact = Files.readAllBytes(file);
            for (int i = 0; i < intact.length; i++) {
                byte[] changed = intact.clone();
                changed[i] ^= 1;
                Files.write(file, changed);
                assertThatThrownBy(repository()::verify, "byte %d", i).hasMessageContaining(file.toString());
            }
            Files.delete(file);
            Path data = Files.createTempDirectory(temp, "data");
            assertThatThrownBy(() -> restoreTo(data)).hasMessageMatching(".*(is missing|is incomplete).*");
            assertThat(data).isEmptyDirectory();
            Files.write(file, intact);
        }
    }

    @Test
    void foreignDirectoriesAreRefusedAndLeftAlone() throws Exception {
        Path notes = Files.writeString(Files.createDirectory(directory()).resolve("notes"), "mine");
        assertThatThrownBy(this::backUp).hasMessageContaining("is not empty and does not contain a backup");
        Files.delete(notes);
        backUp();
        assertThatThrownBy(() -> restoreTo(temp)).hasMessageContaining(temp + " is not empty");
        log.clusterId = "other";
        assertThatThrownBy(this::backUp)
                .hasMessageContaining("has a backup of cluster cluster, but this is cluster other");
        repository().verify();
    }

    @Test
    void aManifestCannotNameAFileOutsideTheDataDirectory() {
        for (String path : List.of("plugins/../../x", "/etc/x", "broker/secured", "streams/..")) {
            assertThatThrownBy(() -> new Manifest.File(path, 0, "0".repeat(64), List.of()))
                    .hasMessageContaining("not a valid name");
        }
    }
}
