package io.millrace.broker.quorum;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** The log of a stopped member. A new quorum can be created from it when the majority is permanently lost. */
public final class OfflineCopy {

    private final Path directory;
    private final Store.Content content;
    private final RaftLog log;

    private OfflineCopy(Path directory, Store.Content content) {
        this.directory = directory;
        this.content = content;
        this.log = new RaftLog(content.snapshot(), content.log().entries(), new Rules());
    }

    /**
     * Reads the log without modifying it.
     *
     * @throws IOException if it is damaged before its last record
     */
    public static OfflineCopy read(Path directory) throws IOException {
        return new OfflineCopy(directory, Store.read(directory));
    }

    public Member self() {
        return content.self();
    }

    public List<Member> members() {
        return log.members().all();
    }

    /**
     * Returns the term of the last entry. Of two logs, the one with the higher last term is more up to date; with equal
     * terms, the one with the higher last index.
     */
    public long lastTerm() {
        return log.lastTerm();
    }

    public long lastIndex() {
        return log.lastIndex();
    }

    /** Returns whether the log may lack entries that the member acknowledged. */
    public boolean isIncomplete() {
        ElectionState electionState = content.electionState();
        return electionState.isIncomplete()
                || !content.log().isIntact()
                || log.end().isBefore(electionState.membership());
    }

    /** Applies every entry, because any of them may have been committed without this member knowing. */
    public void replay(StateMachine stateMachine) {
        ProposalResults results = new ProposalResults(ProposalResults.MAX_RESULTS);
        stateMachine.restore(
                log.snapshot().index(), results.restore(log.snapshot().bytes()));
        for (long index = log.snapshot().index() + 1; index <= log.lastIndex(); index++) {
            Entry entry = log.entry(index);
            if (entry.kind() == Entry.Kind.DATA) {
                ProposalId id = ProposalId.of(entry.bytes());
                Boolean earlierResult = results.find(id);
                results.add(
                        id,
                        earlierResult != null
                                ? earlierResult
                                : stateMachine.apply(index, ProposalId.command(entry.bytes())));
            }
        }
    }

    /**
     * Replaces the log with one that starts from that state and has this member as its only voter. A crash leaves the
     * old log or the new one. The caller must prevent the former members from ever talking to this one again.
     */
    public void resetToSingleVoter(byte[] state) throws IOException {
        try (Store store = Store.open(directory, self(), false, FileChannel::open)) {
            long term = Math.max(store.electionState().term(), log.lastTerm()) + 1;
            Members singleVoter = new Members(List.of(self().withVoter(true)));
            Snapshot first = new Snapshot(
                    log.lastIndex() + 1,
                    term,
                    singleVoter,
                    new ProposalResults(ProposalResults.MAX_RESULTS).prependTo(state));
            EntryBatch empty = new EntryBatch(first.index(), term, List.of());
            new AcknowledgementFile(directory).delete();
            store.write(new Effects(store.electionState().withVote(term, null), first, empty, List.of()));
            store.write(new Effects(new ElectionState(term, null), null, null, List.of()));
        }
    }
}
