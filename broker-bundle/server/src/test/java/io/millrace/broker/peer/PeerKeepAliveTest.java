package io.millrace.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PeerKeepAliveTest {

    private static final Hello HELLO = new Hello(Hello.Purpose.CALLS, "", 2, -1);

    /** Never sends anything. */
    private static final class Silent implements PeerServer.Host {

        @Override
        public void check(Hello hello) {
            // Accept every connection.
        }

        @Override
        public void serve(Hello hello, PeerStream stream) throws IOException {
            stream.read();
        }
    }

    @Test
    void aConnectionIsClosedWhenTheNodeStopsResponding() throws Exception {
        try (PeerServer server = PeerServer.bind(new InetSocketAddress("127.0.0.1", 0))) {
            server.accept(new Silent(), PeerAuthenticator.NONE);
            AtomicInteger probes = new AtomicInteger();
            PeerKeepAlive keepAlive = new PeerKeepAlive(() -> probes.incrementAndGet() <= 2
                    ? CompletableFuture.completedFuture(ByteBuffer.allocate(0))
                    : CompletableFuture.failedFuture(new TimeoutException()));
            try (PeerStream stream = PeerServer.connect(server.address(), HELLO, PeerAuthenticator.NONE)) {
                keepAlive.watch(stream);
                // Blocks until the keep-alive closes the connection.
                assertThatThrownBy(stream::read).isInstanceOf(IOException.class);
                assertThat(probes).as("probes, of which two got a response").hasValueGreaterThan(3);
            }
        }
    }

    @Test
    void aNodeThatRejectsThePingCountsAsAlive() throws Exception {
        try (PeerServer server = PeerServer.bind(new InetSocketAddress("127.0.0.1", 0))) {
            server.accept(new Silent(), PeerAuthenticator.NONE);
            CompletableFuture<Void> probedRepeatedly = new CompletableFuture<>();
            AtomicInteger probes = new AtomicInteger();
            PeerKeepAlive keepAlive = new PeerKeepAlive(() -> {
                if (probes.incrementAndGet() > 4) {
                    probedRepeatedly.complete(null);
                }
                return CompletableFuture.<ByteBuffer>failedFuture(new PeerRejectedException("unknown request type"))
                        .whenComplete((_, _) -> {});
            });
            try (PeerStream stream = PeerServer.connect(server.address(), HELLO, PeerAuthenticator.NONE)) {
                keepAlive.watch(stream);
                probedRepeatedly.join();
                assertThat(stream.isOpen()).isTrue();
            }
        }
    }
}
