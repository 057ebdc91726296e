package io.millrace.broker.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Changes of the members that somebody waits for on this member. Each takes several steps, one after the other, and the leader is asked until all are done. */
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

    /** Asks the leader for the next step of each, if it is time. */
    void ask(Consumer<Message.Wish> leader, long now) {
        if (now >= askAgain) {
            open.removeIf(wish -> wish.result.isDone());
            open.forEach(wish -> leader.accept(wish.message));
            askAgain = now + PATIENCE_MS;
        }
    }

    /** @param committed the members that there are now, for certain; those of an empty log are nobody's */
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
