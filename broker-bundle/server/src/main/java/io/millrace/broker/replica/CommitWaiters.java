package io.millrace.broker.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Callbacks that wait, within one leader epoch, for the replicas to reach an offset. */
final class CommitWaiters {

    private record Waiter(long offset, Consumer<Errors> callback) {}

    private final PriorityQueue<Waiter> waiting = new PriorityQueue<>(Comparator.comparingLong(Waiter::offset));

    void add(long offset, Consumer<Errors> callback) {
        waiting.add(new Waiter(offset, callback));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes and returns the callbacks that wait for at most that offset. */
    List<Runnable> completeUpTo(long committed) {
        if (waiting.isEmpty() || waiting.peek().offset > committed) {
            return List.of();
        }
        List<Runnable> callbacks = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.peek().offset <= committed) {
            Waiter waiter = waiting.remove();
            callbacks.add(() -> waiter.callback.accept(Errors.NONE));
        }
        return callbacks;
    }

    /** Removes and returns all callbacks, failing them. The next leader may or may not keep their records. */
    List<Runnable> failAll(Errors error) {
        List<Runnable> callbacks = waiting.stream()
                .<Runnable>map(waiter -> () -> waiter.callback.accept(error))
                .toList();
        waiting.clear();
        return callbacks;
    }
}
