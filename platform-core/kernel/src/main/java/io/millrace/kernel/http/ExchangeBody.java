package io.millrace.kernel.http;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.api.http.DuplexBody;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/** The size-limited body of a request, through which a resource can also stream its response. */
final class ExchangeBody extends FilterInputStream implements DuplexBody {

    private static final int CHUNKED = 0;

    private final HttpExchange exchange;
    private final long limit;
    /** Null if the body is not parsed here. */
    private BodyMemory.Account memory;

    ExchangeBody(HttpExchange exchange, long limit) {
        super(new BoundedBody(exchange.getRequestBody(), limit));
        this.exchange = exchange;
        this.limit = limit;
    }

    /** Must precede the first read. */
    void chargeTo(BodyMemory.Account account) {
        memory = account;
        in = account.meter(in, exchange.getRequestHeaders().containsKey("Content-Length"));
    }

    /** Whether the response headers are sent, so that no other response is possible. */
    static boolean isResponseStarted(HttpExchange exchange) {
        return exchange.getResponseCode() > 0;
    }

    @Override
    public OutputStream respond(int status, Map<String, String> headers) throws IOException {
        headers.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status, CHUNKED);
        return exchange.getResponseBody();
    }

    @Override
    public void close() {
        // The exchange closes the stream, after LingeringClose has read the rest of a rejected body.
    }

    @Override
    public void restartLimit() {
        in = new BoundedBody(exchange.getRequestBody(), limit);
        if (memory != null) {
            memory.release();
            in = memory.meter(in, false);
        }
    }
}
