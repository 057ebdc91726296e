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
 * The counterpart of a {@link Connection} for an in-process client. Its requests pass through the same quotas, handlers
 * and metrics. It has no threads: one client thread serves the requests in order, and another awaits the responses in
 * the same order.
 */
public final class LocalConnection {

    private final Endpoint endpoint;
    private final Handlers handlers;
    private final Throttle throttle;
    private final String clientId;
    private final Caller caller;
    private int correlationId;

    /**
     * @param clientId selects the quotas
     * @param caller the principal that the client acts as
     */
    public LocalConnection(Endpoint endpoint, Handlers handlers, Quotas quotas, String clientId, Caller caller) {
        this.caller = caller;
        this.endpoint = endpoint;
        this.handlers = handlers;
        this.throttle = new Throttle(handlers, quotas);
        this.clientId = clientId;
    }

    /**
     * Runs the part of a request that must happen in request order. Blocks first while the client is throttled. The
     * thread must never be interrupted, because it writes to log files.
     *
     * @param bytes size of the request
     */
    public PendingResponse serve(AbstractRequest request, int bytes) {
        throttle.awaitUnmuted();
        ApiKeys api = request.apiKey();
        Call call = new Call(
                new RequestHeader(api, request.version(), clientId, ++correlationId),
                request,
                InetAddress.getLoopbackAddress(),
                endpoint,
                caller);
        RequestTimer timer = new RequestTimer(bytes, System.nanoTime());
        timer.decoded();
        Answer answer = throttle.handle(call, bytes);
        timer.handled();
        return new PendingResponse(call, answer, timer);
    }

    /** Ends all throttling. May be called by any thread. */
    public void close() {
        throttle.release();
    }

    /** The pending response to a request. Responses must be {@link #await awaited} in request order. */
    public final class PendingResponse {

        private final Call call;
        private final Answer answer;
        private final RequestTimer timer;

        private PendingResponse(Call call, Answer answer, RequestTimer timer) {
            this.call = call;
            this.answer = answer;
            this.timer = timer;
        }

        /** Whether part of the request has failed already. */
        public boolean hasFailures() {
            return answer.hasFailures();
        }

        /** Blocks until the response is ready. A failure yields an error response. */
        public AbstractResponse await() throws InterruptedException {
            timer.taken();
            AbstractResponse response;
            try {
                // The caller blocks, so it needs no callback.
                answer.begin(() -> {});
                response = answer.await();
            } catch (RuntimeException e) {
                response = handlers.failed(call, e);
            }
            timer.answered(answer.waited());
            timer.throttled(TimeUnit.MILLISECONDS.toNanos(response.throttleTimeMs()));
            handlers.metrics().requests().completed(call.header().apiKey(), call.version(), response, timer);
            return response;
        }
    }
}
