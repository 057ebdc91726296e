package io.millrace.broker.quorum;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.FailedWriteback;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/**
 * A member's directory: {@code ballot} holds the owner, the term and the vote, {@code snapshot} the latest snapshot,
 * and {@code log} the entries after it. {@code ballot} is written last when the directory is created, so without it
 * there is no log. The file {@code incomplete} exists while the log may lack acknowledged entries; it is empty, so that
 * it can be created on a full disk.
 */
final class Store implements AutoCloseable {

    static final String REPAIR_HINT =
            "if the other nodes are running, run 'millrace cluster recover --rejoin' and start this one with --join;"
                    + " otherwise restore it from a backup";
    private static final String INCOMPLETE = "incomplete";
    private static final byte VERSION = 1;

    private record BallotFile(Member self, ElectionState electionState) {}

    /** The content of a directory. */
    record Content(Member self, ElectionState electionState, Snapshot snapshot, LogFile.Content log) {}

    private final Path directory;
    private final Member self;
    private final FileOpener opener;
    private final ElectionState electionState;
    private final Snapshot snapshot;
    private final EntryBatch entries;
    private LogFile log;

    private Store(
            Path directory,
            Member self,
            ElectionState electionState,
            Snapshot snapshot,
            EntryBatch entries,
            LogFile log,
            FileOpener opener) {
        this.directory = directory;
        this.self = self;
        this.electionState = electionState;
        this.snapshot = snapshot;
        this.entries = entries;
        this.log = log;
        this.opener = opener;
    }

    /** Creates a log that starts with that snapshot. */
    static Store create(Path directory, Member self, Snapshot first, FileOpener opener) throws IOException {
        Files.createDirectories(directory);
        if (owner(directory).isPresent()) {
            throw new IOException(directory
                    + " already contains a metadata log; open it, or delete the directory if other members"
                    + " have all its entries");
        }
        write(directory, first);
        EntryBatch empty = new EntryBatch(first.index(), first.term(), List.of());
        Store store = new Store(
                directory,
                self,
                new ElectionState(first.term(), null),
                first,
                empty,
                newLog(directory, empty, opener),
                opener);
        store.write(store.electionState);
        return store;
    }

    /** @param isSuspect whether this process last used the directory through a store that {@link #isSuspect} */
    static Store open(Path directory, Member self, boolean isSuspect, FileOpener opener) throws IOException {
        // A killed process may have renamed a file without syncing the directory.
        DurableFile.syncFolder(directory);
        Content stored = read(directory);
        if (!stored.self.id().equals(self.id()) || stored.self.node() != self.node()) {
            throw new IOException(directory + " contains the metadata log of " + stored.self + ", not of " + self
                    + "; check the node's directory settings");
        }
        Path file = directory.resolve("log");
        LogFile.Content content = stored.log;
        // A write torn by a crash looks the same as an acknowledged write that the disk lost. Only a process whose own
        // write failed knows the difference.
        ElectionState electionState =
                content.isIntact() || isSuspect ? stored.electionState : stored.electionState.withIncomplete(true);
        if (!content.isIntact()) {
            markIncomplete(directory, electionState);
            LogFile.truncateTail(file, content.end());
        }
        // A killed process may not have synced the file, and this one will rely on what it has read.
        FailedWriteback.repair(file, 0);
        DurableFile.sync(file);
        LogFile log =
                isSuspect ? newLog(directory, content.entries(), opener) : LogFile.open(file, content.marker(), opener);
        Store store = new Store(directory, self, electionState, stored.snapshot, content.entries(), log, opener);
        if (!stored.self.equals(self)) {
            store.write(electionState);
        }
        return store;
    }

    /** Reads the directory without modifying it. */
    static Content read(Path directory) throws IOException {
        BallotFile stored = readBallotFile(directory);
        Snapshot snapshot = readSnapshot(directory);
        LogFile.Content log = LogFile.read(directory.resolve("log"));
        if (log.entries().prevLogIndex() > snapshot.index()) {
            throw new IOException(
                    directory.resolve("snapshot") + " is older than the log in the same directory; " + REPAIR_HINT);
        }
        return new Content(stored.self, stored.electionState, snapshot, log);
    }

