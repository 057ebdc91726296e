package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreTest {

    private static final Member SELF = new Member(1, new Uuid(0, 1), "one:1", true);
    private static final Member OTHER = new Member(2, new Uuid(0, 2), "two:1", true);
    private static final Snapshot INITIAL = new Snapshot(1, 1, new Members(List.of(SELF)), new byte[] {7});

    @TempDir
    Path directory;

    private Path file;
    private int lastRecord;

    /** Writes entries 2 to 6, one per record. */
    @BeforeEach
    void write() throws IOException {
        file = directory.resolve("log");
        try (Store store = Store.create(directory, SELF, INITIAL, FileChannel::open)) {
            for (long index = 2; index <= 6; index++) {
                lastRecord = (int) Files.size(file);
                store.write(entries(index - 1, 1, 1));
            }
        }
    }

    @Test
    void aTornLastRecordIsTruncatedAndAppendsContinue() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        for (int end = lastRecord; end < intact.length; end++) {
            Files.write(file, Arrays.copyOf(intact, end));
            try (Store store = open()) {
                assertThat(store.log(new Rules()).lastIndex())
                        .as("%d bytes truncated to %d", intact.length, end)
                        .isEqualTo(5);
                store.write(entries(5, 1, 2));
            }
            assertThat(terms()).containsExactly(1, 1, 1, 1, 1, 2);
        }
    }

    @Test
    void garbageAfterTheLastRecordIsTruncated() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        for (int value : new int[] {0, 1, 0x7f, 0xff}) {
            byte[] longer = Arrays.copyOf(intact, intact.length + 5_000);
            Arrays.fill(longer, intact.length, longer.length, (byte) value);
            Files.write(file, longer);
            assertThat(terms()).containsExactly(1, 1, 1, 1, 1, 1);
            assertThat(Files.readAllBytes(file)).isEqualTo(intact);
        }
    }

    @Test
    void damageBeforeIntactRecordsFailsWithTheFixAndLeavesTheFileUnchanged() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < lastRecord; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= (byte) (1 << at % 8);
            Files.write(file, damaged);
            assertThatThrownBy(this::open)
                    .as("a bit of byte %d", at)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(file.toString(), "--join");
            assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
        }
    }

    @Test
    void aLastRecordWithAWrongCrcIsSavedInACopy() throws IOException {
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length - 1] ^= 1;
        Files.write(file, damaged);
        assertThat(terms()).hasSize(5);
        assertThat(directory.resolve("log.damaged")).hasBinaryContent(damaged);
    }

    @Test
    void aTruncationMarksTheLogIncompleteUntilItIsRepaired() throws IOException {
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(intact, intact.length - 5));
        open().close();
        try (Store store = open()) {
            assertThat(store.electionState().isIncomplete()).isTrue();
            store.write(new Effects(
                    store.electionState().withIncomplete(false).withMembership(new Position(1, 4)),
                    null,
                    null,
                    List.of()));
        }
        try (Store store = open()) {
            assertThat(store.electionState()).isEqualTo(new ElectionState(1, null, false, new Position(1, 4)));
        }
    }

    @Test
    void nothingIsTruncatedIfTheMarkerCannotBeWritten() throws IOException {
        byte[] truncated = Arrays.copyOf(Files.readAllBytes(file), lastRecord + 5);
        Files.write(file, truncated);
        Files.createDirectory(directory.resolve("incomplete.tmp"));
        assertThatThrownBy(this::open).isInstanceOf(IOException.class);
        assertThat(file).hasBinaryContent(truncated);
    }

    @Test
    void entriesOfANewLeaderReplaceConflictingOnes() throws IOException {
        try (Store store = open()) {
            store.write(entries(3, 1, 4));
        }
        assertThat(terms()).containsExactly(1, 1, 1, 4);
    }

    @Test
    void termAndVoteArePersisted() throws IOException {
        ElectionState electionState = new ElectionState(9, OTHER.id());
        try (Store store = open()) {
            store.write(new Effects(electionState, null, null, List.of()));
        }
        try (Store store = open()) {
            assertThat(store.electionState()).isEqualTo(electionState);
        }
    }

    @Test
    void aSnapshotRewritesTheLogAndACrashInBetweenIsHarmless() throws IOException {
        byte[] former = Files.readAllBytes(file);
        Snapshot installed = new Snapshot(20, 3, new Members(List.of(SELF, OTHER)), new byte[100_000]);
        try (Store store = open()) {
            store.write(new Effects(null, installed, new EntryBatch(20, 3, List.of()), List.of()));
            store.write(entries(20, 3, 5));
        }
        assertThat(terms()).containsExactly(3, 5);

        Files.write(file, former);
        try (Store store = open()) {
            RaftLog log = store.log(new Rules());
            assertThat(log.lastIndex()).isEqualTo(20);
            assertThat(log.lastTerm()).isEqualTo(3);
            assertThat(log.members()).isEqualTo(installed.members());
            assertThat(log.needsRewrite()).isTrue();
        }
    }

    @Test
    void anAppendToAFullDiskFailsAndLeavesTheLogUnchanged() throws IOException {
        SmallDisk disk = new SmallDisk(20);
        try (Store store = Store.open(directory, SELF, false, disk)) {
            assertThatThrownBy(() -> store.write(entries(6, 1, 1))).hasMessage("No space left on device");
            assertThat(store.isSuspect()).isFalse();
        }
        assertThat(terms()).hasSize(6);
        disk.freeBytes.set(1_000);
        try (Store store = Store.open(directory, SELF, false, disk)) {
            store.write(entries(6, 1, 1));
        }
        assertThat(terms()).hasSize(7);
    }

    @Test
    void anotherMembersDirectoryAndADamagedSnapshotAreRejected() throws IOException {
        assertThatThrownBy(() -> Store.open(directory, OTHER, false, FileChannel::open))
                .hasMessageContaining(OTHER.toString());
        assertThatThrownBy(() -> Store.create(directory, SELF, INITIAL, FileChannel::open))
                .hasMessageContaining("already contains a metadata log");
        Files.write(directory.resolve("snapshot"), new byte[] {1}, StandardOpenOption.WRITE);
        assertThatThrownBy(this::open)
                .hasMessageContainingAll(directory.resolve("snapshot").toString(), "damaged");
    }

    private Store open() throws IOException {
        return Store.open(directory, SELF, false, FileChannel::open);
    }

    /** Returns the terms of all entries, starting with the snapshot's. */
    private List<Integer> terms() throws IOException {
        try (Store store = open()) {
            RaftLog log = store.log(new Rules());
            return LongStream.rangeClosed(log.snapshot().index(), log.lastIndex())
                    .mapToObj(index -> (int) log.term(index))
                    .toList();
        }
    }

    private static Effects entries(long previous, long previousTerm, long term) {
        return new Effects(
                null,
                null,
                new EntryBatch(previous, previousTerm, List.of(new Entry(term, Entry.Kind.DATA, new byte[20]))),
                List.of());
    }
}
