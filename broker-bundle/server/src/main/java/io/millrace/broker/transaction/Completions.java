package io.millrace.broker.transaction;

import io.millrace.broker.coordinator.Shard;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;

/** The transactions under way from prepared to complete, at most one of each transactional id. Thread-safe. */
final class Completions {

    /** How long a request waits for a transaction that is ending. */
    private static final long PATIENCE_MS = 10_000;

    private final Markers markers;
    private final Function<String, Shard<TransactionShard>> keepers;
    private final Map<String, Completion> underWay = new ConcurrentHashMap<>();
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** @param keepers of the transactions, by id; may block, is not called by {@link #register} nor {@link #start} */
    Completions(Markers markers, Function<String, Shard<TransactionShard>> keepers) {
        this.markers = markers;
        this.keepers = keepers;
    }

    boolean isUnderWay(String id) {
        return underWay.containsKey(id);
    }

    /** @return whether no transaction of the id is ending any more */
    boolean await(String id) {
        Completion completion = underWay.get(id);
        return completion == null || completion.await(PATIENCE_MS);
    }

    /**
     * There is one completion for each transaction, so that no marker of it comes when the next transaction has begun.
     *
     * @return must be called once, whatever happens: completes the transaction on the calling thread unless it is on its way already, and waits for it
     */
    Supplier<Completion.Outcome> register(Transaction prepared) {
        Completion made = completion(prepared);
        Completion completion = registered(prepared, made);
        return () -> {
            if (completion == made) {
                made.startHere(() -> ended(prepared.id(), made));
            }
            completion.await(PATIENCE_MS);
            return completion.outcome();
        };
    }

    /** On a thread of its own, unless it is on its way already. */
    void start(Transaction prepared) {
        Completion made = completion(prepared);
        if (registered(prepared, made) == made) {
            made.start(() -> ended(prepared.id(), made));
        }
    }

    private Completion completion(Transaction prepared) {
        return new Completion(prepared, () -> keepers.apply(prepared.id()), markers, stopping);
    }

    /** @return the one that is under way already, or else {@code made} */
    private Completion registered(Transaction prepared, Completion made) {
        return underWay.compute(prepared.id(), (_, current) -> current != null && current.isOf(prepared) ? current.askedAgain() : made);
    }

    private void ended(String id, Completion completion) {
        underWay.computeIfPresent(id, (_, current) -> current == completion ? goOn(id, completion.successor()) : current);
    }

    private Completion goOn(String id, Completion successor) {
        if (successor != null) {
            successor.start(() -> ended(id, successor));
        }
        return successor;
    }

    /** Those that meet obstacles go on when the node starts again. Blocks until the others are done. */
    void stop() {
        stopping.countDown();
        underWay.values().forEach(completion -> completion.await(PATIENCE_MS));
    }
}
