package io.millrace.api.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortTest {

    @Test
    void foundPortsAreOutsideTheEphemeralRange() throws Exception {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        Set<Integer> found = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            found.add(FreePort.find());
        }
        assertThat(found).as("no duplicates").hasSize(100);
        // The OS takes ports for outgoing connections and for listeners on port 0 from the same range.
        for (int i = 0; i < 200; i++) {
            try (ServerSocket ephemeral = new ServerSocket(0, 1, loopback)) {
                assertThat(found).allMatch(port -> port < 32_768).doesNotContain(ephemeral.getLocalPort());
            }
        }
    }

    @Test
    void aPortInUseIsSkipped() throws Exception {
        int taken = FreePort.find();
        try (ServerSocket _ = new ServerSocket(taken, 1, InetAddress.getByName("127.0.0.1"))) {
            int before = FreePort.find();
            int port = FreePort.find();
            while (port > before) {
                before = port;
                port = FreePort.find();
            }
            // The search has wrapped around and now reaches the port in use.
            while (port < taken) {
                port = FreePort.find();
            }
            assertThat(port).isGreaterThan(taken);
        }
    }

    @Test
    void portRangesDoNotOverlap() throws Exception {
        Set<Integer> found = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            int first = FreePort.find(6);
            for (int port = first; port < first + 6; port++) {
                assertThat(found.add(port)).as("port " + port).isTrue();
            }
            assertThat(found.add(FreePort.find())).isTrue();
        }
    }
}
