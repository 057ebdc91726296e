package io.millrace.cdc.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
@Tag(Suite.SEEDED)
class StreamSocketTest {

    private static final int LONG_TIMEOUT_MS = 600_000;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private Socket server;
    private StreamSocket socket;

    @BeforeEach
    void connect() throws Exception {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            socket = (StreamSocket)
                    new StreamSockets().createSocket(listening.getInetAddress(), listening.getLocalPort());
            server = listening.accept();
        }
    }

    @AfterEach
    void close() throws Exception {
        socket.close();
        server.close();
        threads.close();
    }

    @Test
    void awaitReturnsWhenDataArrivesAndLosesNoBytes() throws Exception {
        assertThat(socket.await(1)).isFalse();
        Future<Boolean> arrived = threads.submit(() -> socket.await(LONG_TIMEOUT_MS));
        server.getOutputStream().write(new byte[] {1, 2, 3});
        assertThat(arrived.get()).isTrue();
        assertThat(socket.getInputStream().readNBytes(3)).containsExactly(1, 2, 3);
    }

    @Test
    void aConcurrentReadKeepsItsOwnTimeout() throws Exception {
        Future<Boolean> arrived = threads.submit(() -> socket.await(LONG_TIMEOUT_MS));
        socket.setSoTimeout(1);
        assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        server.getOutputStream().write(1);
        assertThat(arrived.get()).isTrue();
    }

    @Test
    void awaitReturnsAtTheEndOfTheStream() throws Exception {
        server.close();
        assertThat(socket.await(LONG_TIMEOUT_MS)).isTrue();
        assertThat(socket.await(LONG_TIMEOUT_MS)).isTrue();
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void bytesStayInOrderWhenAwaitAndReadAlternate() throws Exception {
        long seed = Seed.get();
        byte[] sent = new byte[200_000];
        new Random(seed).nextBytes(sent);
        threads.submit(() -> {
            Random random = new Random(seed);
            OutputStream out = server.getOutputStream();
            for (int at = 0; at < sent.length; ) {
                int length = Math.min(sent.length - at, 1 + random.nextInt(2_000));
                out.write(sent, at, length);
                at += length;
            }
            server.shutdownOutput();
            return null;
        });
        Random random = new Random(seed + 1);
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[3_000];
        for (int length = 0; length >= 0; ) {
            read.write(buffer, 0, length);
            if (random.nextBoolean()) {
                assertThat(socket.await(LONG_TIMEOUT_MS)).isTrue();
                assertThat(in.available()).isGreaterThanOrEqualTo(0);
            }
            length = in.read(buffer, 0, 1 + random.nextInt(buffer.length));
        }
        assertThat(read.toByteArray()).as("seed %d", seed).isEqualTo(sent);
    }

    @Test
    void theUnderlyingSocketIsFoundByItsAddresses() throws Exception {
        assertThat(StreamSocket.underlying(socket)).contains(socket);
        assertThat(StreamSocket.underlying(server)).isEmpty();
        socket.close();
        assertThat(StreamSocket.underlying(socket)).isEmpty();
    }
}