    private static void markIncomplete(Path directory, ElectionState electionState) throws IOException {
        if (electionState.isIncomplete() && Files.notExists(directory.resolve(INCOMPLETE))) {
            DurableFile.replace(directory.resolve(INCOMPLETE), "");
        }
    }

    private static LogFile newLog(Path directory, EntryBatch entries, FileOpener opener) throws IOException {
        return LogFile.replace(
                directory.resolve("log"), entries, ThreadLocalRandom.current().nextLong(), opener);
    }

    /** Returns the member that owns the log; empty if there is no log. */
    static Optional<Member> owner(Path directory) throws IOException {
        try {
            return Optional.of(readBallotFile(directory).self);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns the election state as of when the directory was opened. */
    ElectionState electionState() {
        return electionState;
    }

    /** Returns the log as of when the directory was opened. */
    RaftLog log(Rules rules) {
        return new RaftLog(snapshot, entries, rules);
    }

    /** Writes and syncs. After a failure the directory must be reopened. */
    void write(Effects effects) throws IOException {
        if (effects.electionState() != null) {
            write(effects.electionState());
        }
        if (effects.snapshot() != null) {
            write(directory, effects.snapshot());
            LogFile previous = log;
            log = newLog(directory, effects.entries(), opener);
            previous.close();
        } else if (effects.entries() != null) {
            log.append(effects.entries());
        }
    }

    /** Returns whether a failure has left the content of the disk unknown. */
    boolean isSuspect() {
        return log.isSuspect();
    }

    private void write(ElectionState next) throws IOException {
        markIncomplete(directory, next);
        DurableFile.replace(directory.resolve("ballot"), Frame.of(Encoding.bytes(out -> {
            out.writeByte(VERSION);
            Encoding.write(out, self);
            out.writeLong(next.term());
            Encoding.write(out, next.votedFor() == null ? Uuid.ZERO_UUID : next.votedFor());
            out.writeLong(next.membership().term());
            out.writeLong(next.membership().index());
        })));
        if (!next.isIncomplete() && Files.deleteIfExists(directory.resolve(INCOMPLETE))) {
            DurableFile.syncFolder(directory);
        }
    }

    private static BallotFile readBallotFile(Path directory) throws IOException {
        return read(directory.resolve("ballot"), in -> {
            Member self = Encoding.readMember(in);
            long term = in.getLong();
            Uuid vote = Encoding.readId(in);
            // Earlier releases neither write nor read this field.
            Position membership = in.hasRemaining() ? new Position(in.getLong(), in.getLong()) : Position.NONE;
            return new BallotFile(
                    self,
                    new ElectionState(
                            term,
                            vote.equals(Uuid.ZERO_UUID) ? null : vote,
                            Files.exists(directory.resolve(INCOMPLETE)),
                            membership));
        });
    }

    private static void write(Path directory, Snapshot next) throws IOException {
        DurableFile.replace(directory.resolve("snapshot"), Frame.of(Encoding.bytes(out -> {
            out.writeByte(VERSION);
            out.writeLong(next.index());
            out.writeLong(next.term());
            next.members().write(out);
            Encoding.write(out, next.bytes());
        })));
    }

    private static Snapshot readSnapshot(Path directory) throws IOException {
        return read(
                directory.resolve("snapshot"),
                in -> new Snapshot(in.getLong(), in.getLong(), Members.read(in), Encoding.bytes(in)));
    }

    /** Reads a file that is replaced atomically, and so is never torn. */
    private static <T> T read(Path file, Function<ByteBuffer, T> content) throws IOException {
        byte[] frame = Frame.next(ByteBuffer.wrap(Files.readAllBytes(file)));
        if (frame == null) {
            throw new IOException(file + " is damaged; " + REPAIR_HINT);
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(frame);
            if (in.get() != VERSION) {
                throw new IOException(file + " was written by a newer release; run that release");
            }
            return content.apply(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException(file + " has a format that this release cannot read; " + REPAIR_HINT, e);
        }
    }

    @Override
    public void close() {
        log.close();
    }
}
