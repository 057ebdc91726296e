package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** The log of a member that is not running, from which a new quorum can be made when the majority is lost for good. */
public final class OfflineCopy {

    private final Path directory;
    private final Store.Content content;
    private final RaftLog log;

    private OfflineCopy(Path directory, Store.Content content) {
        this.directory = directory;
        this.content = content;
        this.log = new RaftLog(content.snapshot(), content.log().entries(), new Rules());
    }

    /** Changes nothing. @throws IOException if it is damaged before its last record */
    public static OfflineCopy read(Path directory) throws IOException {
        return new OfflineCopy(directory, Store.read(directory));
    }

    public Member self() {
        return content.self();
    }

    public List<Member> members() {
        return log.members().all();
    }

    /** Of the last entry. Of two logs, that with the higher term is newer; of equal terms, that with the higher index. */
    public long lastTerm() {
        return log.lastTerm();
    }

    public long lastIndex() {
        return log.last();
    }

    /** Whether it may lack entries that it had acknowledged. */
    public boolean isIncomplete() {
        Ballot ballot = content.ballot();
        return ballot.isIncomplete() || !content.log().isWhole() || log.end().isBefore(ballot.membership());
    }

    /** Applies every entry: any of them may have been committed, though this member has not heard of that. */
    public void replay(Machine machine) {
        Answers answers = new Answers(Answers.MOST);
        machine.restore(log.snapshot().index(), answers.restore(log.snapshot().bytes()));
        for (long index = log.snapshot().index() + 1; index <= log.last(); index++) {
            Entry entry = log.entry(index);
            if (entry.kind() == Entry.Kind.DATA) {
                Tag tag = Tag.of(entry.bytes());
                Boolean before = answers.find(tag);
                answers.add(tag, before != null ? before : machine.apply(index, Tag.content(entry.bytes())));
            }
        }
    }

    /**
     * Replaces the log by one that begins with that state, and whose only member is this one. After a crash there is
     * the old log or the new one. The caller must keep the former members from ever talking to this one again.
     */
    public void restartAlone(byte[] state) throws IOException {
        try (Store store = Store.open(directory, self(), false, FileChannel::open)) {
            long term = Math.max(store.ballot().term(), log.lastTerm()) + 1;
            Members alone = new Members(List.of(self().voting(true)));
            Snapshot first = new Snapshot(log.last() + 1, term, alone, new Answers(Answers.MOST).before(state));
            Stretch nothing = new Stretch(first.index(), term, List.of());
            new AcknowledgementFile(directory).delete();
            store.write(new Effects(store.ballot().voting(term, null), first, nothing, List.of()));
            store.write(new Effects(new Ballot(term, null), null, null, List.of()));
        }
    }
}
