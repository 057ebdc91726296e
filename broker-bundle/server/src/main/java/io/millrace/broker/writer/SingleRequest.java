package io.millrace.broker.writer;

import io.millrace.broker.network.LocalConnection;
import io.millrace.broker.network.LocalConnection.PendingResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** An operation of one request and one response. */
final class SingleRequest<T> implements WriterOperation<T> {

    private final AbstractRequest request;
    private final Function<AbstractResponse, T> parser;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private PendingResponse pending;

    /** @param parser parses the response, and throws if it is an error */
    SingleRequest(AbstractRequest request, Function<AbstractResponse, T> parser) {
        this.request = request;
        this.parser = parser;
    }

    @Override
    public CompletableFuture<T> result() {
        return result;
    }

    @Override
    public void serve(LocalConnection connection, BooleanSupplier closed) {
        pending = connection.serve(request, request.data().size(new ObjectSerializationCache(), request.version()));
    }

    @Override
    public void awaitResponse() throws InterruptedException {
        complete(pending.await());
    }

    AbstractRequest request() {
        return request;
    }

    /** Completes the result. */
    void complete(AbstractResponse response) {
        try {
            result.complete(parser.apply(response));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }
}
