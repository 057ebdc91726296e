package io.millrace.broker.writer;

import io.millrace.broker.network.LocalConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Something that a writer is asked to do. */
interface Order<T> {

    /** Has threads look whether there is more to do. */
    Order<Void> NOTHING = new Order<>() {
        @Override
        public CompletableFuture<Void> result() {
            return new CompletableFuture<>();
        }

        @Override
        public void serve(LocalConnection connection, BooleanSupplier closed) {
        }

        @Override
        public void answer() {
        }
    };

    CompletableFuture<T> result();

    /** In the order in which it was asked. */
    void serve(LocalConnection connection, BooleanSupplier closed) throws InterruptedException;

    /** Blocks until it is done, and completes the result. In the same order. */
    void answer() throws InterruptedException;
}
