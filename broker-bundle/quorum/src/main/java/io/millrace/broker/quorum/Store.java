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
 * A member's folder: {@code ballot} with whose it is, the term and the vote, {@code snapshot}, and {@code log} with the entries behind it. The ballot is
 * written last when the folder is made: without it there is nothing. The file {@code incomplete} is there while the log may lack acknowledged entries; it is
 * empty, so that it can be created on a full disk.
 */
final class Store implements AutoCloseable {

    static final String MEND = "if the other nodes are running, run 'millrace cluster recover --rejoin' and start this one with --join; otherwise restore it from a backup";
    private static final String INCOMPLETE = "incomplete";
    private static final byte VERSION = 1;

    private record Owned(Member self, Ballot ballot) {
    }

    /** What a folder has. */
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

    /** Begins a log with that snapshot. */
    static Store create(Path folder, Member self, Snapshot first, Channels channels) throws IOException {
        Files.createDirectories(folder);
        if (owner(folder).isPresent()) {
            throw new IOException(folder + " has a log already; open it, or delete the folder if other members have all that is in it");
        }
        write(folder, first);
        Stretch nothing = new Stretch(first.index(), first.term(), List.of());
        Store store = new Store(folder, self, new Ballot(first.term(), null), first, nothing, newLog(folder, nothing, channels), channels);
        store.write(store.ballot);
        return store;
    }

    /** @param isDoubtful whether a {@link #isDoubtful} store of this process had the folder before */
    static Store open(Path folder, Member self, boolean isDoubtful, Channels channels) throws IOException {
        // A process that was killed may have renamed a file and not come to that.
        DurableFile.syncFolder(folder);
        Content owned = read(folder);
        if (!owned.self.id().equals(self.id()) || owned.self.node() != self.node()) {
            throw new IOException(folder + " is the log of " + owned.self + " and not of " + self + "; look at the configuration of the node's folders");
        }
        Path file = folder.resolve("log");
        LogFile.Content content = owned.log;
        // Nothing tells a write that a crash interrupted from an acknowledged one that the disk lost; only a process whose own write failed knows.
        Ballot ballot = content.isWhole() || isDoubtful ? owned.ballot : owned.ballot.incomplete(true);
        if (!content.isWhole()) {
            markIncomplete(folder, ballot);
            LogFile.cutOff(file, content.end());
        }
        // A process that was killed may not have come to that, and what was read will be relied on.
        DurableFile.sync(file);
        LogFile log = isDoubtful ? newLog(folder, content.entries(), channels) : LogFile.open(file, content.mark(), channels);
        Store store = new Store(folder, self, ballot, owned.snapshot, content.entries(), log, channels);
        if (!owned.self.equals(self)) {
            store.write(ballot);
        }
        return store;
    }

    /** Changes nothing. */
    static Content read(Path folder) throws IOException {
        Owned owned = owned(folder);
        Snapshot snapshot = snapshot(folder);
        LogFile.Content log = LogFile.read(folder.resolve("log"));
        if (log.entries().previous() > snapshot.index()) {
            throw new IOException(folder.resolve("snapshot") + " is older than the log beside it; " + MEND);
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

    /** Whose log it is; empty if there is none. */
    static Optional<Member> owner(Path folder) throws IOException {
        try {
            return Optional.of(owned(folder).self);
        } catch (NoSuchFileException nothing) {
            return Optional.empty();
        }
    }

    /** As it was when the folder was opened. */
    Ballot ballot() {
        return ballot;
    }

    /** As it was when the folder was opened. */
    RaftLog log(Rules rules) {
        return new RaftLog(snapshot, entries, rules);
    }

    /** Durable when it returns. If it fails the folder is to be opened again. */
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

    /** Whether a failure left it unknown what is on the disk. */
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
            // Earlier releases neither write nor read it.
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

    /** Of a file that is replaced as a whole, so that it is never torn. */
    private static <T> T read(Path file, Function<ByteBuffer, T> content) throws IOException {
        byte[] frame = Frame.next(ByteBuffer.wrap(Files.readAllBytes(file)));
        if (frame == null) {
            throw new IOException(file + " is damaged; " + MEND);
        }
        try {
            ByteBuffer from = ByteBuffer.wrap(frame);
            if (from.get() != VERSION) {
                throw new IOException(file + " was written by a newer release; run that one");
            }
            return content.apply(from);
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            throw new IOException(file + " is none of this release; " + MEND, unreadable);
        }
    }

    @Override
    public void close() {
        log.close();
    }
}
