package io.millrace.kernel.http;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets a client read the error response to a request that it is still sending. Closing a socket with unread data resets
 * the connection, and many clients then report only their failed write. The JDK's server discards just 64 KiB.
 */
final class LingeringClose {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int BUFFER_BYTES = 8192;
    private static final int KEEP_ALIVE_BYTES = 64 << 10;

    private LingeringClose() {}

    /**
     * Call before sending the headers. Only a connection whose request has been read by then is kept alive: with TLS,
     * a later read may buffer the client's next request, which the JDK's server then never notices.
     */
    static void prepare(HttpExchange exchange) {
        if (!endsSoon(exchange.getRequestBody())) {
            exchange.getResponseHeaders().set("Connection", "close");
        }
    }

    private static boolean endsSoon(InputStream body) {
        try {
            return body.readNBytes(KEEP_ALIVE_BYTES).length < KEEP_ALIVE_BYTES;
        } catch (IOException _) {
            return false;
        }
    }

    /** Call after writing the response. It is sent first, so that a client that reads while it writes can stop. */
    static void drain(HttpExchange exchange) {
        if (!"close".equals(exchange.getResponseHeaders().getFirst("Connection"))) {
            return;
        }
        try {
            exchange.getResponseBody().flush();
            discard(exchange.getRequestBody(), System::nanoTime);
        } catch (IOException _) {
            // The client has disconnected, or a response without a body has ended the exchange.
        }
    }

    /** Reads until the end or the time limit. The server's request timeout ends a read that blocks. */
    static void discard(InputStream body, LongSupplier nanoTime) throws IOException {
        long start = nanoTime.getAsLong();
        byte[] buffer = new byte[BUFFER_BYTES];
        while (body.read(buffer) >= 0) {
            if (nanoTime.getAsLong() - start >= LIMIT.toNanos()) {
                return;
            }
        }
    }
}
