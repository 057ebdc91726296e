package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class NodeClientTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static HttpResponse<byte[]> send(NodeClient client, int port) throws IOException, InterruptedException {
        return client.send("node 2", "127.0.0.1:" + port, "GET", "/slow", Map.of(), BodyPublishers.noBody(), TIMEOUT);
    }

    /** The OS still accepts connections for a paused process. */
    @Test
    void aRequestToAPausedNodeFailsLongBeforeTheTimeout() throws Exception {
        try (ServerSocket paused = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                NodeClient client = new NodeClient(null, Duration.ofMillis(100), Duration.ofMillis(100))) {
            assertThatThrownBy(() -> send(client, paused.getLocalPort()))
                    .isInstanceOf(IOException.class)
                    .hasMessage("node 2 stopped responding at 127.0.0.1:" + paused.getLocalPort());
        }
    }

    @Test
    void aSlowNodeIsAwaitedWhileItRespondsToProbes() throws Exception {
        CountDownLatch probes = new CountDownLatch(3);
        HttpServer slow = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                NodeClient client = new NodeClient(null, Duration.ofMillis(20), Duration.ofSeconds(20))) {
            slow.setExecutor(threads);
            slow.createContext("/", exchange -> {
                probes.countDown();
                exchange.sendResponseHeaders(405, -1);
                exchange.close();
            });
            slow.createContext("/slow", exchange -> {
                try {
                    probes.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                exchange.sendResponseHeaders(202, -1);
                exchange.close();
            });
            slow.start();
            assertThat(send(client, slow.getAddress().getPort()).statusCode()).isEqualTo(202);
        } finally {
            slow.stop(0);
        }
    }
}
