package io.millrace.broker.writer;

import io.millrace.broker.network.LocalConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** An operation that is submitted to a writer. */
interface WriterOperation<T> {

    /** A no-op that wakes the writer's threads. */
    WriterOperation<Void> WAKEUP = new WriterOperation<>() {
        @Override
        public CompletableFuture<Void> result() {
            return new CompletableFuture<>();
        }

        @Override
        public void serve(LocalConnection connection, BooleanSupplier closed) {}

        @Override
        public void awaitResponse() {}
    };

    CompletableFuture<T> result();

    /** Sends the request. Called in submission order. */
    void serve(LocalConnection connection, BooleanSupplier closed) throws InterruptedException;

    /** Blocks for the response and completes the result. Called in submission order. */
    void awaitResponse() throws InterruptedException;
}
