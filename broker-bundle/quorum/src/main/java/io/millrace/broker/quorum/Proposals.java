package io.millrace.broker.quorum;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The proposals made on this member that it has not applied yet. */
final class Proposals {

    private static final long INITIAL_BACKOFF_MS = 500;
    private static final long MAX_BACKOFF_MS = 4_000;

    private static final class Proposal {
        private final byte[] entry;
        private final CompletableFuture<Boolean> result;
        private long sentInTerm = -1;
        private long retryAt;
        private long backoffMs = INITIAL_BACKOFF_MS;

        private Proposal(byte[] entry, CompletableFuture<Boolean> result) {
            this.entry = entry;
            this.result = result;
        }
    }

    private final long processId;
    private final Map<ProposalId, Proposal> pending = new LinkedHashMap<>();
    private long count;

    Proposals(long processId) {
        this.processId = processId;
    }

    void add(byte[] entry, CompletableFuture<Boolean> result) {
        ProposalId id = new ProposalId(processId, ++count);
        pending.put(id, new Proposal(id.prependTo(entry), result));
    }

    /**
     * Sends new proposals to the leader and retries pending ones. Retries back off exponentially, because the leader
     * may just be overloaded.
     *
     * @param leader submits a proposal to the leader of that term
     * @param isLeader whether this member is the leader; an entry that it appends then needs no retry in this term
     */
    void sendDue(Predicate<Message.Propose> leader, long term, boolean isLeader, long now) {
        pending.values().removeIf(proposal -> proposal.result.isDone());
        for (Proposal proposal : pending.values()) {
            if (proposal.sentInTerm != term || now >= proposal.retryAt) {
                boolean isAccepted = leader.test(new Message.Propose(proposal.entry));
                proposal.backoffMs = proposal.sentInTerm == term
                        ? Math.min(MAX_BACKOFF_MS, 2 * proposal.backoffMs)
                        : INITIAL_BACKOFF_MS;
                proposal.sentInTerm = term;
                proposal.retryAt = isAccepted && isLeader ? Long.MAX_VALUE : now + proposal.backoffMs;
            }
        }
    }

    /**
     * Rechecks the pending proposals after this member has lost its in-memory state or installed a snapshot. Those
     * applied in the meantime are among the results, unless evicted. The rest are retried after the backoff: a member
     * that lags because the log is busy would otherwise add to the load.
     */
    void recheck(ProposalResults results, long now) {
        pending.forEach((id, proposal) -> {
            Boolean result = results.find(id);
            if (result != null) {
                proposal.result.complete(result);
            }
            proposal.retryAt = Math.min(proposal.retryAt, now + proposal.backoffMs);
        });
    }

    /** Completes the proposal for an applied entry, if it was made on this member. */
    void onApplied(ProposalId id, boolean result) {
        Proposal proposal = pending.remove(id);
        if (proposal != null) {
            proposal.result.complete(result);
        }
    }

    void fail(RuntimeException reason) {
        pending.values().forEach(proposal -> proposal.result.completeExceptionally(reason));
        pending.clear();
    }

    boolean isEmpty() {
        return pending.values().stream().allMatch(proposal -> proposal.result.isDone());
    }
}
