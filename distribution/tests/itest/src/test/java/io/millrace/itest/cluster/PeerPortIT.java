package io.millrace.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Another program takes the peer port of a stopped node. The test's start then follows the advice of the error. */
@Tag(Suite.E2E)
@Timeout(600)
@SeveralNodes
class PeerPortIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    @Test
    void aNodeRejoinsOnAnotherPortAndKeepsIt() throws Exception {
        Path data = directory.resolve("c");
        try (Millrace first = Millrace.start(directory.resolve("a"));
                Millrace _ = Millrace.start(directory.resolve("b"), "--join", first.bootstrap());
                Admin admin = Admin.create(ClientSettings.of(first.bootstrap(), Map.of()))) {
            int kafka;
            int taken;
            try (Millrace third = Millrace.start(data, "--join", first.bootstrap())) {
                kafka = third.kafkaPort();
                taken = peerPort(admin, 3);
            }
            int moved;
            try (ServerSocket _ = listen(taken);
                    Millrace third = Millrace.startOn(kafka, data)) {
                awaitHealthy(first);
                awaitHealthy(third);
                moved = peerPort(admin, 3);
            }
            assertThat(moved).isNotEqualTo(taken);
            try (Millrace third = Millrace.startOn(kafka, data)) {
                awaitHealthy(third);
                assertThat(peerPort(admin, 3)).isEqualTo(moved);
            }
        }
    }

    @Test
    void aSecuredNodeRejoinsOnAnotherPort() throws Exception {
        try (SecuredNode first = SecuredNode.start(directory, Map.of());
                SecuredNode second = first.join("second");
                Admin admin = first.admin()) {
            int taken = peerPort(admin, 2);
            assertThat(second.stop().exitCode()).isZero();
            try (ServerSocket _ = listen(taken)) {
                second.restart(Millrace.home());
                assertThat(peerPort(admin, 2)).isNotEqualTo(taken);
            }
        }
    }

    private static ServerSocket listen(int port) throws Exception {
        return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

    private static int peerPort(Admin admin, int node) throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
        String address = admin.describeConfigs(List.of(broker))
                .all()
                .get()
                .get(broker)
                .get("cluster.listen")
                .value();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private static void awaitHealthy(Millrace node) {
        node.await(
                "the status OK",
                TIMEOUT,
                () -> assertDoesNotThrow(() -> node.get("/status"))
                        .path("state")
                        .asText()
                        .equals("OK"));
    }
}
