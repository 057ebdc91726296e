package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that connect and never authenticate. */
@Timeout(60)
class UnauthenticatedConnectionsTest {

    private static final int MAX_CONNECTIONS = 500;
    private static final int EXCESS = 20;

    @Test
    void theOldestConnectionsAreClosedAtTheLimit(@TempDir Path data) throws IOException {
        List<Socket> clients = new ArrayList<>();
        try (BrokerServer broker =
                BrokerServer.start(BrokerConfig.with(data, Map.of("listeners", "SASL_PLAINTEXT://127.0.0.1:0")))) {
            int port = Integer.parseInt(
                    broker.advertised().substring(broker.advertised().lastIndexOf(':') + 1));
            for (int i = 0; i < MAX_CONNECTIONS + EXCESS; i++) {
                clients.add(new Socket("127.0.0.1", port));
            }
            for (Socket oldest : clients.subList(0, EXCESS)) {
                oldest.setSoTimeout(5_000);
                assertThat(oldest.getInputStream().read())
                        .as("the connection is closed")
                        .isEqualTo(-1);
            }
            Socket newest = clients.getLast();
            newest.setSoTimeout(100);
            assertThatThrownBy(() -> newest.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }
}
