package io.millrace.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StartupProbesTest {

    private static String get(InetSocketAddress address, String path) throws IOException {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: pod\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aWaitingNodeIsLiveButNotReadyAndFreesItsPortOnClose() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.find());
        for (int start = 0; start < 2; start++) {
            try (StartupProbes _ = StartupProbes.open(address, null, () -> "no \"quorum\"")) {
                assertThat(get(address, "/health/live")).startsWith("HTTP/1.1 200");
                assertThat(get(address, "/health/ready"))
                        .startsWith("HTTP/1.1 503")
                        .endsWith("{\"error_code\":503,\"message\":\"the node is starting: no \\\"quorum\\\"\"}");
            }
        }
    }
}
