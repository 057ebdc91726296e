package io.millrace.broker.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Callbacks that wait, within one leader epoch, for the replicas to reach an offset. */
final class CommitWaiters {

    private record Waiter(long offset, Consumer<Errors> then) {
    }

    private final PriorityQueue<Waiter> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiter::offset));

    void add(long offset, Consumer<Errors> then) {
        waiting.add(new Waiter(offset, then));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes and returns the callbacks that wait for at most that offset. */
    List<Runnable> upTo(long committed) {
        if (waiting.isEmpty() || waiting.peek().offset > committed) {
            return List.of();
        }
        List<Runnable> told = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.peek().offset <= committed) {
            Waiter waiter = waiting.remove();
            told.add(() -> waiter.then.accept(Errors.NONE));
        }
        return told;
    }

    /** Removes and returns all callbacks, failing them. The next leader may or may not keep their records. */
    List<Runnable> all(Errors error) {
        List<Runnable> told = waiting.stream().<Runnable>map(waiter -> () -> waiter.then.accept(error)).toList();
        waiting.clear();
        return told;
    }
}
