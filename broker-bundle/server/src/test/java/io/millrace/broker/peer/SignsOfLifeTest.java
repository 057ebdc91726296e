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

class SignsOfLifeTest {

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
    void aConnectionEndsWhenTheNodeDoesNotAnswerAnyMore() throws Exception {
        try (PeerServer server = PeerServer.bind(new InetSocketAddress("127.0.0.1", 0))) {
            server.accept(new Silent(), Recognition.NONE);
            AtomicInteger asked = new AtomicInteger();
            SignsOfLife signs = new SignsOfLife(() -> asked.incrementAndGet() <= 2 ? CompletableFuture.completedFuture(ByteBuffer.allocate(0))
                    : CompletableFuture.failedFuture(new TimeoutException()));
            try (PeerStream stream = PeerServer.call(server.address(), HELLO, Recognition.NONE)) {
                signs.watch(stream);
                // Blocks until the keep-alive closes the connection.
                assertThatThrownBy(stream::read).isInstanceOf(IOException.class);
                assertThat(asked).as("probes, of which two got a response").hasValueGreaterThan(3);
            }
        }
    }

    @Test
    void whoDoesNotKnowTheQuestionIsThere() throws Exception {
        try (PeerServer server = PeerServer.bind(new InetSocketAddress("127.0.0.1", 0))) {
            server.accept(new Silent(), Recognition.NONE);
            CompletableFuture<Void> often = new CompletableFuture<>();
            AtomicInteger asked = new AtomicInteger();
            SignsOfLife signs = new SignsOfLife(() -> {
                if (asked.incrementAndGet() > 4) {
                    often.complete(null);
                }
                return CompletableFuture.<ByteBuffer>failedFuture(new RefusedException("unknown request type")).whenComplete((_, _) -> { });
            });
            try (PeerStream stream = PeerServer.call(server.address(), HELLO, Recognition.NONE)) {
                signs.watch(stream);
                often.join();
                assertThat(stream.isOpen()).isTrue();
            }
        }
    }
}
