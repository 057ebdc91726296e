package io.millrace.broker.quorum;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What was proposed on this member and is not applied here yet. */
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
     * Asks the leader for what it was not asked for, or did not do for a while: longer each time, since it may just have too much to do.
     *
     * @param leader   of that term
     * @param leadsNow whether it is this member: what it takes into its log is there as long as it leads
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
     * This member may have lost what it had in memory, or has got a snapshot. What was applied meanwhile is among the answers, unless it was long ago; the
     * others are asked for again, but not at once: a member that is behind since there is so much in the log would add to it.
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

    /** An entry was applied here. If it was proposed here, whoever did so hears of it. */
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
