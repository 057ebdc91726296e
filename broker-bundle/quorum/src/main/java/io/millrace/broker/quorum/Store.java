package io.millrace.broker.quorum;

import io.millrace.broker.log.file.DurableFile;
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

    static final String MEND = "if the other nodes are running, run 'millrace cluster recover --rejoin' and start this one with --join; otherwise restore it from a backup";
    private static final String INCOMPLETE = "incomplete";
    private static final byte VERSION = 1;

    private record Owned(Member self, Ballot ballot) {
    }

    /** The content of a directory. */
    record Content(Member self, Ballot ballot, Snapshot snapshot, LogFile.Content log) {
    }

    private final Path folder;
    private final Member self;
    private final Channels channels;
    private final Ballot ballot;
    private final Snapshot snapshot;
    private final Stretch entries;
    private LogFile log;

    private Store(Path folder, Member self, Ballot ballot, Snapshot snapshot, Stretch entries, LogFile log, Channels channels) {
        this.folder = folder;
        this.self = self;
        this.ballot = ballot;
        this.snapshot = snapshot;
        this.entries = entries;
        this.log = log;
        this.channels = channels;
    }

    /** Creates a log that starts with that snapshot. */
    static Store create(Path folder, Member self, Snapshot first, Channels channels) throws IOException {
        Files.createDirectories(folder);
        if (owner(folder).isPresent()) {
            throw new IOException(folder + " already contains a metadata log; open it, or delete the directory if other members have all its entries");
        }
        write(folder, first);
        Stretch nothing = new Stretch(first.index(), first.term(), List.of());
        Store store = new Store(folder, self, new Ballot(first.term(), null), first, nothing, newLog(folder, nothing, channels), channels);
        store.write(store.ballot);
        return store;
    }

    /** @param isSuspect whether this process last used the directory through a store that {@link #isSuspect} */
    static Store open(Path folder, Member self, boolean isDoubtful, Channels channels) throws IOException {
        // A killed process may have renamed a file without syncing the directory.
        DurableFile.syncFolder(folder);
        Content owned = read(folder);
        if (!owned.self.id().equals(self.id()) || owned.self.node() != self.node()) {
            throw new IOException(folder + " contains the metadata log of " + owned.self + ", not of " + self + "; check the node's directory settings");
        }
        Path file = folder.resolve("log");
        LogFile.Content content = owned.log;
        // A write torn by a crash looks the same as an acknowledged write that the disk lost. Only a process whose own
        // write failed knows the difference.
        Ballot ballot = content.isWhole() || isDoubtful ? owned.ballot : owned.ballot.incomplete(true);
        if (!content.isWhole()) {
            markIncomplete(folder, ballot);
            LogFile.cutOff(file, content.end());
        }
        // A killed process may not have synced the file, and this one will rely on what it has read.
        DurableFile.sync(file);
        LogFile log = isDoubtful ? newLog(folder, content.entries(), channels) : LogFile.open(file, content.mark(), channels);
        Store store = new Store(folder, self, ballot, owned.snapshot, content.entries(), log, channels);
        if (!owned.self.equals(self)) {
            store.write(ballot);
        }
        return store;
    }

    /** Reads the directory without modifying it. */
    static Content read(Path folder) throws IOException {
        Owned owned = owned(folder);
        Snapshot snapshot = snapshot(folder);
        LogFile.Content log = LogFile.read(folder.resolve("log"));
        if (log.entries().previous() > snapshot.index()) {
            throw new IOException(folder.resolve("snapshot") + " is older than the log in the same directory; " + MEND);
        }
        return new Content(owned.self, owned.ballot, snapshot, log);
    }

    private static void markIncomplete(Path folder, Ballot ballot) throws IOException {
        if (ballot.isIncomplete() && Files.notExists(folder.resolve(INCOMPLETE))) {
            DurableFile.replace(folder.resolve(INCOMPLETE), "");
        }
    }

    private static LogFile newLog(Path folder, Stretch entries, Channels channels) throws IOException {
        return LogFile.replace(folder.resolve("log"), entries, ThreadLocalRandom.current().nextLong(), channels);
    }

    /** Returns the member that owns the log; empty if there is no log. */
    static Optional<Member> owner(Path folder) throws IOException {
        try {
            return Optional.of(owned(folder).self);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns the election state as of when the directory was opened. */
    Ballot ballot() {
        return ballot;
    }

    /** Returns the log as of when the directory was opened. */
    RaftLog log(Rules rules) {
        return new RaftLog(snapshot, entries, rules);
    }

    /** Writes and syncs. After a failure the directory must be reopened. */
    void write(Effects effects) throws IOException {
        if (effects.ballot() != null) {
            write(effects.ballot());
        }
        if (effects.snapshot() != null) {
            write(folder, effects.snapshot());
            LogFile former = log;
            log = newLog(folder, effects.entries(), channels);
            former.close();
        } else if (effects.entries() != null) {
            log.append(effects.entries());
        }
    }

    /** Returns whether a failure has left the content of the disk unknown. */
    boolean isDoubtful() {
        return log.isDoubtful();
    }

    private void write(Ballot next) throws IOException {
        markIncomplete(folder, next);
        DurableFile.replace(folder.resolve("ballot"), Frame.of(Encoding.bytes(to -> {
            to.writeByte(VERSION);
            Encoding.write(to, self);
            to.writeLong(next.term());
            Encoding.write(to, next.vote() == null ? Uuid.ZERO_UUID : next.vote());
            to.writeLong(next.membership().term());
            to.writeLong(next.membership().index());
        })));
        if (!next.isIncomplete() && Files.deleteIfExists(folder.resolve(INCOMPLETE))) {
            DurableFile.syncFolder(folder);
        }
    }

    private static Owned owned(Path folder) throws IOException {
        return read(folder.resolve("ballot"), from -> {
            Member self = Encoding.member(from);
            long term = from.getLong();
            Uuid vote = Encoding.id(from);
            // Earlier releases neither write nor read this field.
            Position membership = from.hasRemaining() ? new Position(from.getLong(), from.getLong()) : Position.NONE;
            return new Owned(self, new Ballot(term, vote.equals(Uuid.ZERO_UUID) ? null : vote, Files.exists(folder.resolve(INCOMPLETE)), membership));
        });
    }

    private static void write(Path folder, Snapshot next) throws IOException {
        DurableFile.replace(folder.resolve("snapshot"), Frame.of(Encoding.bytes(to -> {
            to.writeByte(VERSION);
            to.writeLong(next.index());
            to.writeLong(next.term());
            next.members().write(to);
            Encoding.write(to, next.bytes());
        })));
    }

    private static Snapshot snapshot(Path folder) throws IOException {
        return read(folder.resolve("snapshot"), from -> new Snapshot(from.getLong(), from.getLong(), Members.read(from), Encoding.bytes(from)));
    }

    /** Reads a file that is replaced atomically, and so is never torn. */
    private static <T> T read(Path file, Function<ByteBuffer, T> content) throws IOException {
        byte[] frame = Frame.next(ByteBuffer.wrap(Files.readAllBytes(file)));
        if (frame == null) {
            throw new IOException(file + " is damaged; " + MEND);
        }
        try {
            ByteBuffer from = ByteBuffer.wrap(frame);
            if (from.get() != VERSION) {
                throw new IOException(file + " was written by a newer release; run that release");
            }
            return content.apply(from);
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            throw new IOException(file + " has a format that this release cannot read; " + MEND, unreadable);
        }
    }

    @Override
    public void close() {
        log.close();
    }
}
