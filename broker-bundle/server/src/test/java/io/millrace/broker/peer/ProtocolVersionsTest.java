package io.millrace.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ProtocolVersionsTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);
    private static final Hello HELLO = new Hello(Hello.Purpose.CALLS, "c", 2, 7);
    /** The same hello as sent by releases without negotiation. */
    private static final String FIRST_HELLO = "4d52504e" + "0001" + "00" + "000163" + "00000002" + "0000000000000007";

    private static final class VersionEchoHost implements PeerServer.Host {

        @Override
        public void check(Hello hello) {
            assertThat(hello).isEqualTo(HELLO);
        }

        @Override
        public void serve(Hello hello, PeerStream stream) throws IOException {
            stream.write(
                    ByteBuffer.allocate(Short.BYTES).putShort(stream.version()).flip());
        }
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "00010001, 1", "00010002, 2", "00020002ffff, 2"})
    void aServerSpeaksTheHighestCommonVersion(String range, short expected) throws IOException {
        try (PeerServer server = PeerServer.bind(ANY_PORT);
                PeerStream stream = PeerStream.connect(server.address(), PeerAuthenticator.NONE)) {
            server.accept(new VersionEchoHost(), PeerAuthenticator.NONE);
            stream.write(bytes(FIRST_HELLO + range));
            assertThat(stream.read().getShort())
                    .as("length of the rejection reason")
                    .isZero();
            assertThat(stream.read().getShort()).isEqualTo(expected);
        }
    }

    @Test
    void aCallerWithoutACommonVersionIsRejectedWithBothRanges() throws IOException {
        try (PeerServer server = PeerServer.bind(ANY_PORT);
                PeerStream stream = PeerStream.connect(server.address(), PeerAuthenticator.NONE)) {
            server.accept(new VersionEchoHost(), PeerAuthenticator.NONE);
            stream.write(bytes(FIRST_HELLO + "00630064"));
            assertThat(StandardCharsets.ISO_8859_1.decode(stream.read()).toString())
                    .contains("99 to 100", ProtocolVersions.SUPPORTED.toString(), "upgrade the older node");
        }
    }

    @Test
    void aCallerThatNeedsVersionTwoRejectsAnEarlierRelease() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_PORT)) {
            InetSocketAddress address = (InetSocketAddress) server.getLocalAddress();
            FutureTask<PeerStream> call =
                    new FutureTask<>(() -> PeerServer.connect(address, HELLO, PeerAuthenticator.NONE, 2));
            Thread.startVirtualThread(call);
            try (PeerStream called = PeerStream.accepted(server.accept(), PeerAuthenticator.NONE)) {
                called.read();
                called.write(bytes("0000"));
                assertThatThrownBy(call::get).hasMessageContaining("1 to 1 and 2 to 2");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "00010002, 2"})
    void aCallerSendsAVersionOneHelloAndNegotiatesWithTheServersRange(String range, short expected) throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_PORT)) {
            InetSocketAddress address = (InetSocketAddress) server.getLocalAddress();
            FutureTask<PeerStream> call =
                    new FutureTask<>(() -> PeerServer.connect(address, HELLO, PeerAuthenticator.NONE));
            Thread.startVirtualThread(call);
            try (PeerStream called = PeerStream.accepted(server.accept(), PeerAuthenticator.NONE)) {
                assertThat(HexFormat.of().formatHex(called.read().array())).startsWith(FIRST_HELLO);
                called.write(bytes("0000" + range));
                try (PeerStream caller = call.get()) {
                    assertThat(caller.version()).isEqualTo(expected);
                }
            }
        }
    }
}
