package io.millrace.broker.writer;

import io.millrace.broker.network.LocalConnection.Reply;
import io.millrace.broker.network.LocalConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** An operation of one request and one response. */
final class Question<T> implements Order<T> {

    private final AbstractRequest request;
    private final Function<AbstractResponse, T> reading;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private Reply reply;

    /** @param reading parses the response, and throws if it is an error */
    Question(AbstractRequest request, Function<AbstractResponse, T> reading) {
        this.request = request;
        this.reading = reading;
    }

    @Override
    public CompletableFuture<T> result() {
        return result;
    }

    @Override
    public void serve(LocalConnection connection, BooleanSupplier closed) {
        reply = connection.serve(request, request.data().size(new ObjectSerializationCache(), request.version()));
    }

    @Override
    public void answer() throws InterruptedException {
        read(reply.await());
    }

    AbstractRequest request() {
        return request;
    }

    /** Completes the result. */
    void read(AbstractResponse response) {
        try {
            result.complete(reading.apply(response));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }
}
