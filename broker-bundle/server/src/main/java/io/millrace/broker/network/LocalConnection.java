package io.millrace.broker.network;

import io.millrace.broker.access.Caller;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.metrics.RequestTimer;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Endpoint;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * What a {@link Connection} is to a client elsewhere, for one in this process: its requests go the same way through quotas, handlers and metrics. It has no
 * threads: one of the client's serves them, in order, and one awaits the answers, in the same order.
 */
public final class LocalConnection {

    private final Endpoint endpoint;
    private final Handlers handlers;
    private final Throttle throttle;
    private final String clientId;
    private final Caller caller;
    private int correlation;

    /**
     * @param clientId by which it is limited
     * @param caller   as whom it works
     */
    public LocalConnection(Endpoint endpoint, Handlers handlers, Quotas quotas, String clientId, Caller caller) {
        this.caller = caller;
        this.endpoint = endpoint;
        this.handlers = handlers;
        this.throttle = new Throttle(handlers, quotas);
        this.clientId = clientId;
    }

    /**
     * Does what must be done in the order of requests; blocks first while the client is to be still. The thread must never be interrupted, it writes to files
     * of the log.
     *
     * @param bytes size of the request
     */
    public Reply serve(AbstractRequest request, int bytes) {
        throttle.awaitUnmuted();
        ApiKeys api = request.apiKey();
        Call call = new Call(new RequestHeader(api, request.version(), clientId, ++correlation), request, InetAddress.getLoopbackAddress(), endpoint, caller);
        RequestTimer timer = new RequestTimer(bytes, System.nanoTime());
        timer.decoded();
        Answer answer = throttle.handle(call, bytes);
        timer.handled();
        return new Reply(call, answer, timer);
    }

    /** Nobody is made to be still any more. Called by any thread. */
    public void close() {
        throttle.release();
    }

    /** What a request is answered. Its turn has come when those before it are {@link #await awaited}. */
    public final class Reply {

        private final Call call;
        private final Answer answer;
        private final RequestTimer timer;

        private Reply(Call call, Answer answer, RequestTimer timer) {
            this.call = call;
            this.answer = answer;
            this.timer = timer;
        }

        /** Whether part of the request has failed already. */
        public boolean hasFailures() {
            return answer.hasFailures();
        }

        /** Blocks until the response is there: an error response if that is how it ended. */
        public AbstractResponse await() throws InterruptedException {
            timer.taken();
            AbstractResponse response;
            try {
                // Who awaits it has time: nobody has to be told.
                answer.begin(() -> { });
                response = answer.await();
            } catch (RuntimeException failure) {
                response = handlers.failed(call, failure);
            }
            timer.answered(answer.waited());
            timer.throttled(TimeUnit.MILLISECONDS.toNanos(response.throttleTimeMs()));
            handlers.metrics().requests().completed(call.header().apiKey(), call.version(), response, timer);
            return response;
        }
    }
}
