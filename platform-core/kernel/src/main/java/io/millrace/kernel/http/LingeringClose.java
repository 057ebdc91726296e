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

    private LingeringClose() {}

    /** Call after writing the response. It is sent first, so that a client that reads while it writes can stop. */
    static void drain(HttpExchange exchange) {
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
