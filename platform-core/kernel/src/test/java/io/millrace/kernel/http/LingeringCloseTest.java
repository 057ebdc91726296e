package io.millrace.kernel.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.launch.Framework;

class LingeringCloseTest {

    private static final int MIB = 1 << 20;
    /** More than the socket buffers hold. */
    private static final int LIMIT = 16 * MIB;

    private Framework framework;
    private HttpListener listener;

    @BeforeEach
    void listen(@TempDir Path directory) throws Exception {
        framework = new FrameworkFactory().newFramework(Map.of("org.osgi.framework.storage", directory.toString()));
        framework.start();
        framework.getBundleContext().registerService(HttpResource.class, new Rejecting(), null);
        listener = HttpListener.open(framework.getBundleContext(), "127.0.0.1:0", LIMIT);
    }

    @AfterEach
    void close() throws Exception {
        listener.close();
        framework.stop();
        framework.waitForStop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "/all, 32, false, 413, http.body.max.bytes",
        "/all, 32, true, 413, http.body.max.bytes",
        "/none, 16, false, 400, malformed",
        "/none, 0, true, 400, malformed",
        "/unknown, 16, false, 503, still starting"
    })
    void aClientThatWritesBeforeItReadsGetsTheError(
            String path, int mebibytes, boolean isChunked, int status, String message) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri(path).toURL().openConnection();
        connection.setDoOutput(true);
        if (isChunked) {
            connection.setChunkedStreamingMode(MIB);
        } else {
            connection.setFixedLengthStreamingMode(mebibytes * MIB);
        }
        try (OutputStream body = connection.getOutputStream()) {
            for (int sent = 0; sent < mebibytes; sent++) {
                body.write(new byte[MIB]);
            }
        }
        assertThat(connection.getResponseCode()).isEqualTo(status);
        assertThat(connection.getHeaderField("Connection")).isEqualTo(mebibytes == 0 ? null : "close");
        assertThat(connection.getErrorStream()).asString(UTF_8).contains(message);
    }

    @Test
    void theErrorDoesNotWaitForTheEndOfALargeBody() throws IOException {
        try (Socket socket = new Socket(uri("/").getHost(), uri("/").getPort());
                BufferedReader response = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))) {
            socket.setSoTimeout(60_000);
            String request = "POST /all HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + (LIMIT + 1) + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            socket.getOutputStream().write(new byte[MIB]);
            assertThat(response.readLine()).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void aSlowBodyIsAbandonedAfterThirtySeconds() throws IOException {
        InputStream body = new ByteArrayInputStream(new byte[MIB]);
        AtomicLong seconds = new AtomicLong(-1);
        LingeringClose.discard(body, () -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));
        assertThat(seconds).hasValue(30);
        assertThat(body).isNotEmpty();
    }

    private URI uri(String path) {
        return URI.create("http://" + listener.address() + path);
    }

    /** Reads all or none of the body, and closes it as a parser does. */
    private static final class Rejecting implements HttpResource {

        @Override
        public Set<String> paths() {
            return Set.of("all", "none");
        }

        @Override
        public HttpAnswer handle(HttpCall call) throws IOException {
            try (InputStream body = call.body()) {
                if (call.path().contains("all")) {
                    body.transferTo(OutputStream.nullOutputStream());
                }
                throw new HttpError(400, "malformed");
            }
        }
    }
}
