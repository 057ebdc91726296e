package io.millrace.broker.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Holds back a leader's appends for a moment. It ends by itself if nobody ends it in time. Thread-safe. */
public final class AppendPause {

    /** Completes with whether the pause was ended in time. */
    private volatile CompletableFuture<Boolean> ended = CompletableFuture.completedFuture(false);

    /** Begins a pause, in place of any earlier one. Appends that are already under way may still finish. */
    public synchronized CompletableFuture<Boolean> begin(Duration limit) {
        CompletableFuture<Boolean> earlier = ended;
        ended = new CompletableFuture<Boolean>().completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS);
        earlier.complete(false);
        return ended;
    }

    /** Ignores interrupts, like an append itself. */
    void await() {
        for (CompletableFuture<Boolean> current = ended; !current.isDone(); current = ended) {
            current.join();
        }
    }
}
