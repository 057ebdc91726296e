package io.millrace.broker.quorum;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The proposals made on this member that it has not applied yet. */
final class Proposals {

    private static final long FIRST_PATIENCE_MS = 500;
    private static final long LONGEST_PATIENCE_MS = 4_000;

    private static final class Proposal {
        private final byte[] entry;
        private final CompletableFuture<Boolean> result;
        private long askedTerm = -1;
        private long askAgain;
        private long patience = FIRST_PATIENCE_MS;

        private Proposal(byte[] entry, CompletableFuture<Boolean> result) {
            this.entry = entry;
            this.result = result;
        }
    }

    private final long process;
    private final Map<Tag, Proposal> open = new LinkedHashMap<>();
    private long count;

    Proposals(long process) {
        this.process = process;
    }

    void add(byte[] entry, CompletableFuture<Boolean> result) {
        Tag tag = new Tag(process, ++count);
        open.put(tag, new Proposal(tag.before(entry), result));
    }

    /**
     * Sends new proposals to the leader and retries pending ones. Retries back off exponentially, because the leader
     * may just be overloaded.
     *
     * @param leader submits a proposal to the leader of that term
     * @param isLeader whether this member is the leader; an entry that it appends then needs no retry in this term
     */
    void ask(Predicate<Message.Propose> leader, long term, boolean leadsNow, long now) {
        open.values().removeIf(proposal -> proposal.result.isDone());
        for (Proposal proposal : open.values()) {
            if (proposal.askedTerm != term || now >= proposal.askAgain) {
                boolean isTaken = leader.test(new Message.Propose(proposal.entry));
                proposal.patience = proposal.askedTerm == term ? Math.min(LONGEST_PATIENCE_MS, 2 * proposal.patience) : FIRST_PATIENCE_MS;
                proposal.askedTerm = term;
                proposal.askAgain = isTaken && leadsNow ? Long.MAX_VALUE : now + proposal.patience;
            }
        }
    }

    /**
     * Rechecks the pending proposals after this member has lost its in-memory state or installed a snapshot. Those
     * applied in the meantime are among the results, unless evicted. The rest are retried after the backoff: a member
     * that lags because the log is busy would otherwise add to the load.
     */
    void lookAgain(Answers answers, long now) {
        open.forEach((tag, proposal) -> {
            Boolean result = answers.find(tag);
            if (result != null) {
                proposal.result.complete(result);
            }
            proposal.askAgain = Math.min(proposal.askAgain, now + proposal.patience);
        });
    }

    /** Completes the proposal for an applied entry, if it was made on this member. */
    void applied(Tag tag, boolean result) {
        Proposal proposal = open.remove(tag);
        if (proposal != null) {
            proposal.result.complete(result);
        }
    }

    void fail(RuntimeException reason) {
        open.values().forEach(proposal -> proposal.result.completeExceptionally(reason));
        open.clear();
    }

    boolean isEmpty() {
        return open.values().stream().allMatch(proposal -> proposal.result.isDone());
    }
}
