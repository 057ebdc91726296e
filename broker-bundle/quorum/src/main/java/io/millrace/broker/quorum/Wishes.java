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
final class Wishes {

    private static final long PATIENCE_MS = 100;

    private record Wish(Message.Wish message, Predicate<Members> isDone, CompletableFuture<Void> result) {
    }

    private final List<Wish> open = new ArrayList<>();
    private long askAgain;

    void admit(Member member, CompletableFuture<Void> result) {
        add(new Wish(new Message.Admit(member), members -> members.have(member), result));
    }

    void remove(int node, CompletableFuture<Void> result) {
        add(new Wish(new Message.Remove(node), members -> !members.haveNode(node), result));
    }

    void demote(int node, CompletableFuture<Void> result) {
        add(new Wish(new Message.Demote(node), members -> !members.nodeVotes(node), result));
    }

    private void add(Wish wish) {
        open.add(wish);
        askAgain = 0;
    }

    /** Sends each pending request to the leader, if the retry interval has passed. */
    void ask(Consumer<Message.Wish> leader, long now) {
        if (now >= askAgain) {
            open.removeIf(wish -> wish.result.isDone());
            open.forEach(wish -> leader.accept(wish.message));
            askAgain = now + PATIENCE_MS;
        }
    }

    /**
     * Completes the changes that are in effect.
     *
     * @param committed the committed configuration; ignored if empty, as it is in an empty log
     */
    void check(Members committed) {
        if (!committed.all().isEmpty()) {
            open.stream().filter(wish -> wish.isDone.test(committed)).forEach(wish -> wish.result.complete(null));
        }
        open.removeIf(wish -> wish.result.isDone());
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void fail(RuntimeException reason) {
        open.forEach(wish -> wish.result.completeExceptionally(reason));
        open.clear();
    }
}
