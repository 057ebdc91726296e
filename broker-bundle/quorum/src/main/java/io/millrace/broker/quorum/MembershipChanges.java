package io.millrace.broker.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The membership changes that callers on this member are waiting for. A change can take several steps, so its request
 * is resent to the leader until the change is complete.
 */
final class MembershipChanges {

    private static final long RETRY_INTERVAL_MS = 100;

    private record PendingChange(
            Message.LeaderRequest message, Predicate<Members> isDone, CompletableFuture<Void> result) {}

    private final List<PendingChange> pending = new ArrayList<>();
    private long retryAt;

    void addMember(Member member, CompletableFuture<Void> result) {
        add(new PendingChange(new Message.AddMember(member), members -> members.satisfies(member), result));
    }

    void removeMember(int node, CompletableFuture<Void> result) {
        add(new PendingChange(new Message.RemoveMember(node), members -> !members.containsNode(node), result));
    }

    void demote(int node, CompletableFuture<Void> result) {
        add(new PendingChange(new Message.DemoteVoter(node), members -> !members.isVoterNode(node), result));
    }

    private void add(PendingChange change) {
        pending.add(change);
        retryAt = 0;
    }

    /** Sends each pending request to the leader, if the retry interval has passed. */
    void sendDue(Consumer<Message.LeaderRequest> leader, long now) {
        if (now >= retryAt) {
            pending.removeIf(change -> change.result.isDone());
            pending.forEach(change -> leader.accept(change.message));
            retryAt = now + RETRY_INTERVAL_MS;
        }
    }

    /**
     * Completes the changes that are in effect.
     *
     * @param committed the committed configuration; ignored if empty, as it is in an empty log
     */
    void completeCommitted(Members committed) {
        if (!committed.all().isEmpty()) {
            pending.stream()
                    .filter(change -> change.isDone.test(committed))
                    .forEach(change -> change.result.complete(null));
        }
        pending.removeIf(change -> change.result.isDone());
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void fail(RuntimeException reason) {
        pending.forEach(change -> change.result.completeExceptionally(reason));
        pending.clear();
    }
}
