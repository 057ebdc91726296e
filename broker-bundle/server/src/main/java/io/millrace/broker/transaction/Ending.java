package io.millrace.broker.transaction;

import io.millrace.broker.coordinator.Decided;
import io.millrace.broker.request.Answer;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The answer to a producer that ends its transaction: durably decided, and complete; only an abort is confirmed earlier if that takes long. No thread
 * waits for the decision; the one that answers completes the transaction when it is durable.
 *
 * @param decided    the end, among others
 * @param completion brings the transaction to its end, or waits for that
 * @param outcome    makes the response, which the completion may turn into an error
 */
record Ending(Decided decided, Runnable completion, Supplier<AbstractResponse> outcome) implements Answer {

    AbstractResponse response() {
        return outcome.get();
    }

    @Override
    public When begin(Runnable ready) {
        return decided.whenDurable(ready) ? When.TOLD : When.AWAITED;
    }

    @Override
    public AbstractResponse await() throws InterruptedException {
        completion.run();
        // A completion also ends when its decision was lost with the leadership: only the log tells whether the decision stands.
        decided.awaitDurable();
        return response();
    }
}
