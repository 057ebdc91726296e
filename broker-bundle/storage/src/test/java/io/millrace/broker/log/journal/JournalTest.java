package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class JournalTest {

    /** Bytes of one stretch: a quarter of a round of the smallest journal. */
    private static final int BYTES = 16 * 1024;

    @TempDir
    private Path folder;
    private Journal journal;
    private final ExecutorService background = Executors.newSingleThreadExecutor();
    private final SomeLog log = new SomeLog(3);

    /** A log whose bytes tell their offset. */
    private static final class SomeLog implements JournaledLog {

        private final Uuid topicId = Uuid.randomUuid();
        private final int partition;
        private volatile long end;
        private volatile long synced;
        private volatile boolean offline;

        SomeLog(int partition) {
            this.partition = partition;
        }

        @Override
        public Uuid topicId() {
            return topicId;
        }

        @Override
        public int partition() {
            return partition;
        }

        @Override
        public boolean isSynced(long offset) {
            return synced >= offset;
        }

        @Override
        public void sync() {
            synced = offline ? synced : end;
        }

        boolean addTo(Journal journal) throws IOException {
            long at = end;
            boolean added = journal.add(this, at, at + 1, BYTES, space -> {
                for (int i = 0; i < BYTES; i += Long.BYTES) {
                    space.putLong(at);
                }
                space.flip();
            });
            end = added ? at + 1 : at;
            return added;
        }
    }

    @BeforeEach
    void begin() throws IOException {
        journal = new Journal(folder, Journal.MIN_BYTES, background);
    }

    private void awaitReady() {
        while (!journal.isReady(1)) {
            LockSupport.parkNanos(100_000);
        }
    }

    /** Writes a round with one stretch. */
    private void write(SomeLog which) throws IOException {
        awaitReady();
        assertThat(which.addTo(journal)).isTrue();
        journal.write();
    }

    /** A file of the journal goes when a larger one takes its place, perhaps while it is read. */
    private List<Long> offsets(SomeLog which) throws IOException {
        while (true) {
            try {
                return found(which);
            } catch (NoSuchFileException gone) {
                Thread.onSpinWait();
            }
        }
    }

    private List<Long> found(SomeLog which) throws IOException {
        List<Long> offsets = new ArrayList<>();
        for (JournalEntry stretch : JournalReplay.read(folder).of(which.topicId, which.partition)) {
            ByteBuffer bytes = stretch.read();
            assertThat(bytes.remaining()).isEqualTo(BYTES);
            assertThat(stretch.endOffset()).isEqualTo(stretch.baseOffset() + 1);
            while (bytes.hasRemaining()) {
                assertThat(bytes.getLong()).isEqualTo(stretch.baseOffset());
            }
            offsets.add(stretch.baseOffset());
        }
        return offsets;
    }

    private List<Path> files() throws IOException {
        JournalDirectory directory = new JournalDirectory(folder);
        return directory.list().stream().map(directory::file).toList();
    }

    private Path file() throws IOException {
        List<Path> files = files();
        assertThat(files).hasSize(1);
        return files.getFirst();
    }

    @Test
    void whatWasWrittenIsFoundByLogAndInOrder() throws IOException {
        SomeLog other = new SomeLog(3);
        awaitReady();
        log.addTo(journal);
        other.addTo(journal);
        log.addTo(journal);
        journal.write();
        write(log);
        assertThat(offsets(log)).containsExactly(0L, 1L, 2L);
        assertThat(offsets(other)).containsExactly(0L);
        assertThat(offsets(new SomeLog(3))).isEmpty();
    }

    @Test
    void aRoundThatIsFullTakesNoMore() throws IOException {
        awaitReady();
        while (log.addTo(journal)) {
            assertThat(log.end).isLessThan(4);
        }
        journal.write();
        assertThat(log.end).isEqualTo(3);
        write(log);
        assertThat(offsets(log)).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void aFileIsWrittenAgainOnlyWhenItsLogsAreSynced() throws IOException {
        for (int i = 0; i < 400; i++) {
            write(log);
            List<Long> found = offsets(log);
            long synced = log.synced;
            for (long offset = synced; offset < log.end; offset++) {
                assertThat(found).as("synced up to %d", synced).contains(offset);
            }
        }
        assertThat(log.synced).isPositive();
        assertThat(files()).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void whenManyLogsComeALargerFileTakesThePlaceOfASmallOneThatIsNotFull() throws Exception {
        write(log);
        long small = Files.size(file());
        while (log.synced == 0) {
            assertThat(journal.isReady(100)).isTrue();
            LockSupport.parkNanos(100_000);
        }
        write(log);
        assertThat(offsets(log)).contains(1L);
        // The background task deletes the small file after it has synced the log.
        background.submit(() -> { }).get();
        assertThat(file()).hasSize(2 * small);
    }

    @Test
    void whatALogThatWentOfflineNeedsIsKept() throws IOException {
        SomeLog lost = new SomeLog(9);
        lost.offline = true;
        write(lost);
        for (int i = 0; i < 200; i++) {
            write(log);
        }
        assertThat(offsets(lost)).containsExactly(0L);
        log.sync();
        journal.close();
        assertThat(offsets(lost)).containsExactly(0L);
    }

    @Test
    void anOrderlyEndLeavesNothing() throws IOException {
        for (int i = 0; i < 40; i++) {
            write(log);
        }
        log.sync();
        journal.close();
        assertThat(files()).isEmpty();
    }

    @Test
    void whatIsNeededSurvivesTheEnd() throws IOException {
        write(log);
        journal.close();
        assertThat(offsets(log)).containsExactly(0L);
        journal = new Journal(folder, Journal.MIN_BYTES, Executors.newSingleThreadExecutor());
        SomeLog other = new SomeLog(1);
        write(other);
        assertThat(offsets(log)).containsExactly(0L);
        assertThat(offsets(other)).containsExactly(0L);
        JournalReplay.read(folder).delete();
        assertThat(files()).isEmpty();
    }

    @Test
    void entriesOfALaterRunFollowThoseOfAKeptFile() throws IOException {
        write(log);
        journal.close();
        journal = new Journal(folder, Journal.MIN_BYTES, Executors.newSingleThreadExecutor());
        write(log);
        assertThat(offsets(log)).containsExactly(0L, 1L);
    }

    @Test
    void whatWasCutOffIsVoidAndWhatFollowsTheCutIsNot() throws IOException {
        SomeLog other = new SomeLog(3);
        write(other);
        for (int i = 0; i < 4; i++) {
            write(log);
        }
        cut(2);
        assertThat(offsets(log)).containsExactly(0L, 1L);
        write(log);
        assertThat(offsets(log)).containsExactly(0L, 1L, 2L);
        assertThat(offsets(other)).containsExactly(0L);
    }

    @Test
    void aTruncationNeedsNoFileBeforeTheFirstCommit() throws IOException {
        assertThat(log.addTo(journal)).isFalse();
        cut(0);
        assertThat(files()).isEmpty();
    }

    /** A recycled file has the bytes of old records after its last frame. */
    @Test
    void aRecordCannotPassForAFrameOfTheNextGenerations() throws IOException {
        write(log);
        Path first = file();
        long generation = ByteBuffer.wrap(Files.readAllBytes(first)).getLong(FrameFormat.GENERATION_OFFSET);
        journal.close();
        journal = new Journal(folder, Journal.MIN_BYTES, Executors.newSingleThreadExecutor());
        write(log);
        SomeLog victim = new SomeLog(1);
        FrameBuilder forged = new FrameBuilder(FrameFormat.BLOCK_BYTES);
        forged.add(victim, 0, 1, 1, _ -> { });
        try (FileChannel channel = FileChannel.open(files().getLast(), StandardOpenOption.WRITE)) {
            channel.write(forged.build(generation + 1, 2), 4 * BYTES);
        }
        assertThat(JournalReplay.read(folder).of(victim.topicId, victim.partition)).isEmpty();
    }

    @Test
    void whatIsOnlyAboutToBeWrittenIsForgotten() throws IOException {
        awaitReady();
        SomeLog other = new SomeLog(3);
        log.addTo(journal);
        other.addTo(journal);
        log.addTo(journal);
        cut(1);
        awaitReady();
        journal.write();
        assertThat(offsets(log)).containsExactly(0L);
        write(log);
        assertThat(offsets(log)).containsExactly(0L, 1L);
        assertThat(offsets(other)).containsExactly(0L);
    }

    @Test
    void aCutIsKnownAsLongAsAFileHasWhatWasCutOff() throws IOException {
        SomeLog lost = new SomeLog(9);
        lost.offline = true;
        write(lost);
        write(log);
        write(log);
        for (int i = 0; i < 50; i++) {
            write(new SomeLog(i));
        }
        cut(1);
        for (int i = 0; i < 200; i++) {
            write(new SomeLog(i));
            assertThat(offsets(log)).doesNotContain(1L);
        }
        log.synced = 1;
        journal.close();
        assertThat(offsets(lost)).containsExactly(0L);
        assertThat(offsets(log)).doesNotContain(1L);
    }

    private void cut(long offset) throws IOException {
        while (!journal.truncate(log, offset)) {
            LockSupport.parkNanos(100_000);
        }
        log.end = offset;
    }

    @Test
    void aWriteThatPowerLossCutOffIsNotThere() throws IOException {
        write(log);
        write(log);
        int round = FrameFormat.HEADER_BYTES + FrameFormat.ENTRY_HEADER_BYTES + BYTES;
        int padded = FrameFormat.padded(round);
        damage(padded + round - 1);
        assertThat(offsets(log)).containsExactly(0L);
    }

    @Test
    void aDamagedRoundDoesNotHideThoseBehindIt() throws IOException {
        for (int i = 0; i < 5; i++) {
            write(log);
        }
        int round = FrameFormat.HEADER_BYTES + FrameFormat.ENTRY_HEADER_BYTES + BYTES;
        int padded = FrameFormat.padded(round);
        damage(2 * padded + 8);
        damage(3 * padded + 1);
        assertThat(offsets(log)).containsExactly(0L, 1L, 4L);
    }

    @Test
    void aMarkerIsStaleOnceAnEarlierReleaseHasWrittenAJournal() throws IOException {
        write(log);
        journal.close();
        Files.delete(file());
        assertThat(JournalReplay.read(folder).defects()).hasSize(1);
        FrameBuilder first = new FrameBuilder(FrameFormat.BLOCK_BYTES);
        first.add(log, 1, 2, 1, _ -> { });
        try (FileChannel channel = FileChannel.open(folder.resolve("journal-1"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(first.build(7, 0));
        }
        assertThat(JournalReplay.read(folder).defects()).isEmpty();
    }

    @Test
    void aFileOfSomethingElseIsNotTakenForAJournal() throws IOException {
        Files.writeString(folder.resolve("journal-7"), "x".repeat(10_000));
        Files.writeString(folder.resolve("journal-8"), "x");
        Files.writeString(folder.resolve("journal-of-mine"), "x");
        assertThat(offsets(log)).isEmpty();
        try (Journal next = new Journal(folder, Journal.MIN_BYTES, Executors.newSingleThreadExecutor())) {
            journal = next;
            write(log);
            assertThat(Files.size(folder.resolve("journal-10000000001"))).isPositive();
        }
    }

    private void damage(long afterFrameZero) throws IOException {
        long position = FrameFormat.BLOCK_BYTES + afterFrameZero;
        try (FileChannel channel = FileChannel.open(file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            channel.write(one.put(0, (byte) ~one.get(0)).rewind(), position);
            channel.force(true);
        }
    }
}
